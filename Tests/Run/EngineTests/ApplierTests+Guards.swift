// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Spec
import TestSupport
import Testing
import Transport
import Values

@testable import Engine
@testable import Planner
@testable import Resources

/// The conditions under which a step must not run.
extension ApplierTests {
  @Test(arguments: [true, false]) func onlyEqualMembersEndTheAlarm(areEqual: Bool) async throws {
    let hosts = ["a", "b"].map { name in
      ScriptedTransport(host: name) { _ in
        ScriptResult(exitCode: 0, standardOutput: areEqual ? "1" : name, standardError: "")
      }
    }
    let disarmed = Recording()
    let status = #"{"errors": ["memberID:99 alarm:CORRUPT ", "alarm:CORRUPT ", "alarm:NOSPACE"]}"#
    let etcd: SecureClient.Exchange = { _, _, body in
      if let id = JSONValue.parse(body ?? [])?["memberID"]?.string { await disarmed.add(id) }
      return SecureClient.Reply(status: 200, body: Array(status.utf8))
    }
    try await with { state in
      let run = applier(hosts, state: state, api: { _, _, _ in etcd })
      let step = Step(action: .etcd(EtcdStep(.disarmCorruption, ["a", "b"])))
      let result: Void? = try? await run.applier.run([step])
      #expect((result != nil) == areEqual)
    }
    #expect(await disarmed.entries == (areEqual ? ["99", "0"] : []))
  }

  @Test func noStepRunsWithoutTheOperatorsLock() async throws {
    try await with { state in
      let lost = Failure(.locked, "lost")
      let sharing = StateDirectory.Sharing(
        push: {},
        confirmLock: { _ in if try !state.read().changedWorkers.isEmpty { throw lost } }
      )
      let steps = ["a", "b"].map { Step(action: .record(.changing), hosts: [$0]) }
      let run = applier([], resources: [], state: state)
      await #expect(throws: lost) {
        try await StateDirectory.$sharing.withValue(sharing) { try await run.applier.run(steps) }
      }
      let changed = try state.read().changedWorkers
      #expect(changed == ["a"])
    }
  }

  @Test(arguments: [
    Step.Action.change([HostPlan(host: "a", changes: [])]), .reset,
    .saveEtcd(before: KubernetesVersion(1, 21, 0)), .sendBinaries(["a": [binary.id]]),
  ])
  func noStepRunsOnAnotherMachine(_ action: Step.Action) async throws {
    let scratch = try Scratch()
    try scratch.write("", to: "manifest")
    try scratch.write("ab12 b\n", to: "identity")
    let host = ScriptedTransport(host: "a") { script in
      // Only the check runs, because the rest would change this machine.
      let check = script[..<(try #require(script.firstRange(of: HostGuard.opening))).lowerBound]
      let text = String(check).replacing(HostScript.stateDirectory, with: scratch.path)
      let result = try await Command.run("sh", "-c", text)
      return ScriptResult(
        exitCode: result.exitCode,
        standardOutput: result.output,
        standardError: result.error
      )
    }
    try await with { state in
      let run = applier([host], resources: [Self.binary], state: state)
      let error = await #expect(throws: (any Error).self) {
        try await run.applier.run([Step(action: action, hosts: ["a"])])
      }
      #expect("\(error as Any)".contains("has joined as b"))
    }
  }
}
