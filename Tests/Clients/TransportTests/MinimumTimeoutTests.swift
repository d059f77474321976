// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Transport

@Suite(.needsRoot) struct MinimumTimeoutTests {
  /// ssh itself says which settings it has read.
  @Test(arguments: [(0, 10, 3), (20, 10, 3), (95, 15, 10), (600, 100, 60)])
  func sshWaitsAsLongAsTheUserWishes(_ seconds: Int, _ connect: Int, _ count: Int) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let arguments = SSHArguments(
      destination: SSHDestination(
        address: "127.0.0.1",
        configFile: try scratch.write("", to: "own")
      ),
      directory: scratch.path,
      limits: SSHLimits(MinimumTimeout(.seconds(seconds)))
    )
    let file = try scratch.write(arguments.configuration(workingDirectory: "/"), to: "config")
    let settings = try await Command.run("ssh", "-G", "-F", file, "127.0.0.1").output
    #expect(settings.contains("connecttimeout \(connect)\n"))
    #expect(settings.contains("serveralivecountmax \(count)\n"))
  }

  @Test func minimumRaisesTheDeadlineOfAScript() async throws {
    let patient = LocalTransport(host: "h1", minimumTimeout: MinimumTimeout(.seconds(600))) { _ in
      nil
    }
    let result = try await patient.run(script: "sleep 1", deadline: .milliseconds(1)) { _ in }
    #expect(result.exitCode == 0)
  }

  @Test(arguments: [(0, "60\n", 1.0), (90, "90\n", 1.0), (900, "900\n", 5.0)])
  func scriptsAndRequestsGetTheOption(_ seconds: Int, _ limit: String, _ factor: Double)
    async throws
  {
    let option = MinimumTimeout(.seconds(seconds))
    let transport = LocalTransport(host: "h1", minimumTimeout: option) { _ in nil }
    let script: String = "#!/bin/sh\necho $((LEAST_WAIT > 60 ? LEAST_WAIT : 60))\n"
    let result = try await transport.run(script: script, deadline: .seconds(60)) { _ in }
    #expect(result.standardOutput == limit)
    #expect(option.requestFactor == factor)
  }

  @Test func aScriptThatTakesTooLongNamesTheOption() async throws {
    let transport = LocalTransport(host: "h1") { _ in nil }
    let failure = await #expect(throws: Failure.self) {
      try await transport.run(script: "sleep 300", deadline: .seconds(1)) { _ in }
    }
    #expect(failure?.what == "the script did not finish within 1 s")
    #expect(failure?.remedy?.contains("--timeout 60") == true)
  }

  @Test func aSilentHostIsReportedWithoutTheInternalsOfSSH() {
    let log = "debug1: channel 2: free\r\nTimeout, server 192.0.2.1 not responding.\r\n"
    var outcome = SessionOutcome(output: OutputText(token: "t"))
    var errors = ErrorText(token: "t")
    _ = Array("mux_client_read_packet: Broken pipe\n".utf8).withUnsafeBytes { errors.take($0) }
    outcome.take(errors)
    let failure = SSHDiagnosis(log: log, host: "h1", destination: "192.0.2.1")
      .broken(outcome, connectionLost: true)
    #expect(failure.what.contains("30 s") && failure.remedy?.contains("--timeout 60") == true)
    #expect(failure.why == "Timeout, server 192.0.2.1 not responding.")
  }
}
