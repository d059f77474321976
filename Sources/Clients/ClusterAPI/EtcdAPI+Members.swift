// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// Lists and changes the members of the etcd cluster.
extension EtcdAPI {
  /// A member of the etcd cluster.
  package struct Member: Sendable, Equatable {
    /// A number in decimal digits.
    package var id: String
    /// Empty until the member has started for the first time.
    package var name: String
    package var peerURLs: [String]
    /// Whether the member is a learner, which receives all entries but cannot vote.
    package var isLearner: Bool = false
  }

  /// Returns all members.
  package func members() async throws -> [Member] {
    let answer = try await call("cluster/member/list", [:])
    return (answer["members"]?.array ?? []).map(Member.init)
  }

  /// Returns the IDs of this member and of its connected peers; nil if it does not report them.
  ///
  /// Source: the metric `etcd_network_active_peers`, which etcd 3.4 and later have.
  package func connectedMembers() async throws -> Set<String>? {
    let reply = try await client.send("GET", "/metrics")
    var connected: Set<String> = []
    for line in reply.text.split(separator: "\n")
    where line.hasPrefix("etcd_network_active_peers{") {
      // NAME{Local="ID",Remote="ID"} COUNT
      let parts = line.split(separator: "\"", omittingEmptySubsequences: false)
      guard parts.count == 5, let own = UInt64(parts[1], radix: 16),
        let peer = UInt64(parts[3], radix: 16)
      else { continue }
      connected.insert("\(own)")
      if !parts[4].hasSuffix(" 0") { connected.insert("\(peer)") }
    }
    return connected.isEmpty ? nil : connected
  }

  /// Returns the running member's database size limit, in bytes; nil if it reports none.
  package func runningQuota() async throws -> Int? {
    let name = "etcd_server_quota_backend_bytes "
    let lines = try await client.send("GET", "/metrics").text.split(separator: "\n")
    guard let line = lines.first(where: { $0.hasPrefix(name) }),
      let bytes = Double(line.dropFirst(name.count)), bytes > 0
    else { return nil }
    return Int(exactly: bytes)
  }

  /// Adds a member that will listen at `peerURL`; a learner cannot vote until `promote`.
  package func add(peerURL: String, asLearner: Bool) async throws {
    var body: [String: JSONValue] = ["peerURLs": .array([.string(peerURL)])]
    if asLearner { body["isLearner"] = .bool(true) }
    try await change("cluster/member/add", body)
  }

  /// Tells all members that the member `id` listens at `peerURL` now.
  package func update(_ id: String, peerURL: String) async throws {
    try await change(
      "cluster/member/update",
      [
        "ID": .string(id), "peerURLs": .array([.string(peerURL)]),
      ]
    )
  }

  /// Makes a learner a voting member.
  /// - Throws: `Failure` (`step`) while it is behind the leader.
  package func promote(_ id: String) async throws {
    _ = try await call("cluster/member/promote", ["ID": .string(id)])
  }

  /// Removes a member permanently: its etcd exits, and cannot rejoin with the old data.
  package func remove(_ id: String) async throws {
    try await change("cluster/member/remove", ["ID": .string(id)])
  }

  /// How long to retry while etcd rejects changes because members have just connected.
  ///
  /// A member counts as connected after 5 s. Source: HealthInterval in server.go of etcd.
  private static let settling = Duration.seconds(30)

  private func change(_ method: String, _ body: [String: JSONValue]) async throws {
    let end = Time.now + Self.settling * client.timeFactor
    while true {
      do {
        _ = try await call(method, body)
        return
      } catch let failure as Failure
        where failure.why?.contains("unhealthy cluster") == true && Time.now < end
      {
        try await Time.sleep(for: .seconds(1))
      }
    }
  }
}

extension EtcdAPI.Member {
  /// Reads the gateway's JSON, in which 64-bit numbers are strings and zero values are missing.
  init(_ answer: JSONValue) {
    self.init(
      id: answer["ID"]?.string ?? "",
      name: answer["name"]?.string ?? "",
      peerURLs: (answer["peerURLs"]?.array ?? []).compactMap(\.string),
      isLearner: answer["isLearner"]?.bool ?? false
    )
  }
}
