// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import TestSupport
import TestTraits
import Testing
import Values

/// Lists of large clusters.
@Suite(.needsPackages) struct ListTests {
  @Test("a list arrives in pages", arguments: [0, 1, 250, 1200])
  func pages(count: Int) async throws {
    try await TLSServer.with(script: Self.script(count: count, expiring: 0)) { server in
      try await server.client { client in
        let api = KubernetesAPI(client: client)
        let names = try await api.nodes().map(\.name)
        #expect(names == (0..<count).map { "n\(10000 + $0)" })
        #expect(try await api.list("/api/v1/nodes?labelSelector=a").count == count)
        #expect(try await api.list("/api/v1/missing").isEmpty)
      }
    }
  }

  @Test func onlySkimmingDropsManagedFields() async throws {
    let metadata: JSONValue = ["name": "a", "managedFields": [["manager": "kubelet"]]]
    let answer: JSONValue = ["items": [["metadata": metadata]]]
    let api = KubernetesAPI(
      client: SecureClient(base: "") { _, _, _ in .init(status: 200, body: answer.encoded) }
    )
    #expect(try await api.list("/api/v1/pods") { $0["metadata"] } == [metadata])
    #expect(try await api.skim("/api/v1/pods") { $0["metadata"] } == [["name": "a"]])
  }

  @Test("an expired list starts again", arguments: [1, 100])
  func expired(times: Int) async throws {
    try await TLSServer.with(script: Self.script(count: 600, expiring: times)) { server in
      try await server.client { client in
        let api = KubernetesAPI(client: client)
        guard times > 1 else {
          #expect(Set(try await api.nodes().map(\.name)).count == 600)
          return
        }
        let failure = try await #require(throws: Failure.self) { try await api.nodes() }
        #expect(failure.why == "HTTP 410: The provided continue parameter is too old")
      }
    }
  }

  @Test func `a request waits until the API server has another member of etcd`() async throws {
    let script = Self.script(count: 1, expiring: 0, unavailable: 2)
    try await TLSServer.with(script: script) { server in
      try await server.client { client in
        let nodes = try await KubernetesAPI(client: client).nodes()
        #expect(nodes.count == 1)
      }
    }
  }

  @Test func aSlowListContinuesWithTheTokenOfTheRefusal() async throws {
    let api = KubernetesAPI(
      client: SecureClient(base: "") { _, path, _ in
        let (status, items, token, version): (Int, JSONValue, JSONValue, JSONValue) =
          switch path.split(separator: "=").last {
          case "old": (410, [], "new", "")
          case "new": (200, [2], "", "9")
          default: (200, [1], "old", "5")
          }
        let metadata: JSONValue = ["continue": token, "resourceVersion": version]
        let answer: JSONValue = ["items": items, "metadata": metadata]
        return .init(status: status, body: answer.encoded)
      }
    )
    #expect(try await api.list("/api/v1/pods") == [1, 2])
    #expect(try await api.list("/api/v1/pods", limit: 1) { $0 } == [1])
    #expect(try await api.version(ofList: "/api/v1/pods") == "5")
  }

  /// Refuses to answer with more than 500 nodes; the first continuations expire.
  private static func script(count: Int, expiring: Int, unavailable: Int = 0) -> String {
    """
    import http.server, json, urllib.parse
    expiring = \(expiring)
    unavailable = \(unavailable)
    class Handler(http.server.BaseHTTPRequestHandler):
      protocol_version = "HTTP/1.1"
      def do_GET(self):
        global expiring, unavailable
        place, _, query = self.path.partition("?")
        words = dict(urllib.parse.parse_qsl(query))
        size = int(words.get("limit", 1000000))
        start = int(words.get("continue", "at=0+/")[3:-2])
        nodes = [{"metadata": {"name": f"n{10000 + i}"}} for i in range(start, min(\(count), start + size))]
        rest = {"continue": f"at={start + size}+/"} if start + size < \(count) else {}
        status, answer = 200, {"items": nodes, "metadata": rest}
        if place != "/api/v1/nodes":
          status, answer = 404, {}
        elif unavailable > 0:
          unavailable -= 1
          status, answer = 500, {"message": "rpc error: code = Unavailable desc = transport is closing"}
        elif size > 500:
          status, answer = 500, {"message": "too many at once"}
        elif start > 0 and expiring > 0:
          expiring -= 1
          status, answer = 410, {"message": "The provided continue parameter is too old"}
        text = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)
      def log_message(self, *words): pass
    \(TLSServer.serving())
    """
  }
}
