// SPDX-License-Identifier: Apache-2.0

import Components
import Spec
import Synchronization
import TestSupport
import TestTraits
import Testing
import Values

@testable import Engine

/// How a health check handles an EKS cluster that rejects the operator.
@Suite(.needsPackages) struct EKSHealthCheckTests {
  /// Creates numbered tokens, and counts requests for the identity.
  private final class Account: Sendable {
    private let counts = Mutex((tokens: 0, callers: 0))

    var callers: Int { counts.withLock { $0.callers } }

    func token() -> Sensitive {
      counts.withLock {
        $0.tokens += 1
        return Sensitive("t\($0.tokens)")
      }
    }

    func caller() throws -> CallerARN {
      counts.withLock { $0.callers += 1 }
      guard let arn = CallerARN("arn:aws:sts::123456789012:assumed-role/dev/me") else {
        throw Failure(.step, "no ARN")
      }
      return arn
    }
  }

  private func healthCheck(
    _ server: TLSServer,
    _ path: String,
    _ account: Account,
    grace: Duration,
    awaitsNetwork: Bool = false
  ) throws -> HealthCheck {
    let membership = EKSMembership(
      cluster: "prod",
      region: "us-west-2",
      endpoint: "https://127.0.0.1:\(server.port)/\(path)",
      authority: try server.read("ca.crt")
    )
    let cluster = ClusterSpec(
      name: "workers",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(eks: EKSSpec()),
      hosts: []
    )
    let credentials = EKSCredentials(
      membership,
      token: { account.token() },
      caller: { try account.caller() }
    )
    let clients = ClusterClients(
      cluster: cluster,
      eks: credentials,
      forwards: PortForwards(fleet: Fleet(members: []))
    )
    return HealthCheck(
      clients: clients,
      timeout: .seconds(600),
      grace: grace,
      watchInterval: .zero,
      awaitsNetwork: awaitsNetwork,
      events: { _ in }
    )
  }

  private func with(_ body: (TLSServer) async throws -> Void) async throws {
    try await TLSServer.with(script: Self.script, body)
  }

  @Test func onlyOlderKubeletsGetTheirSubnetAfterAPause() {
    #expect(HealthCheck.settling(of: KubernetesVersion(1, 25, 0)) != nil)
    #expect(HealthCheck.settling(of: KubernetesVersion(1, 27, 0)) == nil)
  }

  @Test("a lasting rejection is reported with the identity and the commands that help")
  func rejection() async throws {
    try await with { server in
      let account = Account()
      let healthCheck = try healthCheck(server, "401", account, grace: .zero)
      let failure = try await #require(throws: Failure.self) {
        try await healthCheck.pass(.nodes, hosts: ["n"])
      }
      #expect(failure.kind == .unauthenticated)
      #expect(
        failure.what
          == "the cluster prod does not know arn:aws:sts::123456789012:assumed-role/dev/me"
      )
      #expect(failure.why?.contains("HTTP 401: Unauthorized") == true)
      #expect(failure.remedy?.contains("create-access-entry --cluster-name prod") == true)
      #expect(failure.remedy?.contains("- rolearn: arn:aws:iam::123456789012:role/dev") == true)
      #expect(account.callers == 1)
    }
  }

  @Test("missing permission is reported with the command that grants it")
  func forbidden() async throws {
    try await with { server in
      let healthCheck = try healthCheck(server, "403", Account(), grace: .zero)
      let failure = try await #require(throws: Failure.self) {
        try await healthCheck.pass(.workers, hosts: ["n"])
      }
      #expect(failure.kind == .forbidden)
      #expect(
        failure.what
          == "the cluster prod denies this request to arn:aws:sts::123456789012:assumed-role/dev/me"
      )
      #expect(failure.remedy?.contains("associate-access-policy") == true)
    }
  }

  @Test("a new access entry takes effect after some seconds, with a new token")
  func seenLate() async throws {
    try await with { server in
      let healthCheck = try healthCheck(server, "late", Account(), grace: .seconds(300))
      try await healthCheck.pass(.nodes, hosts: ["n"])
    }
  }

  @Test("hybrid nodes wait for a pod network, which the user installs")
  func network() async throws {
    try await with { server in
      let healthCheck = try healthCheck(
        server,
        "bare",
        Account(),
        grace: .zero,
        awaitsNetwork: true
      )
      try await healthCheck.pass(.nodes, hosts: ["n"])
      #expect(try await healthCheck.lacksNetwork(["n"]))
      for path in ["ready", "403"] {
        let other = try self.healthCheck(server, path, Account(), grace: .zero, awaitsNetwork: true)
        #expect(try await !other.lacksNetwork(["n"]), "\(path)")
      }
    }
  }

  @Test("a problem that waiting does not solve ends the wait")
  func lastingProblem() async throws {
    try await with { server in
      let healthCheck = try healthCheck(server, "none", Account(), grace: .zero)
      let failure = try await #require(throws: Failure.self) {
        try await healthCheck.pass(.workers, hosts: ["n"]) { "kubelet.service crashes" }
      }
      #expect(failure.kind == .deadline)
      #expect(failure.what.hasSuffix("until the nodes have registered"))
      #expect(failure.why == "kubelet.service crashes\nnot registered yet: n")
    }
  }

  @Test(
    "the pause grows with a check's time and with the wait",
    arguments: [(1, 60_000, 200), (100, 60_000, 500), (3000, 60_000, 5000), (600, 1200, 300)]
  )
  func pause(check: Int, waited: Int, pause: Int) {
    let found = WorkloadWait.pause(after: .milliseconds(check), waited: .milliseconds(waited))
    #expect(found == .milliseconds(pause))
  }

  /// The path selects the answer; `late` rejects the first token only, like a server with a cache.
  private static let script = """
    import http.server, json
    NODE = {"metadata": {"name": "n"}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}}
    BARE = {"metadata": {"name": "n"}, "status": {"conditions": [
      {"type": "Ready", "status": "False", "message": "container runtime network not ready: NetworkReady=false"}]}}
    class Handler(http.server.BaseHTTPRequestHandler):
      protocol_version = "HTTP/1.1"
      def do_GET(self):
        way = self.path.split("/")[1]
        status, answer = {
          "401": (401, {"message": "Unauthorized"}), "403": (403, {"message": "nodes is forbidden"}),
          "none": (404, {"message": "not found"}), "bare": (200, BARE),
        }.get(way, (200, NODE))
        if way == "late" and self.headers["Authorization"] == "Bearer t1":
          status, answer = 401, {"message": "Unauthorized"}
        text = json.dumps(answer)
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())
      def log_message(self, *words): pass
    \(TLSServer.serving())
    """
}
