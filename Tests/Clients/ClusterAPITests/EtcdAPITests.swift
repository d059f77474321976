// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import ClusterAPI

/// The paths of etcd's JSON gateway in different versions.
@Suite(.needsPackages) struct EtcdAPITests {
  /// A gateway that answers only at `prefix`.
  ///
  /// It rejects the first two additions, like a cluster whose members have just connected.
  private static func script(_ prefix: String) -> String {
    """
    import http.server, json
    members, refusals = [{"ID": "9372538179322589801", "name": "a", "peerURLs": ["https://192.0.2.1:2380"]}], [0]
    def change(path, body):
      if path == "member/list": return 200, {"members": members}
      if path == "member/add":
        refusals[0] += 1
        if refusals[0] < 3: return 503, {"error": "etcdserver: unhealthy cluster", "code": 14}
        members.append({"ID": "2", "peerURLs": body["peerURLs"], "isLearner": body.get("isLearner", False)})
        return 200, {"members": members}
      if path == "member/promote":
        return 400, {"error": "etcdserver: can only promote a learner member which is in sync with leader"}
      if path == "member/remove":
        members[:] = [m for m in members if m["ID"] != body["ID"]]
        return 200, {"members": members}
      return 404, {}
    class Handler(http.server.BaseHTTPRequestHandler):
      protocol_version = "HTTP/1.1"
      def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))))
        status, answer = 404, {}
        if self.path.startswith("\(prefix)/cluster/"):
          status, answer = change(self.path.removeprefix("\(prefix)/cluster/"), body)
        text = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)
      def log_message(self, *words): pass
    \(TLSServer.serving())
    """
  }

  /// The first form is that of etcd 3.3, the second that of 3.6.
  @Test(arguments: [#"{"error": "no member", "code": 5}"#, #"{"code": 5, "message": "no member"}"#])
  func errorsHaveEtcdsMessage(_ answer: String) async throws {
    let client = SecureClient(base: "etcd") { _, path, _ in
      let text = path.hasPrefix("/v3/") ? answer : "404 page not found"
      return SecureClient.Reply(status: 404, body: Array(text.utf8))
    }
    let failure = await #expect(throws: Failure.self) {
      try await EtcdAPI(client: client).remove("2")
    }
    #expect(failure?.why == "no member (HTTP 404)")
  }

  /// The paths and separators of etcd 3.4.3, 3.3.10 and 3.2.21.
  @Test(arguments: [("/v3", "\n"), ("/v3beta", ""), ("/v3alpha", "")], [true, false])
  func snapshots(gateway: (path: String, separator: String), isComplete: Bool) async throws {
    let last = isComplete ? #"{"result":{"blob":"Yw=="}}"# : #"{"error":{"message":"stopped"}}"#
    let body = [#"{"result":{"blob":"YWI="}}"#, last].map { $0 + gateway.separator }.joined()
    let client = SecureClient(base: "etcd") { _, path, _ in
      path == "\(gateway.path)/maintenance/snapshot"
        ? SecureClient.Reply(status: 200, body: Array(body.utf8))
        : SecureClient.Reply(status: 404, body: Array("404 page not found\n".utf8))
    }
    var snapshot: [UInt8] = []
    do {
      try await EtcdAPI(client: client).snapshot { snapshot += $0 }
      #expect(isComplete && snapshot == Array("abc".utf8))
    } catch let failure as Failure {
      #expect(!isComplete && failure.why == "stopped")
    }
  }

  /// Later releases have the alarms in their status, and a member without a leader cannot list them.
  @Test(arguments: [
    ("3.2.21", "7", true), ("3.3.10", "7", true), ("3.3.10", "0", false), ("3.4.3", "7", false),
  ])
  func oldReleasesAreAskedForAlarms(version: String, leader: String, isAsked: Bool) async throws {
    let client = SecureClient(base: "etcd") { _, path, _ in
      let text =
        path.hasSuffix("/alarm")
        ? #"{"alarms":[{"memberID":"7","alarm":"NOSPACE"},{"alarm":"CORRUPT"}]}"#
        : #"{"version":"\#(version)","leader":"\#(leader)"}"#
      return SecureClient.Reply(status: 200, body: Array(text.utf8))
    }
    let status = try await EtcdAPI(client: client).status()
    #expect(status.isFull == isAsked)
    #expect(status.suspects == (isAsked ? ["0"] : []))
  }

  @Test("members can be added and removed", arguments: ["/v3", "/v3beta", "/v3alpha"])
  func members(_ gateway: String) async throws {
    try await TLSServer.with(script: Self.script(gateway)) { server in
      try await SecureClient.with(
        base: "https://127.0.0.1:\(server.port)",
        authority: try server.read("ca.crt"),
        identity: .token(Sensitive("none"))
      ) { client in
        let etcd = EtcdAPI(client: client)
        let url = "https://192.0.2.2:2380"
        try await etcd.add(peerURL: url, asLearner: true)
        let members = try await etcd.members()
        #expect(
          members == [
            .init(id: "9372538179322589801", name: "a", peerURLs: ["https://192.0.2.1:2380"]),
            .init(id: "2", name: "", peerURLs: [url], isLearner: true),
          ]
        )
        let refused = await #expect(throws: Failure.self) { try await etcd.promote("2") }
        #expect(refused?.kind == .step && refused?.why?.contains("in sync with leader") == true)
        try await etcd.remove("9372538179322589801")
        #expect(try await etcd.members().map(\.id) == ["2"])
      }
    }
  }

  /// A member that is not healthy, with the answers of etcd 3.5.
  private static func ailing(_ errors: String) -> String {
    """
    import http.server, json
    class Handler(http.server.BaseHTTPRequestHandler):
      protocol_version = "HTTP/1.1"
      def answer(self, status, answer):
        text = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)
      def do_GET(self):
        self.answer(503, {"health": "false", "reason": "see the status"})
      def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path != "/v3/maintenance/status": return self.answer(404, {})
        self.answer(200, {"header": {"member_id": "7"}, "leader": "7", "errors": \(errors)})
      def log_message(self, *words): pass
    \(TLSServer.serving())
    """
  }

  /// A full database is no lost majority.
  @Test(arguments: [
    (#"["memberID:10501334649042878790 alarm:NOSPACE "]"#, "out of space (alarm NOSPACE)", true),
    (#"["memberID:99 alarm:CORRUPT "]"#, "read-only (alarm CORRUPT)", false),
    (#"["alarm:CORRUPT "]"#, "read-only (alarm CORRUPT)", false),
    (#"["etcdserver: no leader"]"#, "not healthy", false), ("[]", "not healthy", false),
  ])
  func aMemberSaysWhatItLacks(_ errors: String, _ problem: String, _ isFull: Bool) async throws {
    try await TLSServer.with(script: Self.ailing(errors)) { server in
      try await SecureClient.with(
        base: "https://127.0.0.1:\(server.port)",
        authority: try server.read("ca.crt"),
        identity: .token(Sensitive("none"))
      ) { client in
        let etcd = EtcdAPI(client: client)
        let found = try await etcd.problem()
        let status = try await etcd.status()
        #expect(found == problem)
        #expect(status.isFull == isFull)
      }
    }
  }
}
