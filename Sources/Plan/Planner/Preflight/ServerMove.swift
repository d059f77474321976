// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
import Resources
import Spec
import Values

extension ObservedState {
  /// The host that has the API's address; nil if a load balancer has it.
  var apiHost: HostSpec? {
    let address: String = cluster.apiAddress.host
    return cluster.hosts.first { [$0.name, $0.nodeIP.description].contains(address) }
  }

  /// The hosts whose API servers are removed, which breaks kubeconfigs that point to them.
  ///
  /// It is empty if kubeconfigs use an endpoint or a virtual IP instead.
  var endingServers: [String] {
    guard cluster.controlPlane.endpoint == nil, cluster.controlPlane.virtualIP == nil else {
      return []
    }
    return departures.map(\.host).filter { $0.roles.contains(.controlPlane) }.map(\.name)
      + hosts.map { HostPlan(host: $0.host, changes: $0.changes) }.hosts(where: \.removesAPIServer)
  }

  /// The errors if working nodes would lose all their API servers before they get the new
  /// addresses.
  ///
  /// If the previous servers do not listen, the nodes are already cut off, and the move is a
  /// repair. A server that listens but does not list the nodes may only be busy, so all nodes count
  /// as Ready.
  var serverMoveFaults: [Failure] {
    let previous: [String] = hosts.filter { $0.action(of: APIServer.name) == .remove }.map(\.host)
    guard !previous.isEmpty, restore == nil, let running,
      // Nodes that keep their local haproxy are safe, because it gets the new servers in time.
      previous.count == 1 || !cluster.balancesLocally
    else { return [] }
    let staying: [String] = hosts.filter(\.mayRunAPIServer).map(\.host).filter(apiServers.contains)
    let ready: [String]? = running.readyAtPreviousServer
    let served: Set<String> = Set(ready ?? hosts.map(\.host)).subtracting(previous + staying)
    let hasEndpoint: Bool = cluster.controlPlane.endpoint != nil
    let cutOff: [String] = hosts.filter { host in
      guard served.contains(host.host), host.action(of: Kubelet.name) == .restart else {
        return false
      }
      return staying.isEmpty && apiHost != nil
        || hasEndpoint && !apiServers.contains(host.host) && host.mayChangeEndpoint
    }.map(\.host)
    guard !cutOff.isEmpty else { return [] }
    var failure = Failure(
      .preflight,
      "\(NameList.of(cutOff)) would lose API access while the control plane moves",
      why:
        "it stops on \(NameList.of(previous)) before nodes learn its new address, and after about "
        + "a minute services lose their endpoints there"
    )
    let repair: String =
      "\n  the API on \(NameList.of(previous)) did not list the nodes; if it is permanently "
      + "broken, run `systemctl stop kube-apiserver` there, and one run is enough"
    failure.recommend(
      """
      \(.keepControlPlaneRole(previous)), and run `kubewright up` with the rest of this edit; then \
      remove the role, and run it again\(ready == nil ? repair : "")
      """
    )
    return [failure]
  }

  /// The error if the run moves the API servers to another port, and also drains a node.
  ///
  /// A kubelet learns the new port only after its drain, which cannot end without the kubelet. Once
  /// a server listens at the new port, the run continues an earlier one.
  var portMoveFaults: [Failure] {
    let ports: [Int] = apiServers.compactMap { facts[$0] }.flatMap(\.apiServerPorts)
    guard let previous = ports.first, !ports.contains(cluster.controlPlane.port), restore == nil
    else { return [] }
    let release: KubernetesVersion = (route.last ?? cluster).kubernetes.version
    let steps: [Step] = DrainSteps(self).forecast(disrupted, at: release) + Removal(self).drains
    guard !steps.drained.isEmpty else { return [] }
    return [
      Failure(
        .preflight,
        "cannot drain \(NameList.of(steps.drained)) while the API servers move from port "
          + "\(previous) to \(cluster.controlPlane.port)",
        why: "kubelets get the new port only after their drain, and cannot stop pods without it",
        remedy: "keep the port \(previous), and run `kubewright up` with the rest of this edit; "
          + "then change the port, and run it again"
      )
    ]
  }

  /// Refuses to drain a node after the run has removed the API server that its kubelet uses.
  ///
  /// A local load balancer takes over the server's port in time.
  func requireOwnServers(draining drained: [String]) throws(Failure) {
    guard !cluster.balancesLocally, restore == nil else { return }
    let cutOff: [String] = hosts.filter { host in
      host.action(of: APIServer.name) == .remove && drained.contains(host.host)
        && facts[host.host]?.listening.contains { $0.binary == APIServer.name } == true
    }.map(\.host)
    guard !cutOff.isEmpty else { return }
    var failure = Failure(
      .preflight,
      "cannot drain \(NameList.of(cutOff)) in the run that removes the API server there",
      why: "a kubelet uses its host's API server until after its drain, and needs it to stop pods"
    )
    failure.recommend(
      """
      \(.keepControlPlaneRole(cutOff)), and run `kubewright up` with the rest of this edit; then \
      remove the role, and run it again
      """
    )
    throw failure
  }
}

extension HostState {
  func action(of service: String) -> Change.Action? {
    HostPlan(host: host, changes: changes).action(of: service)
  }

  /// Whether the kubelet gets a new kubeconfig, and has no haproxy to keep it connected until then.
  fileprivate var mayChangeEndpoint: Bool {
    changes.contains { $0.id.name.hasSuffix("/kubelet.conf") }
      && !changes.contains { $0.id.name == LocalLoadBalancer.unit }
  }
}

extension HostFacts {
  /// The ports on which the host's API server listens.
  package var apiServerPorts: [Int] { listening.filter { $0.binary == APIServer.name }.map(\.port) }
}
