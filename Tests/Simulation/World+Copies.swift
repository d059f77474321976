// SPDX-License-Identifier: Apache-2.0

import Components

/// Which data the machines hold, and whether a command may delete it.
extension World {
  struct Copy: Equatable {
    enum Content: Equatable {
      case member(cluster: Int)
      case snapshot(number: Int)
    }

    let content: Content
    let host: String
    let directory: String

    /// Whether this copy makes up for `other`; new snapshots take the place of old ones.
    fileprivate func covers(_ other: Copy) -> Bool {
      guard case .snapshot(let new) = content, case .snapshot(let old) = other.content else {
        return content == other.content
      }
      return new >= old
    }
  }

  private static let memberDirectory = "/var/lib/etcd"
  private static let dataDirectories = [
    memberDirectory, EtcdSnapshots.directory, "/var/log/kubernetes/audit",
  ]

  /// A disk that is not mounted has no readable copy.
  var copies: [Copy] {
    var all: [Copy] = []
    for (name, host) in hosts.sorted(by: { $0.key < $1.key }) {
      for data in [host.disk.member].compactMap(\.self) + host.disk.replaced {
        all.append(
          Copy(content: .member(cluster: data.cluster), host: name, directory: Self.memberDirectory)
        )
      }
      for (path, number) in host.disk.snapshots where path.hasPrefix(EtcdSnapshots.directory) {
        all.append(
          Copy(content: .snapshot(number: number), host: name, directory: EtcdSnapshots.directory)
        )
      }
    }
    return all
  }

  /// Compares the disks with those before a command, so it does not matter which script deletes.
  func checkCopies(since previous: [Copy]) {
    let left = copies
    for copy in previous where !left.contains(where: { $0.covers(copy) }) {
      if !expectation.allows(loss(of: copy.directory, on: copy.host)) {
        violate(.lastCopyStays, "\(copy.content) on \(copy.host)")
      }
    }
  }

  /// Comes with the removal of any resource at `path`.
  func deleteData(in path: String, on name: String) {
    guard Self.dataDirectories.contains(path), let snapshots = hosts[name]?.disk.snapshots else {
      return
    }
    witness(loss(of: path, on: name))
    if path == Self.memberDirectory {
      hosts[name]?.disk.replaced = []
      hosts[name]?.disk.aside = nil
    }
    hosts[name]?.disk.snapshots = snapshots.filter { !$0.key.hasPrefix(path + "/") }
  }

  private func loss(of directory: String, on name: String) -> RecordedEffect {
    .lost(expectation.allows(.wiped(name)) ? name : "\(name):\(directory)")
  }
}
