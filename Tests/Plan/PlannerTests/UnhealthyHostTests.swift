// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Testing
import Values

@testable import Planner

/// What the planner says about hosts of a running cluster that do not work.
struct UnhealthyHostTests {
  private static func kinds(
    now: (inout HostFacts) -> Void,
    before: (inout HostFacts) -> Void = { _ in }
  ) throws -> [HostPreflightFailure.Kind] {
    let address = IPAddress(raw: 0x0A00_0001)
    let host = HostSpec(
      name: "a",
      ssh: nil,
      nodeIP: address,
      roles: [.etcd, .controlPlane, .worker]
    )
    var observedState = ObservedState(
      ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
        controlPlane: ControlPlaneSpec(),
        hosts: [host]
      )
    )
    var recorded = HostFacts(hostname: "a", addresses: [address], manifestCluster: "test")
    recorded.system = SystemSettings()
    var found = recorded
    now(&found)
    before(&recorded)
    observedState.facts = ["a": found]
    return try HostPreflightFailure.all(in: observedState, recorded: ["a": recorded]).map(\.kind)
  }

  @Test func eachPreflightCheckIsReported() throws {
    #expect(try Self.kinds { $0.clockSkewSeconds = 500 }.isEmpty)
    #expect(try Self.kinds { $0.freeMiB = 500 } == [.space])
    #expect(try Self.kinds { $0.addresses = [IPAddress(raw: 9)] } == [.address])
    #expect(try Self.kinds { $0.lacksForProxy = ["br_netfilter"] } == [.breaking])
    func drop(_ facts: inout HostFacts) {
      facts.system?.droppingChains = ["iptables-legacy": ["FORWARD"]]
    }
    #expect(try Self.kinds(now: drop, before: drop) == [.breaking])
  }

  @Test func aRefusalOfAnEditHasBrokenNothing() throws {
    func old(_ facts: inout HostFacts) { facts.containerdVersion = "1.4.3" }
    #expect(try Self.kinds(now: old) == [.breaking])
    #expect(try Self.kinds(now: old, before: old) == [.doubt])
  }

  /// `kind`: its kubelet is `down`, its file has `drifted`, or the spec has a `new` one.
  private static func worker(_ name: String, _ kind: Substring) -> HostState {
    let file = Resource.file(File(path: "/etc/a", text: "a", reason: ""))
    let unit = Unit(name: "kubelet.service", dependsOn: [file.id], reason: "")
    let configHash = kind == "new" ? "other" : unit.configHash(HostScript.fingerprints(of: [file]))
    let attributes = ["active": kind == "down" ? "failed" : "active", "stamp": configHash]
    return HostState(
      name,
      [StagedResource(.workers, file), StagedResource(.workers, .unit(unit))],
      [
        file.id: Observation(exists: false),
        unit.id: Observation(exists: true, attributes: attributes),
      ],
      []
    )
  }

  @Test(arguments: [
    ("new drifted new", "", "a b c"), ("down new down", "", "ac b"),
    ("down new drifted", "", "c a b"), ("drifted new drifted", "abc", "ac b"),
  ])
  func noRepairWaitsForAnother(kinds: String, notReady: String, order: String) {
    let hosts = zip(["a", "b", "c"], kinds.split(separator: " ")).map { Self.worker($0, $1) }
    let stages = Planner.stages(
      hosts: hosts,
      objects: [:],
      notReady: Set(notReady.map(String.init))
    )
    #expect(
      stages.flatMap(\.batches).map { $0.map(\.host).joined() }.joined(separator: " ") == order
    )
  }

  @Test(arguments: [
    ("down", "", ["a"]), ("drifted", "", ["a"]), ("new", "", []), ("down", "a", []),
  ])
  func aFailedWorkerIsLeftOutOnlyForARepair(other: String, touched: String, left: [String]) {
    let hosts = ["a", "b"].map {
      HostSpec(name: $0, ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])
    }
    var observedState = ObservedState(
      ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
        controlPlane: ControlPlaneSpec(),
        hosts: hosts
      )
    )
    observedState.facts["a"] = HostFacts(hostname: "a", manifestCluster: "test")
    observedState.hosts = [Self.worker("a", "down"), Self.worker("b", other[...])]
    let failure = Failure(.step, host: "a", "cannot install a package")
    #expect(
      Array(observedState.workersToLeaveOut(after: [failure], touched: [touched]).keys) == left
    )
    #expect(
      observedState.workersToLeaveOut(after: [failure, Failure(.step, "no")], touched: []).isEmpty
    )
  }

  @Test(arguments: [(32, "v1.33.1"), (33, "v1.34.3"), (34, nil)] as [(Int, String?)])
  func theWayBackIsTheSnapshotBeforeTheNextUpgrade(minor: Int, release: String?) {
    var facts = HostFacts(hostname: "a")
    facts.upgradeSnapshots = [KubernetesVersion(1, 34, 3), KubernetesVersion(1, 33, 1)]
    let wanted = release.map {
      "`kubewright restore --from a --snapshot /var/lib/etcd-snapshots/before-\($0).db`"
    }
    #expect(HostSnapshot.wayBack(to: Minor(1, minor), ["a": facts]) == wanted)
  }
}
