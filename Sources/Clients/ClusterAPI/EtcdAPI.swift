// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// A client for the JSON gateway of one etcd member.
package struct EtcdAPI: Sendable {
  let client: SecureClient

  package init(client: SecureClient) {
    self.client = client
  }

  /// Whether the member reports that it is healthy: it has a leader and can commit.
  /// - Throws: `Failure` if it cannot be reached.
  package func health() async throws -> Bool {
    let reply = try await client.send("GET", "/health")
    // etcd 3.4 returns a string, other versions a boolean.
    let health = JSONValue.parse(reply.body)?["health"]
    return reply.succeeded && (health?.string == "true" || health?.bool == true)
  }

  /// Returns why the member is not healthy; nil if it is.
  /// - Throws: `Failure` if it cannot be reached.
  package func problem() async throws -> String? {
    if try await health() { return nil }
    return (try? await status())?.alarm ?? "not healthy"
  }

  /// The state of a member whose database has reached its size limit.
  package static let outOfSpace = "out of space (alarm NOSPACE)"

  /// The status that a member reports.
  package struct Status: Sendable {
    /// The ID of the member.
    package var member: String
    package var version: String
    /// In bytes.
    package var databaseSize: Int
    /// The part of `databaseSize` that holds data; etcd fills the rest before the file grows.
    package var usedSize: Int
    package var hasLeader: Bool
    package var isLeader: Bool
    /// Whether etcd accepts no writes, because the database of a member has reached its size limit.
    package var isFull: Bool
    /// The member IDs in CORRUPT alarms; an ID may belong to a removed member, or be 0 for no
    /// member.
    package var suspects: [String]

    /// Whether etcd accepts no writes, because it has found that its members' data differs.
    package var isCorrupt: Bool { !suspects.isEmpty }

    /// Why etcd accepts no writes; nil if it has no alarm.
    package var alarm: String? {
      isCorrupt ? "read-only (alarm CORRUPT)" : isFull ? EtcdAPI.outOfSpace : nil
    }
  }

  package func status() async throws -> Status {
    let answer = try await call("maintenance/status", [:])
    let leader = answer["leader"]?.string ?? "0"
    let member = answer["header"]?["member_id"]?.string ?? ""
    func size(_ field: String) -> Int? { answer[field]?.string.flatMap { Int($0) } }
    let version = answer["version"]?.string ?? ""
    var alarms = (answer["errors"]?.array ?? []).compactMap(\.string)
    // Without a leader, the request for the alarms would wait until it times out.
    if leader != "0", let release = KubernetesVersion(version), release.minor < Self.alarmsInStatus
    {
      alarms = try await listAlarms()
    }
    return Status(
      member: member,
      version: version,
      databaseSize: size("dbSize") ?? 0,
      // Since etcd 3.4.
      usedSize: size("dbSizeInUse") ?? size("dbSize") ?? 0,
      hasLeader: leader != "0",
      isLeader: leader != "0" && leader == member,
      isFull: alarms.contains { $0.contains("NOSPACE") },
      // `memberID:7 alarm:CORRUPT`, without the first field if it is 0.
      suspects: alarms.filter { $0.contains("CORRUPT") }.map {
        String(UInt64(String($0.filter(\.isNumber))) ?? 0)
      }
    )
  }

  /// The first etcd minor version whose status response includes the alarms.
  ///
  /// Source: the responses of etcd 3.2.21 and 3.3.10 with a full database.
  private static let alarmsInStatus = Minor(3, 4)

  /// Returns the alarms in the status format of later etcd releases; none if quorum is lost.
  private func listAlarms() async throws -> [String] {
    let answer = try? await call("maintenance/alarm", [:], deadline: .seconds(2))
    try Task.checkCancellation()
    return (answer?["alarms"]?.array ?? []).map {
      "memberID:\($0["memberID"]?.string ?? "0") alarm:\($0["alarm"]?.string ?? "")"
    }
  }

  /// Disarms all CORRUPT alarms; etcd keeps them even after their members have left.
  package func disarmCorruption() async throws {
    for id in try await status().suspects {
      _ = try await call(
        "maintenance/alarm",
        ["action": "DEACTIVATE", "memberID": .string(id), "alarm": "CORRUPT"]
      )
    }
  }

  /// Returns the member's metrics in the text format of Prometheus.
  package func metrics() async throws -> [UInt8] { try await client.send("GET", "/metrics").body }

  /// Returns the raw value of `key`, or nil if there is none.
  package func value(of key: String) async throws -> [UInt8]? {
    let answer = try await call(
      "kv/range",
      ["key": .string(Data(key.utf8).base64EncodedString())]
    )
    guard let text = answer["kvs"]?[0]?["value"]?.string else { return nil }
    return Data(base64Encoded: text).map { Array($0) }
  }

  /// Returns the version of etcd.
  package func version() async throws -> String {
    let reply = try await client.send("GET", "/version")
    return JSONValue.parse(reply.body)?["etcdserver"]?.string ?? ""
  }

  /// The gateway's path in etcd 3.4 and later, in 3.3 and in 3.2.
  ///
  /// Source: Documentation/dev-guide/api_grpc_gateway.md of etcd 3.2 to 3.5.
  static let gateways = ["/v3", "/v3beta", "/v3alpha"]

  /// Calls `method` of etcd's API, such as `cluster/member/list`.
  /// - Throws: `Failure`: `unreachable`, or `step` with etcd's message.
  func call(
    _ method: String,
    _ body: [String: JSONValue],
    deadline: Duration = .seconds(15)
  ) async throws -> JSONValue {
    let bytes = JSONValue.object(body).encoded
    var reply = SecureClient.Reply(status: 404, body: [])
    var problem: String?
    // Try the next gateway path only after a 404 without an error message: with a message, 404
    // means that etcd does not know a member.
    for gateway in Self.gateways where reply.status == 404 && problem == nil {
      reply = try await client.send("POST", "\(gateway)/\(method)", body: bytes, deadline: deadline)
      problem = reply.succeeded ? nil : Self.error(in: JSONValue.parse(reply.body))
    }
    guard reply.succeeded, let answer = JSONValue.parse(reply.body) else {
      let message = problem ?? String(reply.text.prefix(300))
      throw Failure(
        .step,
        "etcd rejected \(method)",
        why: "\(TerminalText.escape(message)) (HTTP \(reply.status))"
      )
    }
    return answer
  }

  /// Returns the message of an error, or of an error in a stream.
  ///
  /// Up to etcd 3.5, the gateway has it in `error`. From 3.6 on, it sends a google.rpc.Status, which
  /// has only `message`. Source: runtime/errors.go and runtime/handler.go of grpc-gateway 2.26.3.
  static func error(in answer: JSONValue?) -> String? {
    let error = answer?["error"]
    return error?.string ?? error?["message"]?.string ?? answer?["message"]?.string
  }
}
