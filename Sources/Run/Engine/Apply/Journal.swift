// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// The log of all changes, kept in the state directory with one JSON object per line.
///
/// The log is informational: entries can be lost, and no decision may depend on them.
package actor Journal {
  package struct Entry: Sendable, Codable {
    /// Seconds since 1970.
    package var time: Double
    package var run: String
    package var host: String?
    package var stage: String?
    package var event: String
    package var subject: String?
    package var detail: String?
  }

  /// The values of `Entry.event`.
  package enum Event: String, Sendable {
    case stage
    /// A step that writes is complete.
    case step
    /// A resource on a host has changed, or its change has failed.
    case ok, fail
    /// An API object has changed.
    case object
    /// A host was reset.
    case removed
    /// `kubewright reboot` has finished with a host.
    case reboot
    /// An upgrade begins, from the release in `subject` to the release in `detail`.
    case upgrade
    /// All steps of a plan are complete; checks and further plans may follow.
    case done
    /// The command has ended: `subject` is its last line, and `detail` names its error.
    case succeeded, failed
  }

  /// The size in bytes above which the older half of the file is dropped.
  private static let limit: Int = 4 << 20

  private let path: String
  private let run: String

  /// If the state directory is not writable, entries are dropped.
  package init(in state: StateDirectory, run: String) {
    path = state.path + "/journal.jsonl"
    self.run = run
  }

  /// Returns the journal of the running command, which all its plans share.
  static func current(in state: StateDirectory) -> Journal {
    (CommandRun.current ?? CommandRun()).journal(in: state)
  }

  /// Returns a sink that forwards events, and records each completed step as a changed API object.
  nonisolated func recordingObjects(_ events: @escaping EventSink) -> EventSink {
    { event in
      if case .stepDone(let host, let step) = event {
        await self.add(.object, subject: host == "api" ? step : "node/\(host)")
      }
      await events(event)
    }
  }

  package func add(
    _ event: Event,
    host: String? = nil,
    stage: String? = nil,
    subject: String? = nil,
    detail: String? = nil
  ) {
    // The file's existence signals that hosts were changed, so a final result must not create it.
    let creation: Int32 = [.succeeded, .failed].contains(event) ? 0 : O_CREAT
    let descriptor = open(path, O_WRONLY | creation | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    if lseek(descriptor, 0, SEEK_END) == 0 { StateOwner.keep(path) }
    var entry: [String: JSONValue] = [
      "time": .number(Date().timeIntervalSince1970), "run": .string(run),
      "event": .string(event.rawValue),
    ]
    entry["host"] = host.map(JSONValue.string)
    entry["stage"] = stage.map(JSONValue.string)
    entry["subject"] = subject.map(JSONValue.string)
    entry["detail"] = detail.map(JSONValue.string)
    let bytes = JSONValue.object(entry).encoded + [10]
    // With O_APPEND, a single write keeps the line whole even if another run writes too.
    _ = bytes.withUnsafeBytes { Platform.write(descriptor, $0.baseAddress, bytes.count) }
    if lseek(descriptor, 0, SEEK_END) > Self.limit { dropOlderHalf() }
  }

  private func dropOlderHalf() {
    guard let bytes = try? Data(contentsOf: URL(filePath: path), options: .mappedIfSafe) else {
      return
    }
    let lines: Data = bytes.suffix(Self.limit / 2).drop { $0 != 10 }.dropFirst()
    try? AtomicFile.write(Array(lines), to: path, isSynced: false)
  }

  /// Returns the newest entries of a state directory, the oldest first.
  package static func recent(in directory: String) -> [Entry] {
    let file = URL(filePath: directory + "/journal.jsonl")
    guard let bytes = try? Data(contentsOf: file, options: .mappedIfSafe) else { return [] }
    // The first line may be truncated.
    let lines = bytes.suffix(1 << 20).split(separator: 10)
    return lines.compactMap { try? JSONDecoder().decode(Entry.self, from: $0) }
  }
}
