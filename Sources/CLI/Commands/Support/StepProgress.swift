// SPDX-License-Identifier: Apache-2.0

import Engine
import Values

/// The steps that hosts run in one stage.
struct StepProgress: Sendable {
  /// Zero if the number is not known.
  private let total: Int
  private var done = 0
  /// The current activity of each host.
  private var running: [String: String] = [:]

  /// The most distinct activities that fit on one line.
  private static let mostActivities = 3

  init(total: Int = 0) {
    self.total = total
  }

  mutating func begin(_ activity: String, on host: String) { running[host] = activity }

  /// Marks the step that `host` is running as done, if there is one.
  mutating func end(on host: String) {
    if running.removeValue(forKey: host) != nil { done += 1 }
  }

  /// `a, b: installing iptables (apt); c: starting unit:etcd.service`; nil if no step runs.
  var text: String? {
    let groups = Dictionary(grouping: running.sorted { $0.key < $1.key }, by: \.value)
      .map { "\(NameList.of($0.value.map(\.key))): \($0.key)" }.sorted()
    guard !groups.isEmpty else { return nil }
    return groups.prefix(Self.mostActivities).joined(separator: "; ")
      + (groups.count > Self.mostActivities ? "; …" : "")
  }

  var meter: ProgressMeter? {
    total > 0 ? ProgressMeter(done: done, total: max(total, done), unit: "steps") : nil
  }
}
