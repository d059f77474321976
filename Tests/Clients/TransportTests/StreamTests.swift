// SPDX-License-Identifier: Apache-2.0

import Essentials
import Synchronization
import TestSupport
import TestTraits
import Testing
import Transport
import Values

@Suite("Streams of scripts", .needsRoot) struct StreamTests {
  private static let block: [UInt8] = (0..<4099).map { UInt8(truncatingIfNeeded: $0) }

  @Test func dataGoesThereAndBack() async throws {
    let (scratch, server) = try await (Scratch(), SSHServer())
    let transport = try server.transport()
    let file = Shell.quote("\(scratch.path)/it's")
    let input = ScriptData.input { sink in for _ in 0..<1000 { try await sink(Self.block) } }
    let sent = try await transport.stream(script: "cat >\(file)", input, deadline: .seconds(60))
    let received = Mutex(Data())
    let output = ScriptData.output { bytes in received.withLock { $0 += Data(bytes) } }
    let read = try await transport.stream(
      script: "cat \(file); exit 3",
      output,
      deadline: .seconds(60)
    )
    await transport.close()
    #expect([sent.exitCode, read.exitCode] == [0, 3])
    #expect(received.withLock { $0 } == Data(repeatElement(Self.block, count: 1000).joined()))
  }

  @Test func aScriptThatStopsReadingEndsAnEndlessSource() async throws {
    let transport = LocalTransport(host: "here") { _ in nil }
    let input = ScriptData.input { sink in while true { try await sink(Self.block) } }
    let result = try await transport.stream(
      script: "echo full >&2; exit 4",
      input,
      deadline: .seconds(60)
    )
    #expect(result.exitCode == 4 && result.standardError.contains("full"))
  }

  @Test func errorsOfSourceAndSinkArrive() async throws {
    let transport = LocalTransport(host: "here") { _ in nil }
    let failure = Failure(.state, "the disk is gone")
    for (script, data) in [
      ("cat >/dev/null", ScriptData.input { _ in throw failure }),
      ("yes", .output { _ in throw failure }),
    ] {
      await #expect(throws: failure) {
        try await transport.stream(script: script, data, deadline: .seconds(60))
      }
    }
  }
}
