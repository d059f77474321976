// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// Where the data of a restore comes from.
package enum RestoreSource: Sendable, Equatable, Codable {
  /// `data` is the digest of the backup's snapshot, so that the file can be renamed.
  case backup(file: String, data: Digest)
  case snapshot(host: String, path: String)
  case member(host: String)

  /// The command that restores it.
  package var command: String {
    let arguments: [String] =
      switch self {
      case .backup(let file, _): [file]
      case .snapshot(let host, let path): ["--from", host, "--snapshot", path]
      case .member(let host): ["--from", host]
      }
    return TerminalText.escape(Shell.command(["kubewright", "restore"] + arguments))
  }

  package var title: String {
    switch self {
    case .backup(let file, _): "the backup \(file)"
    case .snapshot(_, let path): "the snapshot \(path)"
    case .member(let host): "the data of the member \(host)"
    }
  }

  var isMember: Bool { if case .member = self { true } else { false } }

  package func isSame(as other: Self) -> Bool {
    guard case .backup(_, let one) = self, case .backup(_, let two) = other else {
      return self == other
    }
    return one == two
  }

  /// Returns the host whose member bootstraps the restored cluster.
  /// - Throws: `Failure` (`invalidInput`) if it does not have the role etcd.
  package func seed(in cluster: ClusterSpec) throws -> HostSpec {
    let members: [HostSpec] = cluster.hosts(with: .etcd)
    var advice: Remedy = ""
    switch self {
    case .backup: if let first = members.first { return first }
    case .snapshot(let name, _), .member(let name):
      if let host = members.first(where: { $0.name == name }) { return host }
      advice = "; if \(name) has the data, first \(.giveEtcdRole([name])) in the spec"
    }
    throw Failure(
      .invalidInput,
      "only hosts with the role etcd have its data",
      remedy: Remedy("name one of \(members.map(\.name).joined(separator: ", "))\(advice)")
    )
  }
}
