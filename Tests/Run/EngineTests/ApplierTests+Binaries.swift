// SPDX-License-Identifier: Apache-2.0

import Testing
import Transport
import Values

@testable import Engine
@testable import Planner
@testable import Resources

/// Downloads and uploads of binaries.
extension ApplierTests {
  @Test func onlyMissingBinariesAreUploaded() async throws {
    try await with { state in
      let record = Recording()
      let has = ScriptedTransport(host: "a", record: record) { binary in
        binary.contains("kubewright-step")
          ? Self.success([Self.binary])
          : ScriptResult(
            exitCode: 0,
            standardOutput: "\(Digest(of: "x").hex)\n",
            standardError: ""
          )
      }
      let lacks = ScriptedTransport(host: "b", record: record) { binary in
        binary.contains("kubewright-step") ? Self.success([Self.binary]) : .succeeded
      }
      try await applier([has, lacks], resources: [Self.binary], state: state).apply()
      let uploads = await record.entries.filter { $0.contains("upload") }
      #expect(uploads == ["b upload \(Digest(of: "x").short)"])
    }
  }

  @Test func whatAnInterruptedRunHasDownloadedAheadStays() async throws {
    let next = ["cached", "new"].map { (name: String) -> Binary in
      let url = "https://site.example/\(name)"
      return Binary(
        path: "/usr/bin/x",
        digest: Digest(of: name),
        size: 1,
        source: "",
        url: url,
        reason: ""
      )
    }
    let scripts = Recording()
    let cache = "\(Digest(of: "x").hex)\n\(next[0].digest.hex)\n"
    let host = ScriptedTransport(host: "a") { script in
      await scripts.add(script)
      return ScriptResult(exitCode: 0, standardOutput: cache, standardError: "")
    }
    try await with { state in
      let run = applier([host], resources: [Self.binary], next: ["a": next], state: state)
      try await run.applier.run([run.steps[0], Step(action: .downloadAhead(["a": next]))])
    }
    let text: String = await scripts.entries.joined(separator: "\n")
    let cleanings = text.split(separator: "\n").filter { $0.hasPrefix("keep_cached ") }
    #expect(cleanings.map { $0.contains(next[0].digest.hex) } == [true, true])
    #expect(text.contains("site.example/new") && !text.contains("site.example/cached"))
  }

  /// With any other configuration hash, the next run would restart the service.
  @Test(arguments: [true, false])
  func scriptsAndConfigHashesHaveTheDigestThatTheirHostReported(overlaps: Bool) async throws {
    let member = ArchiveMember(
      archive: Digest(of: "archive"),
      path: "x",
      architecture: .amd64,
      isKnown: false
    )
    let planned = Binary(
      path: "/x",
      digest: member.key,
      size: 1,
      source: "/nowhere",
      url: "https://site.example/all.tgz#x",
      member: member,
      reason: "a test"
    )
    let unit = Unit(name: "x.service", dependsOn: [planned.id], reason: "a test")
    let resources: [Resource] = [.binary(planned), .unit(unit)]
    let scripts: [String: Recording] = ["a": Recording(), "b": Recording()]
    let hosts = ["a", "b"].map { (name: String) -> ScriptedTransport in
      let report = "unpacked \(member.key) \(Digest(of: name)) \(MemberDeliveryTests.header) 99\n"
      return ScriptedTransport(host: name) { script in
        guard script.contains("kubewright-step") else {
          return ScriptResult(exitCode: 0, standardOutput: report, standardError: "")
        }
        await scripts[name]?.add(script)
        return Self.success(resources)
      }
    }
    let download = Step(
      action: .download(["a": [planned.id], "b": [planned.id]]),
      hosts: ["a", "b"]
    )
    let early: [Step] = overlaps ? [download] : []
    try await with { state in
      let run = applier(hosts, resources: resources, state: state)
      try await run.applier.run(early + run.steps)
    }
    for (name, record) in scripts {
      let script: String = await record.entries.joined()
      let own = Binary(path: "/x", digest: Digest(of: name), size: 99, source: "", reason: "")
      let taking = Shell.command(["take_cached", HostScript.cachePath(own.digest), "99"])
      let configHash = unit.configHash([own.id: own.fingerprint])
      #expect(script.contains(taking))
      #expect(script.contains(configHash))
    }
  }

  @Test(arguments: [true, false]) func anUploadMayFailIfAKilledRunHasFinishedIt(has: Bool)
    async throws
  {
    try await with { state in
      var host = ScriptedTransport(host: "a") { binary in
        guard binary.hasSuffix(CacheTransfer.listPieces) else {
          return Self.success([Self.binary])
        }
        let name = Digest(of: "x").hex + (has ? "" : ".part")
        return ScriptResult(exitCode: 0, standardOutput: name + "\n", standardError: "")
      }
      host.uploadFailure = Failure(.step, "its part is gone")
      let result: Void? = try? await applier([host], resources: [Self.binary], state: state).apply()
      #expect((result != nil) == has)
    }
  }
}
