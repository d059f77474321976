// SPDX-License-Identifier: Apache-2.0

import Facts
import Values

/// The results of changes.sh, which runs only on hosts where something is broken.
package struct HostChanges: Sendable {
  private var edited: [String] = []
  private var damaged: [String] = []
  private var dropIns: [String] = []
  private var sysctls: [String] = []
  /// The newest comes first.
  private var packages: [String] = []
  private var failedUnits: [String] = []
  private var kernelErrors: [String] = []
  /// The processes that a signal has stopped.
  private var frozen: [(id: Int, name: String)] = []
  /// The programs and libraries that are gone from their packages.
  private(set) var lostFiles: [(package: String, path: String)] = []
  /// The cgroup files that limit the writes of a service.
  private var throttles: [(file: String, device: String, limit: String)] = []
  /// The lines for `TrafficBlock`.
  private(set) var network: [[String]] = []

  /// Parses the script's untrusted output lines, whose first word is already removed.
  package init(_ lines: [String] = []) {
    for line in lines {
      let words: [String] = line.split(separator: " ").map(String.init)
      switch (words.first, words.count) {
      case ("edited", 2): edited.append(words[1])
      case ("damaged", 2): damaged.append(words[1])
      case ("drop-in", 2): dropIns.append(words[1])
      case ("sysctl", 4): sysctls.append("\(words[1]) is \(words[2]), not \(words[3])")
      case ("package", 3):
        packages.append("\(words[2]) (\(HostSnapshot.age(max(0, Int(words[1]) ?? 0))) ago)")
      case ("lost", 3): lostFiles.append((words[1], words[2]))
      case ("throttle", 4...):
        throttles.append((words[1], words[2], words.dropFirst(3).joined(separator: " ")))
      case ("failed", 2): failedUnits.append(words[1])
      case ("kernel", 2...): kernelErrors.append(words.dropFirst().joined(separator: " "))
      case ("frozen", 3...): if let id = Int(words[1]), id > 1 { frozen.append((id, words[2])) }
      case ("network", 3...): network.append(Array(words.dropFirst()))
      default: continue
      }
    }
  }

  /// The command that resumes the stopped processes.
  var resumeCommand: String? {
    frozen.isEmpty ? nil : "kill -CONT " + frozen.map { String($0.id) }.joined(separator: " ")
  }

  /// The remedy for a disk that is slow only because of a limit.
  var throttleRemedy: String? {
    let commands: [String] = throttles.map { file, device, _ in
      let none: String = file.hasSuffix("io.max") ? "wbps=max wiops=max" : "0"
      return "echo \(Shell.quote("\(device) \(none)")) >\(Shell.quote(file))"
    }
    guard !commands.isEmpty else { return nil }
    return "lift the limit on writes: on the host, run `\(commands.joined(separator: "; "))`, and "
      + "remove the setting that has caused it"
  }

  /// Returns lines of evidence; `known` are the units that are reported elsewhere.
  func lines(without known: [String]) -> [String] {
    let lists: [(title: String, items: [String])] = [
      ("changed since the last `up`", edited.distinct + sysctls), ("third-party drop-ins", dropIns),
      ("damaged files", damaged), ("changed packages", packages),
      ("gone from their packages", lostFiles.map { "\($0.path) (\($0.package))" }),
      ("limits on writes", throttles.map { "\($0.limit) in \($0.file)" }),
      ("processes stopped by a signal", frozen.map { "\($0.name) (\($0.id))" }),
      ("other failed units", failedUnits.filter { !known.contains($0) }),
    ]
    return lists.filter { !$0.items.isEmpty }.map { "\($0.title): \($0.items.brief)" }
      + kernelErrors.distinct.map { "the kernel reports: \($0)" }
  }
}
