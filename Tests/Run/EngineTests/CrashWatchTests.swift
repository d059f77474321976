// SPDX-License-Identifier: Apache-2.0

import Spec
import Testing
import Transport
import Values

@testable import Engine

/// Crash loops that end the wait for a health check.
@Suite struct CrashWatchTests {
  private static func crash(_ process: Int, status: Int = 1, state: String = "auto-restart")
    -> String
  {
    """
    Result=\(state == "running" ? "success" : "exit-code")
    ExecMainPID=\(process)
    ExecMainStatus=\(state == "running" ? 0 : status)
    Id=kubelet.service
    SubState=\(state)

    """
  }

  /// Checks once for each answer of the host.
  private func checks(_ answers: [String]) async throws -> [String?] {
    let record = Recording()
    let host = ScriptedTransport(host: "node-1", record: record) { binary in
      #expect(binary.contains("crio.service kubelet.service"))
      let output = answers[await record.entries.count - 1]
      return ScriptResult(
        exitCode: 0,
        standardOutput: "Result=success\nExecMainPID=7\nExecMainStatus=0\nId=crio.service\n"
          + "SubState=running\n\n" + output,
        standardError: ""
      )
    }
    let spec = HostSpec(name: "node-1", ssh: nil, nodeIP: .unspecified, roles: [.worker])
    let watch = CrashWatch(
      fleet: Fleet(members: [Fleet.Member(spec: spec, transport: host)]),
      units: ["node-1": ["crio.service", "kubelet.service"]]
    )
    var found: [String?] = []
    for _ in answers { found.append(try await watch.check()) }
    return found
  }

  @Test("five crashes for the same reason are a crash loop")
  func crashLoop() async throws {
    let found = try await checks((1...5).map { Self.crash($0) })
    #expect(found.dropLast().allSatisfy { $0 == nil })
    #expect(found.last == "kubelet.service on node-1 is in a crash loop: exit-code 1")
  }

  @Test("a unit that runs after two crashes is fine")
  func twice() async throws {
    let answers =
      [1, 2].map { Self.crash($0) } + (3...9).map { _ in Self.crash(3, state: "running") }
    #expect(try await checks(answers).allSatisfy { $0 == nil })
  }

  @Test("a crash counts once, however often it is seen")
  func sameProcess() async throws {
    #expect(try await checks((1...9).map { _ in Self.crash(4) }).allSatisfy { $0 == nil })
  }

  @Test("another reason starts a new count, a running unit between two crashes does not")
  func changing() async throws {
    let crashes = (1...4).map { Self.crash($0) }
    #expect(try await checks(crashes + [Self.crash(5, status: 2)]).allSatisfy { $0 == nil })
    let between = [Self.crash(5, state: "running"), Self.crash(5)]
    #expect(try await checks(crashes + between).compactMap(\.self).count == 1)
  }

  @Test("a host that does not answer is skipped")
  func silent() async throws {
    let spec = HostSpec(name: "node-1", ssh: nil, nodeIP: .unspecified, roles: [.worker])
    let gone = ScriptedTransport(host: "node-1") { _ in throw Failure(.unreachable, "gone") }
    let watch = CrashWatch(
      fleet: Fleet(members: [Fleet.Member(spec: spec, transport: gone)]),
      units: ["node-1": ["kubelet.service"]]
    )
    #expect(try await watch.check() == nil)
  }
}
