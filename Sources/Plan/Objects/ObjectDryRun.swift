// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Planner
import Resources
import Values

/// Finds out with dry runs what applying one object would do.
struct ObjectDryRun: Sendable {
  enum Outcome: Sendable {
    case unchanged
    case pending(ObjectComparison.Pending)
    /// The API server rejects it now. `pending` applies if the run removes the cause first.
    case refused(ApplyResult.Refusal, Failure, pending: ObjectComparison.Pending)
    /// The cluster does not have its kind.
    case unknownKind(APIObject)
  }

  var object: APIObject
  /// The object without the ignored fields of the live one, whose values no plan may show.
  var rendered: APIObject?
  let resource: APIResources.Entry
  /// nil if the API server has no dry runs.
  let method: ApplyMethod?
  /// nil unless the object is a Job.
  let run: JobRuns.State?
  /// Whether its chart and values are unchanged, so that operators keep their fields.
  let isSettled: Bool
  let api: KubernetesAPI

  /// It exists in every cluster, and has no quotas or policies unless somebody adds them.
  private static let spareNamespace = "kube-public"

  private var path: String { resource.path(name: object.name, namespace: object.namespace) }

  /// An object that the API server cannot read now counts as different.
  func outcome() async throws -> Outcome {
    let present: JSONValue?
    do { present = try await api.get(path) } catch let failure as Failure
      where failure.isServerError
    {
      // The pod of a conversion webhook may run again after this run has repaired its node.
      let why = TerminalText.escape(failure.why ?? failure.what)
      return .pending(pending(nil, "if it differs: the API server cannot read it now, \(why)"))
    }
    // The record of a Job needs its content as it was rendered.
    guard let present, run == nil else { return try await outcome(present) }
    var trial: ObjectDryRun = self
    (trial.object, trial.rendered) = (object.keepingIgnoredFields(of: present), object)
    return try await trial.outcome(present)
  }

  private func outcome(_ present: JSONValue?) async throws -> Outcome {
    if run == .sameContent, !lacksMetadata(present) { return .unchanged }
    guard let method else { return untried(present) }
    switch try await api.apply(object, at: path, present: present, by: method, isDryRun: true) {
    case .applied(let after): return difference(present, after)
    case .refused(let refusal) where refusal.isMissingGround && resource.isNamespaced:
      // The API server validates nothing in a namespace that this run has yet to create.
      let other = try await creation(in: Self.spareNamespace)
      guard let other, other.isInvalid || other.breaksSchema else { return untried(present) }
      return refused(other, present)
    case .refused(let refusal) where refusal.mayPass || refusal.isUntriable:
      return untried(present)
    case .refused(let refusal) where refusal.isInvalid && present != nil:
      return try await refusedUpdate(refusal, present)
    case .refused(let refusal): return refused(refusal, present)
    }
  }

  /// Whether a Job that has run still exists, and needs other labels or annotations.
  private func lacksMetadata(_ present: JSONValue?) -> Bool {
    guard let found = present?["metadata"], found["deletionTimestamp"] == nil else { return false }
    return ["labels", "annotations"].contains { key in
      !(found[key] ?? [:]).satisfies(.object(object.content["metadata"]?[key]?.object ?? [:]))
    }
  }

  /// Compares without the server: the kind is new, a webhook is down, or there are no dry runs.
  private func untried(_ present: JSONValue?) -> Outcome {
    guard let present else { return .pending(pending(nil)) }
    if present.satisfies(object.content) { return difference(present, present) }
    return .pending(run == .otherContent ? replacement(present) : pending(present))
  }

  private func matches(_ present: JSONValue, _ after: JSONValue) -> Bool {
    let (live, applied) = (ObjectText.essence(of: present), ObjectText.essence(of: after))
    guard isSettled else { return live == applied }
    return FieldOwners(of: present).operatorsExplain(live, insteadOf: applied)
  }

  private func difference(_ present: JSONValue?, _ after: JSONValue) -> Outcome {
    guard let present, matches(present, after) else {
      return .pending(pending(present, after: after))
    }
    guard run == .unrecorded || run == .otherContent else { return .unchanged }
    var record = pending(present, "record that it has run; it does not run again", after: after)
    record.step = .record
    record.change.parts = []
    return .pending(record)
  }

  /// If the object would be valid as a new one, the update changes a field that is immutable.
  private func refusedUpdate(_ refusal: ApplyResult.Refusal, _ present: JSONValue?) async throws
    -> Outcome
  {
    // The API server validates an object before it finds the name taken.
    if let other = try await creation(in: object.namespace), other.status != 409 {
      // The live object has the ports and addresses that a new one would need.
      return refused(run == nil || other.mayPass ? refusal : other, present)
    }
    if run == .unrecorded || run == .otherContent { return .pending(replacement(present)) }
    let loss = object.groupKind.holdsOthersData ? ", which deletes all that it contains," : ""
    return refused(
      refusal,
      present,
      remedy: "the existing object cannot change in this way: undo the change, or run "
        + "`kubectl delete \(object.title)`\(loss) and then `kubewright up`"
    )
  }

  /// Returns why the API server would not create the object in `namespace`.
  private func creation(in namespace: String?) async throws -> ApplyResult.Refusal? {
    var moved = object
    moved.content = object.content.merging(["metadata": ["namespace": .null]])
    let result = try await api.apply(
      moved,
      at: resource.path(name: object.name, namespace: namespace),
      present: nil,
      by: .merge,
      isDryRun: true
    )
    if case .refused(let refusal) = result { return refusal }
    return nil
  }

  private func refused(
    _ refusal: ApplyResult.Refusal,
    _ present: JSONValue?,
    remedy: String? = nil
  ) -> Outcome {
    var failure = object.failure(refusal)
    failure.remedy = remedy
    return .refused(refusal, failure, pending: pending(present))
  }

  private func replacement(_ present: JSONValue?) -> ObjectComparison.Pending {
    let isActive = present?["status"]?["active"]?.integer ?? 0 > 0
    var replacement = pending(present, "replace it, so that it runs again")
    replacement.change.note = isActive ? "its running pods are deleted" : nil
    replacement.change.runsOrReplaces = true
    replacement.step = .replace
    return replacement
  }

  /// `after` is nil if the API server has not said what the object would become.
  private func pending(
    _ present: JSONValue?,
    _ summary: String? = nil,
    after: JSONValue? = nil
  ) -> ObjectComparison.Pending {
    var change = ObjectChange.creation(object)
    var lostClaims: [String] = []
    if let present {
      let after = after ?? present.merging(object.content)
      lostClaims = APIObject(present, reason: "").lostClaims(becoming: APIObject(after, reason: ""))
      change.action = .update
      // A suspended Job starts through an update.
      change.runsOrReplaces =
        run != nil && present["spec"]?["suspend"]?.bool == true
        && after["spec"]?["suspend"]?.bool != true
      change.diff = ObjectChange.diff(of: rendered ?? object, from: present, to: after)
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
    return ObjectComparison.Pending(
      object: object,
      path: path,
      change: change,
      lostClaims: lostClaims
    )
  }
}

extension APIObject {
  var unknownKind: Failure {
    let why = "there is no \(kind) in \(apiVersion)"
    return failure("the cluster does not have this kind", why: why, field: "kind")
  }

  /// The failure for an object that the API server rejects.
  func failure(_ refusal: ApplyResult.Refusal) -> Failure {
    failure("the API server rejects it", why: refusal.message, field: refusal.field)
  }
}
