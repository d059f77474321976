// SPDX-License-Identifier: Apache-2.0

import Manifests
package import Values

/// A client for one API server of Kubernetes.
package struct KubernetesAPI: Sendable {
  package let client: SecureClient

  /// The maximum number of small requests in flight, enough to keep a slow link busy.
  package static let requestLimit = 64

  /// How many times to retry a request that a ready server does not answer.
  @TaskLocal private static var repeats: Int = 0

  /// Runs `body`, and retries its requests while an API server recovers from an etcd outage.
  ///
  /// The server has one connection to etcd for each kind, and one for `/readyz`. Each reconnects
  /// after its own gRPC backoff, of up to 144 s, and requests for that kind hang until then.
  package static func outlastingRecovery(_ body: () async throws -> Void) async throws {
    try await $repeats.withValue(10) { try await body() }
  }

  package init(client: SecureClient) {
    self.client = client
  }

  /// Returns the result of `/readyz` (from 1.16 on) or `/healthz`, with the failed checks.
  package func readiness(_ path: String = "/readyz") async throws -> (ready: Bool, detail: String) {
    var reply = try await client.send("GET", path)
    if reply.status == 404 || reply.status == 403 {
      reply = try await client.send("GET", "/healthz")
    }
    let detail = reply.text.split(separator: "\n").filter { $0.hasPrefix("[-]") }
      .joined(separator: ", ")
    return (reply.status == 200, reply.status == 200 ? "ok" : "HTTP \(reply.status) \(detail)")
  }

  /// Returns the server's release; nil if it reports none.
  package func release() async throws -> KubernetesVersion? {
    try await get("/version")?["gitVersion"]?.string.flatMap(KubernetesVersion.reported)
  }

  /// Reads the object at `path`; returns nil if it does not exist.
  ///
  /// A collection needs `list`.
  /// - Throws: `Failure` for any other error than 404.
  package func get(_ path: String) async throws -> JSONValue? {
    let reply = try await settled { try await send("GET", path) }
    if reply.status == 404 { return nil }
    guard reply.succeeded, let value = JSONValue.parse(reply.body) else {
      throw refused("GET", path, reply)
    }
    return value
  }

  /// Retries `request` for a few seconds while the API server has lost its etcd member and
  /// reconnects to another.
  ///
  /// A request that is reported as failed may have succeeded, so it must be idempotent.
  func settled(
    _ request: () async throws -> SecureClient.Reply
  ) async throws -> SecureClient.Reply {
    var reply = try await answered(request)
    for _ in 0..<20 where reply.status == 500 && reply.text.contains("code = Unavailable") {
      try await Task.sleep(for: .seconds(1))
      reply = try await answered(request)
    }
    return reply
  }

  private func answered(
    _ request: () async throws -> SecureClient.Reply
  ) async throws -> SecureClient.Reply {
    for _ in 0..<Self.repeats {
      do {
        return try await request()
      } catch let failure as Failure where failure.kind == .unreachable {
        guard (try? await readiness())?.ready == true else { throw failure }
      }
    }
    return try await request()
  }

  /// Creates an object in the collection at `path`.
  @discardableResult
  package func create(_ object: JSONValue, in path: String) async throws -> JSONValue {
    try await write("POST", path, object, contentType: "application/json")
  }

  /// Merges `patch` into the object at `path` (RFC 7396).
  /// - Returns: false, without a change, if the object no longer has the patch's resourceVersion.
  package func merge(_ patch: JSONValue, into path: String) async throws -> Bool {
    let type: String = "application/merge-patch+json"
    let reply = try await send("PATCH", path, body: patch.encoded, contentType: type)
    if reply.status == 409 { return false }
    guard reply.succeeded else { throw refused("PATCH", path, reply) }
    return true
  }

  /// Replaces the object at `path`.
  @discardableResult
  package func replace(_ object: JSONValue, at path: String) async throws -> JSONValue {
    try await write("PUT", path, object, contentType: "application/json")
  }

  /// Deletes the object at `path` with its dependents, if it exists.
  package func delete(_ path: String) async throws {
    // Without a propagation policy, deleting a Job would orphan its pods.
    let reply = try await send("DELETE", "\(path)?propagationPolicy=Background")
    guard reply.succeeded || reply.status == 404 else { throw refused("DELETE", path, reply) }
  }

  /// Returns the text at `path`, such as a log.
  package func text(_ path: String) async throws -> String {
    let reply = try await send("GET", path)
    guard reply.succeeded else { throw refused("GET", path, reply) }
    return reply.text
  }

  /// Returns a node, or nil if it has not registered.
  /// - Throws: `Failure` (`invalidInput`) for an invalid name, because it becomes part of a path.
  package func node(_ name: String) async throws -> NodeStatus? {
    try await get(node: name, in: "/api/v1/nodes").map { NodeStatus(NodeView($0)) }
  }

  /// Returns when a kubelet last renewed its node's lease: `2026-01-31T12:00:00.250000Z`.
  ///
  /// It does so when it starts, and then every 10 s. Before Kubernetes 1.14, the result is nil.
  package func leaseRenewal(of node: String) async throws -> String? {
    let leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
    return try await get(node: node, in: leases)?["spec"]?["renewTime"]?.string
  }

  private func get(node name: String, in collection: String) async throws -> JSONValue? {
    guard name.utf8.allSatisfy({ $0.isNameByte }) else {
      throw Failure(.invalidInput, "invalid node name")
    }
    return try await get("\(collection)/\(name)")
  }

  private func write(
    _ method: String,
    _ path: String,
    _ object: JSONValue,
    contentType: String
  ) async throws -> JSONValue {
    let reply = try await send(method, path, body: object.encoded, contentType: contentType)
    guard reply.succeeded, let value = JSONValue.parse(reply.body) else {
      throw refused(method, path, reply)
    }
    return value
  }

  /// Sends a request, and retries it while the server answers 429, until ten seconds have passed.
  ///
  /// After a 429, the server has made no change. It is busy, or is still filling a kind's watch
  /// cache, as on the first request for a custom resource. Each retry waits as long as the server
  /// asks, which is at most 32 s. Source: flowcontrol/dropped_requests_tracker.go and
  /// cacher/util.go of k8s.io/apiserver.
  func send(
    _ method: String,
    _ path: String,
    body: [UInt8]? = nil,
    contentType: String = "application/json"
  ) async throws -> SecureClient.Reply {
    var reply = try await client.send(method, path, body: body, contentType: contentType)
    var waited: Int = 0
    while reply.status == 429, waited < 10 {
      let pause: Int = min(max(reply.retryAfter ?? 1, 1), 32)
      try await Time.sleep(for: .seconds(pause))
      waited += pause
      reply = try await client.send(method, path, body: body, contentType: contentType)
    }
    return reply
  }

  func refused(_ method: String, _ path: String, _ reply: SecureClient.Reply) -> Failure {
    let plain: String = reply.text.prefix(300).split(separator: "\n").joined(separator: " ")
    let message: String = JSONValue.parse(reply.body)?["message"]?.string ?? plain
    let kind: Failure.Kind =
      switch reply.status {
      case 401: .unauthenticated
      case 403: .forbidden
      default: .step
      }
    var failure = Failure(
      kind,
      "the API server rejected \(method) \(path)",
      why: "HTTP \(reply.status): \(message)"
    )
    failure.status = reply.status
    return failure
  }
}

extension UInt8 {
  /// Whether a node's name may contain this byte.
  fileprivate var isNameByte: Bool {
    (97...122).contains(self) || (48...57).contains(self) || self == 45 || self == 46
  }
}
