// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Testing
import Values

@testable import Planner

/// Which machines a command accepts as the hosts of the spec.
@Suite struct IdentityTests {
  /// The hosts a and b, on the machines that have joined under these names.
  private func survey(eks: EKSSpec? = nil) -> Survey {
    let hosts = zip(["a", "b"], [1, 2] as [UInt32]).map {
      HostSpec(name: $0, ssh: nil, nodeIP: IPAddress(raw: $1), roles: [.worker])
    }
    let version = KubernetesSpec(version: KubernetesVersion(1, 30, 2))
    var survey = Survey(
      ClusterSpec(name: "test", kubernetes: version, controlPlane: .init(eks: eks), hosts: hosts)
    )
    survey.authority = Digest(of: "ours")
    for name in ["a", "b"] {
      var facts = HostFacts(hostname: name, machineID: name, manifestCluster: "test")
      (facts.owner, facts.identity) = (survey.authority, MachineIdentity(id: name, host: name))
      survey.facts[name] = facts
    }
    return survey
  }

  private func refused(_ survey: Survey, _ intent: Intent) throws -> [String?] {
    try Refusal.failures(.answers, of: survey, for: intent).map(\.host)
  }

  @Test(arguments: Intent.allCases.filter { $0 != .backUp })
  func everyIntentThatWritesChecksOwnerAndName(_ intent: Intent) throws {
    var (foreign, swapped, twice) = (survey(), survey(), survey())
    #expect(try refused(survey(), intent).isEmpty)
    foreign.facts["b"]?.owner = Digest(of: "theirs")
    #expect(try refused(foreign, intent) == ["b"])
    (swapped.facts["a"], swapped.facts["b"]) = (survey().facts["b"], survey().facts["a"])
    swapped.recordedMachines = ["a": ["b"], "b": ["a"]]
    #expect(try refused(swapped, intent) == ["a", "b"])
    twice.facts["b"] = twice.facts["a"]
    #expect(try refused(twice, intent) == ["b"], "one machine at two addresses is no clone")
  }

  @Test func aResetWithoutKeysIsForOneCluster() throws {
    var survey = survey()
    let expected = survey.hostGuard(for: "a")
    (survey.authority, survey.lacksKeys) = (nil, true)
    #expect(try refused(survey, .reset).isEmpty && survey.hostGuard(for: "a") == expected)
    survey.facts["b"]?.owner = Digest(of: "theirs")
    #expect(try refused(survey, .reset) == [nil])
  }

  @Test func onlyMachinesWithoutIdentitiesGetAStep() {
    var survey = survey()
    #expect(survey.identification.isEmpty && survey.hostGuard(for: "a").machine == .known(id: "a"))
    survey.facts["a"] = nil
    survey.facts["b"]?.identity = nil
    #expect(survey.identification.map(\.hosts) == [["b"]])
    #expect(survey.hostGuard(for: "a").machine == .named("a"))
    let first = survey.identity(of: "b")
    survey.facts["b"]?.bootID = "after a new installation"
    #expect(survey.identity(of: "b") != first)
  }

  @Test func instancesOfEC2MayHaveAnyName() throws {
    var survey = survey(eks: EKSSpec())
    survey.facts["a"]?.identity = nil
    survey.facts["b"]?.identity = MachineIdentity(id: "b", host: "here")
    #expect(try refused(survey, .up).isEmpty && survey.identification.isEmpty)
    #expect(survey.hostGuard(for: "b").machine == .any)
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
    var survey = survey()
    survey.running = RunningCluster(nodes: [
      .init(name: "old", address: PerFamily(IPAddress(raw: address)), isReady: isReady)
    ])
    survey.facts["b"]?.identity = answer.map { MachineIdentity(id: "b", host: $0) }
    if answer == nil { survey.facts["b"] = nil }
    #expect(survey.displacedNodes == (isLost ? ["old"] : []))
  }

  @Test func aCloneThatTakesTheOriginalsNameIsNoted() {
    var survey = survey()
    let recorded = survey.facts
    survey.formerAddresses["b"] = IPAddress(raw: 9)
    #expect(IdentityChecks.copyWarnings(survey, recorded: recorded).isEmpty, "it has moved")
    survey.facts["b"]?.machineID = "new"
    #expect(IdentityChecks.copyWarnings(survey, recorded: recorded).count == 1)
  }
}
