// SPDX-License-Identifier: Apache-2.0

/// What has failed when probes.sh tried it on a host.
struct HostProbes: Sendable {
  struct Write: Sendable {
    let directory: String
    let mountPoint: String
    let error: String
  }

  /// A write that is slow.
  struct Stall: Sendable {
    let hasEnded: Bool
    let directory: String
    let mountPoint: String
    /// What the disk transferred meanwhile; nil if the file system has no block device.
    let kibPerSecond: Int?
  }

  struct Mount: Sendable {
    let point: String
    let type: String
    let source: String
    let error: String
  }

  struct Program: Sendable {
    let name: String
    /// The program's own file, or a library.
    let file: String
    let origin: Origin
    let error: String

    var package: String? { if case .package(let name) = origin { name } else { nil } }
  }

  /// Who has installed a file.
  enum Origin: Sendable, Equatable {
    case kubewright
    case package(String)
    /// The host's owner, for a handler that names the file.
    case owner
  }

  /// The syncs that took etcd over a second.
  struct SlowSyncs: Sendable {
    let count: Int
    let totalSeconds: Int
    let longestSeconds: Int
  }

  /// The directories in which a write has succeeded.
  private(set) var writable: [String] = []
  /// The data directories whose file system does not answer at all.
  private(set) var hung: [String] = []
  /// The pause image, if the runtime has lost it.
  private(set) var lostImage: String?
  private(set) var writes: [Write] = []
  private(set) var stalls: [Stall] = []
  private(set) var mounts: [Mount] = []
  private(set) var programs: [Program] = []
  /// By the number of recent minutes.
  private(set) var slowSyncs: [Int: SlowSyncs] = [:]

  mutating func read(_ key: String, _ words: [String]) {
    func text(from index: Int) -> String { words.dropFirst(index).joined(separator: " ") }
    switch (key, words.count) {
    case ("writable", 1): writable += words
    case ("hung", 1): hung += words
    case ("lost-image", 1): lostImage = words[0]
    case ("unwritable", 3...):
      writes.append(Write(directory: words[0], mountPoint: words[1], error: text(from: 2)))
    case ("stalled", 3), ("slow", 3):
      stalls.append(
        Stall(
          hasEnded: key == "slow",
          directory: words[0],
          mountPoint: words[1],
          kibPerSecond: Int(words[2])
        )
      )
    case ("dead-mount", 4...):
      mounts.append(Mount(point: words[0], type: words[1], source: words[2], error: text(from: 3)))
    case ("unrunnable", 4...):
      let marks: [String: Origin] = ["-": .kubewright, "+": .owner]
      let origin: Origin = marks[words[2]] ?? .package(words[2])
      programs.append(Program(name: words[0], file: words[1], origin: origin, error: text(from: 3)))
    case ("slow-syncs", 4):
      let all: [Int] = words.map { Int($0) ?? 0 }
      slowSyncs[all[0]] = SlowSyncs(count: all[1], totalSeconds: all[2], longestSeconds: all[3])
    default: return
    }
  }
}
