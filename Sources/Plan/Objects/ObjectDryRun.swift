// SPDX-License-Identifier: Apache-2.0

import Components
package import Manifests
import Planner
import Resources
package import Values

/// Chooses the dry runs for one object and interprets their results.
package struct ObjectDryRun: Sendable {
  package enum Outcome: Sendable {
    case unchanged
    case pending(ObjectComparison.Pending)
    /// The API server rejects the object now. `pending` applies if the run removes the cause first.
    case refused(ApplyResult.Rejection, Failure, pending: ObjectComparison.Pending)
    /// The cluster does not have its kind.
    case unknownKind(APIObject)
    /// The server of its aggregated API is down.
    case unavailable(APIObject, Failure)

    /// The object, if the API does not serve its kind now.
    var unserved: APIObject? {
      switch self {
      case .unknownKind(let object), .unavailable(let object, _): object
      case .unchanged, .pending, .refused: nil
      }
    }
  }

  package struct Request: Sendable {
    package let object: APIObject
    package let path: String
    package let present: JSONValue?
    package let method: ApplyMethod
  }

  var object: APIObject
  /// The object as rendered, without the ignored fields that are copied from the live object.
  ///
  /// Diffs use it, because a plan must not show the values of those fields.
  var rendered: APIObject?
  let resource: APIResources.Entry
  /// nil if the API server has no dry runs.
  let method: ApplyMethod?
  /// nil unless the object is a Job.
  let run: JobRuns.State?
  /// Whether its chart and values are unchanged, so that fields set by Kubernetes operators are
  /// kept.
  let isSettled: Bool
  /// The live object.
  var present: JSONValue?

  /// A namespace that exists in every cluster and has no quotas or policies unless somebody adds
  /// them.
  private static let spareNamespace = "kube-public"

  package var path: String { resource.path(name: object.name, namespace: object.namespace) }

  /// An object that the API server cannot read now counts as different.
  package func outcome(unreadable failure: Failure) -> Outcome {
    // This is not an error: a conversion webhook may be down only until this run repairs its node.
    let why = TerminalText.escape(failure.why ?? failure.what)
    return .pending(pending("if it differs: the API server cannot read it now, \(why)"))
  }

  package mutating func note(present: JSONValue?) {
    self.present = present
    // Live fields are not copied into Jobs, because the record of a Job's run needs its rendered
    // content.
    guard let present, run == nil else { return }
    rendered = object
    object = object.keepingIgnoredFields(of: present)
  }

  /// Whether an earlier result holds, because neither the object nor the live one has changed.
  package func repeats(_ earlier: ObjectComparison.Pending) -> Bool {
    earlier.path == path && earlier.object.content == object.content && earlier.present == present
  }

  /// The dry run of the change itself.
  package var request: Request? {
    guard !hasRun, let method else { return nil }
    return Request(object: object, path: path, present: present, method: method)
  }

  /// Returns a dry-run creation, if that would reveal more about why `request` was rejected.
  package func creation(after result: ApplyResult?) -> Request? {
    guard case .refused(let refusal)? = result else { return nil }
    // The API server validates nothing in a namespace that does not exist yet, so try another
    // namespace.
    if refusal.isNotFound, resource.isNamespaced { return creation(in: Self.spareNamespace) }
    return refusal.isInvalid && present != nil ? creation(in: object.namespace) : nil
  }

  /// Evaluates the results of `request` and `creation`; each is nil without that dry run.
  package func outcome(_ result: ApplyResult?, creation: ApplyResult?) -> Outcome {
    guard let result else { return hasRun ? .unchanged : untried() }
    var other: ApplyResult.Rejection?
    if case .refused(let refusal)? = creation { other = refusal }
    switch result {
    case .applied(let after): return difference(after)
    case .refused(let refusal) where refusal.isNotFound && resource.isNamespaced:
      guard let other, other.isInvalid || other.breaksSchema else { return untried() }
      return refused(other)
    case .refused(let refusal) where refusal.mayPass || refusal.rejectsDryRun:
      return untried()
    // Admission may reject even an unchanged object, which does not matter, as it will not be
    // applied.
    case .refused where isUnchanged: return untried()
    case .refused(let refusal) where refusal.isInvalid && present != nil:
      return refusedUpdate(refusal, creation: other)
    case .refused(let refusal): return refused(refusal)
    }
  }

  private var isUnchanged: Bool {
    guard let present, present.satisfies(object.content) else { return false }
    return !FieldOwners(of: present).exceed(object.recordingOwnership(of: present))
  }

  private var hasRun: Bool { run == .sameContent && !lacksMetadata() }

  /// Whether a Job that has run still exists, and needs other labels or annotations.
  private func lacksMetadata() -> Bool {
    guard let found = present?["metadata"], found["deletionTimestamp"] == nil else { return false }
    return ["labels", "annotations"].contains { key in
      !(found[key] ?? [:]).satisfies(.object(object.content["metadata"]?[key]?.object ?? [:]))
    }
  }

  /// Compares without the server: the kind is new, a webhook is down, or there are no dry runs.
  private func untried() -> Outcome {
    guard let present else { return .pending(pending()) }
    if present.satisfies(object.content) { return difference(present) }
    return .pending(run == .otherContent ? replacement() : pending())
  }

  private func matches(_ present: JSONValue, _ after: JSONValue) -> Bool {
    let live = ObjectText.essence(of: present)
    let applied = ObjectText.essence(of: after)
    guard isSettled else { return live == applied }
    return FieldOwners(of: present).operatorsExplain(live, insteadOf: applied)
  }

  private func difference(_ after: JSONValue) -> Outcome {
    guard let present, matches(present, after) else {
      return .pending(pending(after: after))
    }
    guard run == .unrecorded || run == .otherContent else { return .unchanged }
    var record = pending("record that it has run; it does not run again", after: after)
    record.step = .record
    record.change.parts = []
    return .pending(record)
  }

  /// If the object would be valid as a new object, the update must be changing an immutable field.
  private func refusedUpdate(
    _ refusal: ApplyResult.Rejection,
    creation other: ApplyResult.Rejection?
  )
    -> Outcome
  {
    // A 409 means that the object is valid, because the API server validates before it checks the
    // name.
    if let other, other.status != 409 {
      // Usually report the update's error: the creation may fail only because the live object holds
      // the ports and addresses that it needs.
      return refused(run == nil || other.mayPass ? refusal : other)
    }
    if run == .unrecorded || run == .otherContent { return .pending(replacement()) }
    // These have no data, and the cluster needs them as Kubewright renders them.
    if !object.isFromUser, ["Service", "RoleBinding", "ClusterRoleBinding"].contains(object.kind) {
      return .pending(
        replacement("replace it, because \(refusal.field ?? "a field") cannot change")
      )
    }
    return refused(refusal, remedy: remedy(changing: refusal.field ?? ""))
  }

  /// Returns the remedy, starting with the option that keeps the data.
  private func remedy(changing field: String) -> String {
    if field.hasPrefix("status.storedVersions") {
      let versions: [JSONValue] = object.content["spec"]?["versions"]?.array ?? []
      let stored: String = versions.first { $0["storage"] == true }?["name"]?.string ?? "VERSION"
      return
        "objects may still be stored in a version that it drops. Keep that version until `up` has made \(stored) the storage version, and then run\n"
        + "    kubectl get \(object.name) -A -o json | kubectl replace -f -\n"
        + "    kubectl patch crd \(object.name) --subresource status --type merge -p '{\"status\": {\"storedVersions\": [\"\(stored)\"]}}'"
    }
    if object.kind == "PersistentVolumeClaim", field.hasPrefix("spec.resources"),
      let size = present.map(ClaimView.init)?.size
    {
      return "a claim cannot shrink: request its current size, \(TerminalText.escape(size))"
    }
    if !object.isFromUser, !object.groupKind.holdsOthersData, object.kind != "PersistentVolumeClaim"
    {
      return "run `kubectl delete \(object.title)`, and then `kubewright up`"
    }
    let loss: String =
      object.groupKind.holdsOthersData ? ", which deletes all that it contains," : ""
    return
      "the existing object cannot change in this way: use the value that `kubectl get \(object.title) -o yaml` shows\n"
      + "  only to replace it, run `kubectl delete \(object.title)`\(loss) and then `kubewright up`"
  }

  private func creation(in namespace: String?) -> Request {
    var moved = object
    moved.content = object.content.merging(["metadata": ["namespace": .null]])
    let path = resource.path(name: object.name, namespace: namespace)
    return Request(object: moved, path: path, present: nil, method: .merge)
  }

  private func refused(_ refusal: ApplyResult.Rejection, remedy: String? = nil) -> Outcome {
    var failure = object.failure(refusal)
    failure.remedy = remedy
    var later: ObjectComparison.Pending = pending()
    later.isReusable = false
    return .refused(refusal, failure, pending: later)
  }

  private func replacement(_ summary: String = "replace it, so that it runs again")
    -> ObjectComparison.Pending
  {
    let isActive = WorkloadView(present ?? .null).count("active") > 0
    var replacement = pending(TerminalText.escape(summary))
    replacement.change.note = isActive ? "its running pods are deleted" : nil
    replacement.change.runsOrReplaces = true
    replacement.step = .replace
    return replacement
  }

  /// `after` is nil if no dry run has returned the resulting object.
  private func pending(_ summary: String? = nil, after: JSONValue? = nil)
    -> ObjectComparison.Pending
  {
    var change = ObjectChange.creation(object)
    var lostClaims: [String] = []
    if let present {
      let others: [String] =
        after.map { FieldOwners(of: present).overwritten(in: FieldOwners(of: $0)) } ?? []
      if !others.isEmpty {
        change.note = TerminalText.escape(
          "overwrites what \(others.joined(separator: " and ")) has set"
        )
      }
      let after = after ?? present.merging(object.content)
      lostClaims = APIObject(present, reason: "").lostClaims(becoming: APIObject(after, reason: ""))
      change.action = .update
      // A suspended Job starts through an update.
      change.runsOrReplaces =
        run != nil && WorkloadView(present).isSuspended && !WorkloadView(after).isSuspended
      change.comparison = ObjectChange.diff(of: rendered ?? object, from: present, to: after)
      change.summary =
        if ApplySet.isParent(object) {
          "Kubewright's list of its objects"
        } else if change.diff == "" {
          "add the label by which Kubewright finds its objects"
        } else {
          "differs"
        }
    }
    change.summary = summary ?? change.summary
    var found = ObjectComparison.Pending(
      object: object,
      path: path,
      change: change,
      lostClaims: lostClaims
    )
    found.present = present
    found.isReusable = run == nil && summary == nil && (after != nil || present == nil)
    return found
  }
}

extension APIObject {
  package var unknownKind: Failure {
    let why = "there is no \(kind) in \(apiVersion)"
    return failure("the cluster does not have this kind", why: why, field: "kind")
  }

  /// The failure for an object whose aggregated API is down.
  func failure(during outage: Failure) -> Failure {
    var found: Failure = failure(
      "is not applied, because the API \(apiVersion) is down",
      why: outage.why ?? outage.what
    )
    found.kind = .step
    found.recommend(
      Remedy(
        "repair the service that `kubectl get apiservices` shows as unavailable, and \(.runAgain)"
      )
    )
    return found
  }

  /// The failure for an object that the API server rejects.
  package func failure(_ refusal: ApplyResult.Rejection) -> Failure {
    failure("the API server rejects it", why: refusal.message, field: refusal.field)
  }
}
