// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import TestSupport
import TestTraits
import Testing
import Values

/// Tests clients with a real TLS server that requires client certificates.
@Suite(.needsPackages) struct SecureClientTests {
  @Test func sendsTheClientCertificate() async throws {
    try await TLSServer.with { server in
      try await server.client { client in
        let reply = try await client.send("GET", "/whoami")
        #expect(reply.status == 200)
        #expect(reply.text == "GET kubernetes-admin")
      }
    }
  }

  @Test func sendsMethodsAndBodies() async throws {
    try await TLSServer.with { server in
      try await server.client { client in
        let reply = try await client.send("PATCH", "/echo", body: Array("{\"a\":1}".utf8))
        #expect(reply.text == "{\"a\":1}")
      }
    }
  }

  @Test func aPoolKeepsIdentitiesApart() async throws {
    try await TLSServer.with(
      certificates: "leaf second /CN=second extendedKeyUsage=clientAuth"
    ) { server in
      let pool = ClientPool()
      var seen: [String] = []
      for name in ["client", "second", "client"] {
        let key = Sensitive(try server.read("\(name).key"))
        seen += try await pool.with(
          base: "https://127.0.0.1:\(server.port)",
          authority: server.read("ca.crt"),
          identity: .certificate(server.read("\(name).crt"), key: key)
        ) { [try await $0.send("GET", "/whoami").text] }
      }
      #expect(
        seen.map { $0.split(separator: " ")[1] } == [
          "kubernetes-admin", "second", "kubernetes-admin",
        ]
      )
    }
  }

  @Test func rejectsAnotherCA() async throws {
    try await TLSServer.with { server in
      let failure = try await #require(throws: Failure.self) {
        try await server.client(authority: server.read("other-ca.crt")) {
          try await $0.send("GET", "/whoami")
        }
      }
      #expect(failure.kind == .unreachable)
      #expect(failure.why?.contains("not signed by the cluster's CA") == true)
    }
  }

  @Test func rejectsAnotherName() async throws {
    try await TLSServer.with { server in
      let failure = try await #require(throws: Failure.self) {
        try await server.client(host: "127.0.0.2") { try await $0.send("GET", "/whoami") }
      }
      #expect(failure.kind == .unreachable)
    }
  }

  @Test func reportsARefusedConnection() async throws {
    try await TLSServer.with { server in
      let failure = try await #require(throws: Failure.self) {
        try await server.client(port: 1) { try await $0.send("GET", "/") }
      }
      #expect(failure.why == "connection refused")
    }
  }

  @Test func acceptsACompressedResponse() async throws {
    try await TLSServer.with { server in
      let reply = try await server.client { try await $0.send("GET", "/packed") }
      #expect(reply.status == 200 && reply.body.count == 100_000)
    }
  }

  @Test(arguments: ["/large", "/packed"]) func limitsTheResponse(_ path: String) async throws {
    try await TLSServer.with { server in
      try await server.client { client in
        let failure = try await #require(throws: Failure.self) {
          try await client.send("GET", path, limit: 1024)
        }
        #expect(failure.kind == .step && failure.why == "the response has more than 1024 bytes")
      }
    }
  }

  @Test func readinessFallsBackToHealthz() async throws {
    try await TLSServer.with { server in
      try await server.client { client in
        let api = KubernetesAPI(client: client)
        #expect(try await api.readiness("/readyz") == (true, "ok"))
        let answer = try await api.readiness("/unready")
        #expect(!answer.ready)
        #expect(answer.detail == "HTTP 500 [-]etcd failed: reason withheld")
      }
    }
  }

  @Test func errorsHaveTheServersMessage() async throws {
    try await TLSServer.with { server in
      try await server.client { client in
        let api = KubernetesAPI(client: client)
        #expect(try await api.get("/missing") == nil)
        let failure = try await #require(throws: Failure.self) { try await api.get("/forbidden") }
        #expect(failure.kind == .forbidden)
        #expect(failure.why == "HTTP 403: nodes is forbidden")
      }
    }
  }

  @Test func mergeReportsAConflict() async throws {
    try await TLSServer.with { server in
      try await server.client { client in
        let api = KubernetesAPI(client: client)
        let merged = try await api.merge(.object(["a": .null]), into: "/echo")
        let passed = try await api.merge(.object([:]), into: "/changed")
        #expect(merged && !passed)
        await #expect(throws: Failure.self) { try await api.merge(.object([:]), into: "/missing") }
      }
    }
  }

  @Test func anInvalidKeyIsNotInTheError() async throws {
    let failure = try #require(throws: Failure.self) {
      try SecureClient(
        base: "https://127.0.0.1:1",
        authority: "no pem",
        identity: .certificate("no pem", key: Sensitive("hunter2"))
      )
    }
    #expect(failure.kind == .state)
    #expect(!failure.description.contains("hunter2"))
  }
}

extension TLSServer {
  /// Runs `body` with a valid client; tests can pass a wrong `authority`, `host` or `port`.
  func client<Result: Sendable>(
    authority: String? = nil,
    host: String = "127.0.0.1",
    port: Int? = nil,
    _ body: (SecureClient) async throws -> Result
  ) async throws -> Result {
    try await SecureClient.with(
      base: "https://\(host):\(port ?? self.port)",
      authority: authority ?? read("ca.crt"),
      identity: .certificate(read("client.crt"), key: Sensitive(read("client.key"))),
      body
    )
  }
}
