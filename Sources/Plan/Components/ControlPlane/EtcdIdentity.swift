// SPDX-License-Identifier: Apache-2.0

import Crypto
import Values

/// Identifies the current etcd cluster and the clusters that it replaced.
///
/// The state directory and each member's host have a copy. IDs are hexadecimal, as etcdctl prints
/// them.
package struct EtcdIdentity: Sendable, Hashable, Codable {
  /// etcd's cluster ID; nil until a run has read it from the data.
  package var id: String?
  /// The clusters from before each restore, sorted; their members must never start again.
  package private(set) var replaced: [String]

  package init(id: String? = nil, replaced: some Sequence<String> = []) {
    self.id = id
    self.replaced = Set(replaced).sorted()
  }

  /// Returns the ID that etcd gives a cluster whose initial members have these peer URLs.
  ///
  /// Each initial member computes the ID independently, so no release of etcd can change the
  /// algorithm. Source: computeMemberId and genID in etcd's package membership.
  package static func id(of peerURLs: [String], token: String) -> String {
    func hash(_ bytes: [UInt8]) -> [UInt8] { Array(Insecure.SHA1.hash(data: bytes).prefix(8)) }
    let members = peerURLs.map { hash(Array(($0 + token).utf8)) }
    let cluster = hash(members.sorted { $0.lexicographicallyPrecedes($1) }.flatMap(\.self))
    return String(Hex.encode(cluster).drop { $0 == "0" })
  }
}

/// The etcd identity that a host reports.
package struct EtcdDisk: Sendable, Equatable {
  /// The cluster whose data the host has; nil without data, or if its log cannot be read.
  package var cluster: String?
  /// The ID of the member that the data belongs to.
  package var member: UInt64?
  /// The cluster that the host belongs to; empty if no run has recorded it on the host.
  package var expected: EtcdIdentity

  package init(cluster: String? = nil, member: UInt64? = nil, expected: EtcdIdentity = .init()) {
    self.cluster = cluster
    self.member = member
    self.expected = expected
  }

  /// Returns the script that reads the identity; a nil `directory` means the default directory.
  package static func script(directory: String? = nil) -> String {
    """
    \(EtcdGuard.reading)
    folder=\(Shell.quote(directory ?? Layout.etcdData))
    found=$(data_identity "$folder")
    echo "data $found"
    [ ! -s "$folder/member/replaced-by" ] || echo "replaces ${found% *}"
    cat \(EtcdGuard.settings) 2>/dev/null || :

    """
  }

  /// Reads the output of `script`.
  package init(_ output: String) {
    let lines = output.split(separator: "\n").map { $0.split(separator: " ") }
    func numbers(_ name: Substring) -> [UInt64] {
      lines.filter { $0.first == name }.flatMap { $0.dropFirst() }
        .compactMap { UInt64($0, radix: 16) }
    }
    func ids(_ name: Substring) -> [String] { numbers(name).map { String($0, radix: 16) } }
    cluster = ids("data").first
    member = numbers("data").dropFirst().first
    expected = EtcdIdentity(id: ids("id").first, replaced: ids("replaces"))
  }
}
