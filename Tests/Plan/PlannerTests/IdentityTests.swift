// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Testing
import Values

@testable import Planner
@testable import Spec

/// Which machines a command accepts as the hosts of the spec.
@Suite struct IdentityTests {
  /// The hosts a and b, on the machines that have joined under these names.
  private func observedState(eks: EKSSpec? = nil) -> ObservedState {
    let hosts = zip(["a", "b"], [1, 2] as [UInt32]).map {
      HostSpec(name: $0, ssh: nil, nodeIP: IPAddress(raw: $1), roles: [.worker])
    }
    let version = KubernetesSpec(version: KubernetesVersion(1, 30, 2))
    var observedState = ObservedState(
      ClusterSpec(name: "test", kubernetes: version, controlPlane: .init(eks: eks), hosts: hosts)
    )
    observedState.authority = Digest(of: "ours")
    for name in ["a", "b"] {
      var facts = HostFacts(hostname: name, machineID: name, manifestCluster: "test")
      facts.owner = observedState.authority
      facts.identity = MachineIdentity(id: name, host: name)
      observedState.facts[name] = facts
    }
    return observedState
  }

  private func refused(_ observedState: ObservedState, _ intent: Intent) throws -> [String?] {
    try PreflightCheck.failures(.answers, of: observedState, for: intent).map(\.host)
  }

  @Test(arguments: Intent.allCases.filter { $0 != .backUp })
  func everyIntentThatWritesChecksOwnerAndName(_ intent: Intent) throws {
    var foreign = observedState()
    var swapped = observedState()
    var twice = observedState()
    #expect(try refused(observedState(), intent).isEmpty)
    foreign.facts["b"]?.owner = Digest(of: "theirs")
    #expect(try refused(foreign, intent) == ["b"])
    swapped.facts["a"] = observedState().facts["b"]
    swapped.facts["b"] = observedState().facts["a"]
    swapped.recordedMachines = ["a": ["b"], "b": ["a"]]
    #expect(try refused(swapped, intent) == ["a", "b"])
    twice.facts["b"] = twice.facts["a"]
    #expect(try refused(twice, intent) == ["b"], "one machine at two addresses is no clone")
  }

  @Test func aResetWithoutKeysIsForOneCluster() throws {
    var observedState = observedState()
    let expected = observedState.hostGuard(for: "a")
    observedState.authority = nil
    observedState.lacksKeys = true
    #expect(
      try refused(observedState, .reset).isEmpty && observedState.hostGuard(for: "a") == expected
    )
    observedState.facts["b"]?.owner = Digest(of: "theirs")
    #expect(try refused(observedState, .reset) == [nil])
  }

  @Test func onlyMachinesWithoutIdentitiesGetAStep() {
    var observedState = observedState()
    #expect(
      observedState.identification.isEmpty
        && observedState.hostGuard(for: "a").machine == .known(id: "a")
    )
    observedState.facts["a"] = nil
    observedState.facts["b"]?.identity = nil
    #expect(observedState.identification.map(\.hosts) == [["b"]])
    #expect(observedState.hostGuard(for: "a").machine == .named("a"))
    let first = observedState.identity(of: "b")
    observedState.facts["b"]?.bootID = "after a new installation"
    #expect(observedState.identity(of: "b") != first)
  }

  @Test func instancesOfEC2MayHaveAnyName() throws {
    var observedState = observedState(eks: EKSSpec())
    observedState.facts["a"]?.identity = nil
    observedState.facts["b"]?.identity = MachineIdentity(id: "b", host: "here")
    #expect(try refused(observedState, .up).isEmpty && observedState.identification.isEmpty)
    #expect(observedState.hostGuard(for: "b").machine == .any)
  }

  @Test(
    arguments: [
      (2, false, "b", true), (2, true, "b", false), (3, false, "b", false),
      (2, false, "old", false), (2, false, nil, false),
    ] as [(UInt32, Bool, String?, Bool)]
  )
  func aNodeIsLostIfAnotherMachineAnswersAtItsAddress(
    _ address: UInt32,
    _ isReady: Bool,
    _ answer: String?,
    _ isLost: Bool
  ) {
    var observedState = observedState()
    observedState.running = RunningCluster(nodes: [
      .init(name: "old", address: PerFamily(IPAddress(raw: address)), isReady: isReady)
    ])
    observedState.facts["b"]?.identity = answer.map { MachineIdentity(id: "b", host: $0) }
    if answer == nil { observedState.facts["b"] = nil }
    #expect(observedState.displacedNodes == (isLost ? ["old"] : []))
  }

  @Test func aCloneThatTakesTheOriginalsNameIsNoted() {
    var observedState = observedState()
    let recorded = observedState.facts
    observedState.previousAddresses["b"] = IPAddress(raw: 9)
    #expect(IdentityChecks.copyWarnings(observedState, recorded: recorded).isEmpty, "it has moved")
    observedState.facts["b"]?.machineID = "new"
    #expect(IdentityChecks.copyWarnings(observedState, recorded: recorded).count == 1)
  }
}
