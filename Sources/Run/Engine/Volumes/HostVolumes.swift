// SPDX-License-Identifier: Apache-2.0

package import Components
import Spec
package import Transport
package import Values

/// The volumes of one host: measures, copies, sends and replaces them.
package struct HostVolumes: Sendable {
  private let member: Fleet.Member
  private let scripts: VolumeScripts

  /// ssh detects network failures itself, so this only ends work that hangs on the host.
  private static let deadline: Duration = .seconds(24 * 3600)

  /// `paths` are those of all volumes that the host may have.
  package init(_ member: Fleet.Member, among paths: [String]) {
    self.member = member
    scripts = VolumeScripts(among: paths)
  }

  package var host: String { member.spec.name }

  package func measure(_ paths: [String], within limit: Duration? = nil) async throws
    -> [VolumeVerdict]
  {
    let output: String = try await run(scripts.measure(paths), or: "measure", within: limit)
    return VolumeVerdict.all(paths.count, in: output)
  }

  /// Makes copies on the host, which it removes by itself unless `renew` is called every minute.
  package func copy(_ paths: [String], run name: String) async throws -> [VolumeVerdict] {
    VolumeVerdict.all(paths.count, in: try await run(scripts.copy(paths, run: name), or: "copy"))
  }

  package func renew(run name: String) async {
    _ = try? await run(scripts.renew(run: name), or: "keep the copies of", within: .seconds(25))
  }

  package func drop(run name: String, saved: [String]) async throws {
    _ = try await run(
      scripts.drop(run: name, saved: saved),
      or: "remove the copies of",
      within: .seconds(600)
    )
  }

  package func send(copy index: Int, run name: String, to sink: @escaping ByteSink) async throws {
    try await stream(scripts.send(copy: index, run: name), .output(sink), or: "send")
  }

  /// Sends a volume that no pod uses.
  package func send(volume path: String, to sink: @escaping ByteSink) async throws {
    try await stream(scripts.send(volume: path), .output(sink), or: "send")
  }

  /// - Throws: `Failure` (`preflight`) with `remedy` if the data does not fit, or a path is refused.
  package func checkRoom(_ volumes: [(path: String, size: DataSize)], remedy: String) async throws {
    do { _ = try await run(scripts.checkRoom(volumes), or: "take") } catch let failure as Failure
      where failure.kind == .step
    {
      throw Failure(.preflight, host: host, failure.what, why: failure.why, remedy: remedy)
    }
  }

  /// Unpacks a tar archive beside the volume, whose data stays as it is.
  package func receive(_ path: String, from source: @escaping ByteSource) async throws {
    let whole: ByteSource = { sink in
      try await source(sink)
      try await sink(VolumeScripts.trailer)
    }
    try await stream(scripts.receive(path), .input(whole), or: "receive")
  }

  /// Removes received data, also if the caller was cancelled; the next `receive` would do so too.
  package func discard(_ paths: [String]) async {
    await Task {
      _ = try? await run(scripts.discard(paths), or: "discard", within: .seconds(600))
    }.value
  }

  /// Puts received data in place, once for each stamp, and returns where the previous data is.
  package func place(_ paths: [String], stamp: String) async throws -> [String] {
    try await run(scripts.place(paths, stamp: stamp), or: "replace").split(separator: "\n")
      .map { TerminalText.escape(String($0)) }
  }

  /// Renames a volume that has moved to another host, and returns its new path.
  package func retire(_ path: String, stamp: String) async throws -> String {
    let output: String = try await run(
      scripts.retire(path, stamp: stamp),
      or: "set aside",
      within: .seconds(60)
    )
    return TerminalText.escape(String(output.dropLast()))
  }

  private func run(_ script: String, or verb: String, within limit: Duration? = nil) async throws
    -> String
  {
    let result: ScriptResult =
      try await member.transport.run(script: script, deadline: limit ?? Self.deadline) { _ in }
    try require(result, verb)
    return result.standardOutput
  }

  private func stream(_ script: String, _ data: ScriptData, or verb: String) async throws {
    try require(await member.transport.stream(script: script, data, deadline: Self.deadline), verb)
  }

  private func require(_ result: ScriptResult, _ verb: String) throws {
    guard result.exitCode != 0 else { return }
    let lines: [Substring] = result.standardError.split(separator: "\n").suffix(5)
    throw Failure(
      .step,
      host: host,
      "cannot \(verb) the data of volumes",
      why: lines.map { TerminalText.escape(String($0)) }.joined(separator: "\n"),
      remedy: "fix the cause, and run the same command again"
    )
  }
}
