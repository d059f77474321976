// SPDX-License-Identifier: Apache-2.0

package import Values

/// How much of an object belongs to Kubewright, which decides what happens when it leaves the spec.
///
/// The first apply records it in an annotation, and later applies keep it.
package enum Ownership: String, Sendable {
  /// Kubewright has created the object, or taken it over as an add-on or as a part of a Helm release.
  case object
  /// The object existed before a manifest or a chart named it.
  case fields

  static let annotation: String = "kubewright.io/owns"

  /// Returns nil for an object that predates the ownership annotation.
  package init?(recordedIn live: JSONValue) {
    self.init(rawValue: ObjectView(live).annotation(Self.annotation) ?? "")
  }

  /// Whether Kubewright has applied a live object.
  ///
  /// Users copy objects with their labels, and a controller copies Service labels to Endpoints.
  /// Restarting pods makes Kubewright a field manager of other objects too, but not of this label.
  package static func isApplied(_ live: JSONValue) -> Bool {
    let owners: FieldOwners = FieldOwners(of: live)
    // API servers before 1.18 do not record field managers.
    guard !owners.managers.isEmpty else { return APIObject(live, reason: "").isMember }
    return owners["metadata"]["labels"][ApplySet.memberLabel].managers.contains(ApplySet.manager)
  }
}

extension APIObject {
  /// Whether the object has the label of the ApplySet.
  package var isMember: Bool { view.label(ApplySet.memberLabel) != nil }

  /// Returns the content with its ownership annotation; `present` is the live object.
  package func recordingOwnership(of present: JSONValue?) -> JSONValue {
    guard isMember else { return content }
    var ownership: Ownership? = .object
    if let present, Ownership.isApplied(present) {
      ownership = Ownership(recordedIn: present)
    } else if let present, isFromUser,
      release.isEmpty || APIObject(present, reason: "").release != release
    {
      ownership = .fields
    }
    return ownership.map { annotated([Ownership.annotation: $0.rawValue]).content } ?? content
  }

  /// Returns the resources that only one object can hold at a time, which keep a replacement from
  /// starting alongside it.
  ///
  /// `shared` has the claims that pods on several nodes can mount.
  package func exclusiveResources(sharing shared: Set<String>) -> Set<String> {
    let spec: JSONValue? = content["spec"]
    func ports(_ all: [JSONValue], _ key: String, _ name: String) -> [String] {
      all.compactMap { port in port[key]?.integer.flatMap { $0 > 0 ? "\(name) \($0)" : nil } }
    }
    guard groupKind != GroupKind("Service") else {
      let addresses: [String] = ["clusterIP", "loadBalancerIP"].compactMap { spec?[$0]?.string }
        .filter { !["", "None"].contains($0) }.map { "the address \($0)" }
      return Set(addresses + ports((spec?["ports"]?.array ?? []), "nodePort", "the node port"))
    }
    let declared: [JSONValue] = pod.containers.flatMap { $0["ports"]?.array ?? [] }
    var all: [String] = ports(declared, "hostPort", "the host port")
    if pod.usesHostNetwork {
      // Such pods need not declare their ports.
      all +=
        declared.isEmpty
        ? ["the host's network in \(namespace ?? "default")"]
        : ports(declared, "containerPort", "the host port")
    }
    return Set(all + claims.subtracting(shared).map { "the claim \($0)" })
  }

  /// The claims that its pods mount, as `NAMESPACE/NAME`.
  package var claims: Set<String> {
    Set(pod.claims.map { "\(namespace ?? "default")/\($0)" })
  }

  private var pod: PodView { kind == "Pod" ? PodView(content) : WorkloadView(content).template }
}
