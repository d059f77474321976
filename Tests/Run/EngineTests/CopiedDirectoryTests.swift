// SPDX-License-Identifier: Apache-2.0

import Essentials
import Facts
import Planner
import Spec
import TestSupport
import Testing
import Values

@testable import Engine

/// A state directory that knows the server a and the worker b, beside a spec with one empty host.
@Suite struct CopiedDirectoryTests {
  private static func host(_ name: String, login: String, number: UInt32) -> HostSpec {
    HostSpec(
      name: name,
      ssh: SSHSpec(address: login),
      nodeIP: IPAddress(raw: number),
      roles: name == "b" ? [.worker] : [.controlPlane, .etcd]
    )
  }

  @Test func aCopyOfUnusedKeysMakesNoCluster() throws {
    let (first, second) = (try Scratch(), try Scratch())
    let original = StateDirectory(besideSpec: first.path + "/spec", cluster: "c")
    let copy = StateDirectory(besideSpec: second.path + "/spec", cluster: "c")
    try original.create()
    try first.write("", to: ".kubewright/c/pki/authorities/cluster.crt")
    try FileManager.default.copyItem(
      atPath: first.path + "/.kubewright",
      toPath: second.path + "/.kubewright"
    )
    try copy.create()
    let cluster = ClusterSpec(
      name: "c",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: [Self.host("a", login: "a", number: 1)]
    )
    func plan(in state: StateDirectory) throws -> EtcdPlan {
      var found = EtcdObservation()
      found.hasData = ["a": false]
      found.hasCopiedKeys = StateOrigin(state).isElsewhere
      return try EtcdPlan(cluster, found)
    }
    #expect(try plan(in: original).record.phase == .bootstrapping)
    let failure = try #require(throws: Failure.self) { try plan(in: copy) }
    #expect(failure.description.contains("was copied or moved here"))
  }

  @Test(arguments: [("a", 1, false), ("new", 9, true), ("new", 1, true), ("a", 9, true)])
  func aCopyDoesNotResetTheOriginal(login: String, number: Int, isCopy: Bool) throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let state = StateDirectory(besideSpec: try scratch.write("", to: "spec"), cluster: "c")
    try state.create()
    let original = [Self.host("a", login: "a", number: 1), Self.host("b", login: "b", number: 2)]
    try state.record(knownHosts: original.compactMap(KnownHost.init))
    try state.recordLeaving(["b"])
    let server: HostSpec = Self.host("a", login: login, number: UInt32(number))
    let release = KubernetesSpec(version: KubernetesVersion(1, 34, 3))
    var observedState = ObservedState(
      ClusterSpec(name: "c", kubernetes: release, controlPlane: ControlPlaneSpec(), hosts: [server])
    )
    observedState.departures = [
      HostRemoval(server, facts: HostFacts(hostname: "a"), recorded: nil, manifest: [])
    ]
    #expect(try state.reach(of: observedState) == (isCopy ? .noMember : .member))
    for (seed, reach) in [("a", ResetScope.member), ("other", .previousMembers)] {
      let host: HostSpec = Self.host(seed, login: seed, number: 1)
      try state.record(etcd: EtcdRecord().after(.restore(seed: host, token: "t", replacing: [])))
      #expect(try state.reach(of: observedState) == (isCopy ? .noMember : reach))
    }
  }

  @Test(arguments: [
    ("old", "01", true), ("old", "02", false), ("new", "01", false), ("old", "", true),
    ("new", "", false),
  ])
  func aSuccessorHasAnotherIDAndLogin(login: String, id: String, isReplaced: Bool) throws {
    var known: KnownHost = try #require(KnownHost(Self.host("a", login: "new", number: 2)))
    known.machine = "02"
    var facts = HostFacts(hostname: "a")
    facts.manifestCluster = "c"
    facts.identity = id.isEmpty ? nil : MachineIdentity(id: id, host: "a")
    let holder = known.holder(for: Self.host("a", login: login, number: 1), with: facts)
    #expect((holder == .successor(known.nodeIP)) == isReplaced)
  }

  @Test func missingKeysMayBeUnderThePreviousName() throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let state = StateDirectory(besideSpec: try scratch.write("", to: "spec"), cluster: "new")
    #expect(!state.waysToGetKeys.contains("renamed"))
    try scratch.write("", to: ".kubewright/prod/pki/authorities/cluster.crt")
    #expect(state.waysToGetKeys.contains("set metadata.name back to 'prod'"))
  }
}
