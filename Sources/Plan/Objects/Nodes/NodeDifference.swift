// SPDX-License-Identifier: Apache-2.0

import Manifests
import Planner
import Spec
package import Values

/// The labels, taints, pod subnet and provider ID to add to a node, and the leftovers to remove.
package struct NodeDifference: Sendable, Equatable {
  /// A merge patch that applies only to the version of the node that was compared.
  ///
  /// It replaces the whole list of taints, and must not remove a taint added since the comparison.
  package let patch: JSONValue
  /// For a plan: `label disk=ssd; taint a=b:NoSchedule; remove label tier`.
  let summary: String
  let parts: [ObjectChange.Part]

  /// Returns nil if the node matches the spec.
  ///
  /// `node` is nil if it is unknown. `wanted` has the labels and the pod subnet of the spec, and `what`
  /// describes them for a new node. `managed` are the labels and taints that earlier runs set.
  init?(
    node: JSONValue?,
    wanted: JSONValue,
    what: String,
    taints: [Taint],
    managed: ManagedNodeLabels,
    providerID: String? = nil,
    staysCordoned: Bool = false
  ) {
    /// Returns the patch for labels or annotations, and the keys that it removes.
    func part(_ name: String, _ managed: [String]) -> ([String: JSONValue], stale: [String]) {
      var members = wanted["metadata"]?[name]?.object ?? [:]
      let stale = managed.filter { key in
        members[key] == nil && (node == nil || node?["metadata"]?[name]?[key] != nil)
      }
      for key in stale { members[key] = .null }
      return (members, stale)
    }
    let (labels, stale) = part("labels", managed.labels)
    var (annotations, staleAnnotations) = part("annotations", managed.annotations ?? [])

    let view: NodeView? = node.map(NodeView.init)
    let list = TaintList(view?.spec["taints"]?.array ?? [])
    let kept = Set(taints.map(\.identity))
    let added = taints.filter { !list.holds($0) }
    let removed = managed.taints.filter { identity in
      !kept.contains(identity) && !TaintList.isOfKubernetes(identity)
        && (node == nil || list.identities.contains(identity))
    }

    // The drain annotation shows that an interrupted run cordoned the node. It is removed even if
    // somebody has uncordoned the node since, or a later manual cordon would look like
    // Kubewright's.
    let isCordoned = !staysCordoned && view.map(DrainAnnotation.cordons) == true
    let isMarked = !staysCordoned && view?.annotation(DrainAnnotation.key) != nil
    let drain = isCordoned ? ["uncordon"] : isMarked ? ["forget an interrupted drain"] : []
    // A kubelet sets the ID only when it registers, and the API accepts only a node's first ID.
    let newID: String? = node != nil && view?.providerID == nil ? providerID : nil
    var others: [String] =
      (node?.satisfies(wanted) == true ? [] : [what]) + added.map { "taint \($0)" }
      + removed.map { "remove taint \($0)" } + stale.map { "remove label \($0)" }
      + staleAnnotations.map { "remove annotation \($0)" }
    if let newID { others.append("provider ID \(newID)") }
    // `what` has only the number of labels, so a digest lets saved plans detect changed values.
    parts =
      drain.map { _ in .uncordon }
      + others.map { .other($0 == what ? "\($0) \(Digest(of: wanted.encoded).short)" : $0) }
    guard !parts.isEmpty else { return nil }
    let named: [String] = node.flatMap { Self.changedMetadata(of: $0, wanted) } ?? [what]
    summary = (drain + others.flatMap { $0 == what ? named : [$0] }).joined(separator: "; ")

    var metadata: [String: JSONValue] = ["labels": .object(labels)]
    if isMarked { annotations[DrainAnnotation.key] = .null }
    if !annotations.isEmpty { metadata["annotations"] = .object(annotations) }
    metadata["resourceVersion"] = view?.resourceVersion.map(JSONValue.string)
    var spec = wanted["spec"]?.object ?? [:]
    if let newID { spec["providerID"] = .string(newID) }
    if isCordoned { spec["unschedulable"] = .null }
    if !added.isEmpty || !removed.isEmpty {
      spec["taints"] = list.with(added, without: Set(removed))
    }
    patch = .object(["metadata": .object(metadata), "spec": .object(spec)])
  }

  /// Names the labels and annotations that a node lacks; nil if it also lacks its pod subnet.
  private static func changedMetadata(of node: JSONValue, _ wanted: JSONValue) -> [String]? {
    if let spec = wanted["spec"], node["spec"]?.satisfies(spec) != true { return nil }
    func changed(_ name: String) -> [(key: String, value: JSONValue)] {
      (wanted["metadata"]?[name]?.object ?? [:]).filter { node["metadata"]?[name]?[$0] != $1 }
        .sorted { $0.key < $1.key }
    }
    return changed("labels").map { "label \($0.key)=\($0.value.string ?? "")" }
      + changed("annotations").map { "annotation \($0.key)" }
  }
}

/// The taints of a node in the API, with all their fields.
private struct TaintList {
  let items: [JSONValue]

  init(_ items: [JSONValue]) {
    self.items = items
  }

  private static func identity(_ item: JSONValue) -> String {
    "\(item["key"]?.string ?? ""):\(item["effect"]?.string ?? "")"
  }

  var identities: [String] { items.map(Self.identity) }

  func holds(_ taint: Taint) -> Bool {
    items.contains {
      Self.identity($0) == taint.identity && ($0["value"]?.string ?? "") == taint.value
    }
  }

  /// Whether Kubernetes' own controllers add and remove the taint.
  ///
  /// Source: pkg/controller/nodelifecycle and staging/src/k8s.io/cloud-provider of Kubernetes 1.20.
  static func isOfKubernetes(_ identity: String) -> Bool {
    ["node.kubernetes.io/", "node.cloudprovider.kubernetes.io/"].contains {
      identity.hasPrefix($0)
    }
  }

  func with(_ added: [Taint], without removed: Set<String>) -> JSONValue {
    let replaced = removed.union(added.map(\.identity))
    let new = added.map { taint in
      JSONValue.object([
        "key": .string(taint.key), "value": .string(taint.value),
        "effect": .string(taint.effect.rawValue),
      ])
    }
    return .array(items.filter { !replaced.contains(Self.identity($0)) } + new)
  }
}
