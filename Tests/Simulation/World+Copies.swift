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
    let folder: String

    /// Whether this copy makes up for `other`; new snapshots take the place of old ones.
    fileprivate func covers(_ other: Copy) -> Bool {
      guard case .snapshot(let new) = content, case .snapshot(let old) = other.content else {
        return content == other.content
      }
      return new >= old
    }
  }

  private static let memberFolder = "/var/lib/etcd"
  private static let dataFolders = [
    memberFolder, EtcdSnapshots.folder, "/var/log/kubernetes/audit",
  ]

  /// A disk that is not mounted has no readable copy.
  var copies: [Copy] {
    var all: [Copy] = []
    for (name, host) in hosts.sorted(by: { $0.key < $1.key }) {
      for data in [host.disk.member].compactMap(\.self) + host.disk.replaced {
        all.append(
          Copy(content: .member(cluster: data.cluster), host: name, folder: Self.memberFolder)
        )
      }
      for (path, number) in host.disk.snapshots where path.hasPrefix(EtcdSnapshots.folder) {
        all.append(
          Copy(content: .snapshot(number: number), host: name, folder: EtcdSnapshots.folder)
        )
      }
    }
    return all
  }

  /// Compares the disks with those before a command, so it does not matter which script deletes.
  func checkCopies(since former: [Copy]) {
    let left = copies
    for copy in former where !left.contains(where: { $0.covers(copy) }) {
      if !expectation.allows(loss(of: copy.folder, on: copy.host)) {
        violate(.lastCopyStays, "\(copy.content) on \(copy.host)")
      }
    }
  }

  /// Comes with the removal of any resource at `path`.
  func deleteData(in path: String, on name: String) {
    guard Self.dataFolders.contains(path), let snapshots = hosts[name]?.disk.snapshots else {
      return
    }
    witness(loss(of: path, on: name))
    if path == Self.memberFolder {
      hosts[name]?.disk.replaced = []
      hosts[name]?.disk.aside = nil
    }
    hosts[name]?.disk.snapshots = snapshots.filter { !$0.key.hasPrefix(path + "/") }
  }

  private func loss(of folder: String, on name: String) -> Happening {
    .lost(expectation.allows(.wiped(name)) ? name : "\(name):\(folder)")
  }
}
