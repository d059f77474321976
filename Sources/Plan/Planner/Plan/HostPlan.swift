// SPDX-License-Identifier: Apache-2.0

package import Components
package import Resources

/// The changes of one host in one stage.
package struct HostPlan: Sendable, Equatable, Encodable {
  package var host: String
  /// The number of pods that move to other nodes before the host changes.
  package var leavingPods = 0
  package var changes: [Change]

  /// Whether services that run now stop temporarily or permanently.
  package var restartsServices: Bool {
    changes.contains { $0.id.kind == Unit.kind && [.restart, .remove].contains($0.action) }
  }

  /// Whether a kubelet that keeps running gets new AWS credentials.
  ///
  /// The kubelet uses them only when its current token expires, up to 15 minutes later.
  package var renewsCredentials: Bool {
    changes.contains { HybridNode.isCredential($0.id) }
      && !changes.contains { $0.id == Planner.kubeletUnit }
  }

  /// The effects of the changes on pods.
  package var disruptions: Set<Disruption> {
    // A new node has no previous runtime.
    Set(changes.flatMap(\.disruptions))
      .subtracting(startsKubelet ? [.runtimeSource] : [])
  }

  var rebuilds: Bool { changes.contains(where: \.isRebuild) }

  static let proxyUnit = ResourceID(kind: Unit.kind, name: "\(KubeProxy.name).service")

  var proxyAction: Change.Action? { action(of: KubeProxy.name) }
  var removesAPIServer: Bool { action(of: APIServer.name) == .remove }
  var restartsAPIServer: Bool { action(of: APIServer.name) == .restart }
  var restartsControllers: Bool { action(of: "kube-controller-manager") == .restart }
  var startsKubelet: Bool { action(of: Kubelet.name) == .start }
  var removesKubelet: Bool { action(of: Kubelet.name) == .remove }
  package var restartsKubelet: Bool { action(of: Kubelet.name) == .restart }
  /// Whether the host restarts a service, and stays a node.
  var restartsNode: Bool { restartsServices && !removesKubelet }

  /// Whether these changes of the stage `etcd` stop a member that runs.
  var stopsMember: Bool {
    changes.contains {
      $0.id.kind == Unit.kind && $0.action != .start || $0.id.kind == StaticPod.kind
    }
  }

  var changesBinary: Bool { changes.contains { $0.id.kind == Binary.kind } }

  func action(of service: String) -> Change.Action? {
    let unit = ResourceID(kind: Unit.kind, name: "\(service).service")
    return changes.first { $0.id == unit }?.action
  }
}

extension ResourceID {
  /// `kubelet` for `unit:kubelet.service`; nil for anything but a service.
  var service: String? {
    let suffix: String = ".service"
    return kind == Unit.kind && name.hasSuffix(suffix) ? String(name.dropLast(suffix.count)) : nil
  }
}

extension [HostPlan] {
  func hosts(where test: (HostPlan) -> Bool) -> [String] { filter(test).map(\.host) }
}
