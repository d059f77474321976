// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Testing
import Values

@testable import Planner

/// The role `control-plane` moves between workers.
struct ServerMoveTests {
  @Test(arguments: [
    ("a", "b", true), ("a", "bcd", true), ("ab", "c", true), ("a", "ab", false),
    ("ab", "b", false), ("ab", "cd", false), ("", "a", false),
  ])
  func workersKeepTheAPI(before: String, after: String, refuses: Bool) {
    #expect(observedState(before, after).serverMoveFaults.isEmpty != refuses)
  }

  @Test(arguments: [[], ["a"]]) func aRepairIsAllowed(ready: [String]) {
    var observedState: ObservedState = observedState("a", "b")
    observedState.running?.readyAtPreviousServer = ready
    #expect(observedState.serverMoveFaults.isEmpty)
  }

  @Test(arguments: [("a", true), ("ab", false)])
  func unlistedNodesCountAsReady(before: String, refuses: Bool) {
    var observedState: ObservedState = observedState(before, "b")
    observedState.running?.readyAtPreviousServer = nil
    let text: String = observedState.serverMoveFaults.map(\.description).joined()
    #expect(text.contains("systemctl stop kube-apiserver") == refuses)
  }

  @Test(arguments: ["b", "balancer"]) func theEndpointMovesBeforeItsServerStops(to name: String) {
    var observedState: ObservedState = observedState("ab", "b")
    observedState.cluster.controlPlane.endpoint = Endpoint(host: name, port: 6443)
    #expect(observedState.serverMoveFaults.isEmpty)
    let file = ResourceID(kind: File.kind, name: "/etc/kubernetes/kubelet.conf")
    observedState.hosts[2].changes.append(
      Change(id: file, action: .update, summary: "", reason: "")
    )
    #expect(observedState.serverMoveFaults.flatMap(\.actions) == [.keepControlPlaneRole(["a"])])
  }

  @Test(arguments: [
    ("new", true, true), ("new", false, false), ("old", true, false), ("b", true, false),
    ("api.example.com", true, false),
  ])
  func aLostCASignsNoNewEndpoint(name: String, isReady: Bool, refuses: Bool) {
    var observedState: ObservedState = observedState("ab", "ab")
    observedState.cluster.controlPlane.endpoint = Endpoint(host: name, port: 6443)
    observedState.running?.nodes = [RunningCluster.Node(name: "c", isReady: isReady)]
    var keys = ObservedState.Keys(authority: Digest(of: "ca"))
    for host in ["a", "b"] { keys.borrowedNames[host] = [host, "old", "*.example.com"] }
    #expect(RecoveryRules.endpointFaults(observedState.with(keys)).isEmpty != refuses)
  }

  @Test(arguments: [true, false]) func aBusyServerKeepsTheEndpointOfALostCA(listens: Bool) {
    var observedState: ObservedState = observedState("a", "a")
    observedState.cluster.controlPlane.endpoint = Endpoint(host: "new", port: 6443)
    let ports = listens ? [ListeningPort(port: 6443, binary: APIServer.name)] : []
    observedState.facts["a"] = HostFacts(hostname: "a", listening: ports)
    var keys = ObservedState.Keys(authority: Digest(of: "ca"))
    keys.borrowedNames["a"] = ["old"]
    #expect(RecoveryRules.endpointFaults(observedState.with(keys)).isEmpty != listens)
  }

  @Test(arguments: [
    ([6443, 6443], true, true), ([6443, 6443], false, false), ([443, 443], true, false),
    ([6443, 443], true, false), ([], true, false),
  ])
  func noNodeIsDrainedWhileThePortMoves(ports: [Int], drains: Bool, refuses: Bool) {
    var observedState: ObservedState = observedState("ab", "ab")
    observedState.cluster.controlPlane.apiPort = 443
    for (host, port) in zip(["a", "b"], ports) {
      let server = ListeningPort(port: port, binary: APIServer.name)
      observedState.facts[host] = HostFacts(hostname: host, listening: [server])
    }
    observedState.hosts[2].changes[0].changesPodLimit = drains
    let expected = "cannot drain c while the API servers move from port 6443 to 443"
    #expect(observedState.portMoveFaults.map(\.what) == (refuses ? [expected] : []))
  }

  @Test(
    arguments: [
      ("a", "b", true, true), ("a", "c", true, false), ("a", "b", false, false),
      ("ac", "b", true, false),
    ],
    [Role.worker, .etcd]
  )
  func aDrainNeedsTheOwnServer(_ row: (String, String, Bool, Bool), remainingRole: Role) {
    let (after, drained, listens, refuses) = row
    var observedState: ObservedState = observedState(after + "b", after)
    observedState.cluster.hosts[1].roles = [remainingRole]
    let ports = listens ? [ListeningPort(port: 6443, binary: APIServer.name)] : []
    observedState.facts["b"] = HostFacts(hostname: "b", listening: ports)
    var actions: [Remedy.Action] = []
    do { try observedState.requireOwnServers(draining: [drained]) } catch {
      actions = error.actions
    }
    #expect(actions == (refuses ? [.keepControlPlaneRole(["b"])] : []))
  }

  @Test func aNodeThatLosesItsServerChangesFirst() {
    let hosts = observedState("ac", "a").hosts.map { state -> WorkerBatches.Host in
      var state = state
      state.observed[Planner.kubeletUnit] = Observation(exists: true, attributes: [:])
      return (state, HostPlan(host: state.host, changes: [state.changes[0]]))
    }
    let batches = WorkerBatches(size: nil, notReady: []).batches(of: hosts)
    #expect(batches.map { $0.map(\.host) } == [["c"], ["a"], ["b"], ["d"]])
  }

  private func observedState(_ before: String, _ after: String) -> ObservedState {
    let hosts: [HostSpec] = "abcd".enumerated().map { index, name in
      let roles: Set<Role> = after.contains(name) ? [.controlPlane, .worker] : [.worker]
      let address = IPAddress(raw: UInt32(index + 1))
      return HostSpec(name: String(name), ssh: nil, nodeIP: address, roles: roles)
    }
    var observedState = ObservedState(
      ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
        controlPlane: ControlPlaneSpec(),
        hosts: hosts
      )
    )
    let server = ResourceID(kind: Unit.kind, name: "kube-apiserver.service")
    observedState.hosts = "abcd".map { name -> HostState in
      let restart = Change(id: Planner.kubeletUnit, action: .restart, summary: "", reason: "")
      var host = HostState(host: String(name), desired: [], observed: [:], changes: [restart])
      guard before.contains(name) else { return host }
      // Only desired resources are observed.
      if after.contains(name) {
        host.observed[server] = Observation(exists: true, attributes: ["active": "active"])
      } else {
        host.changes.append(Change(id: server, action: .remove, summary: "", reason: ""))
      }
      return host
    }
    observedState.running = RunningCluster()
    observedState.running?.readyAtPreviousServer = hosts.map(\.name)
    return observedState
  }
}
