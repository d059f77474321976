// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import TestSupport
import TestTraits
import Testing
import Values

/// Nodes that are followed over a real connection.
@Suite(.needsPackages) struct NodeWatchTests {
  @Test func changesArriveWithoutAnotherList() async throws {
    try await TLSServer.with(script: Self.script) { server in
      try await server.client { client in
        let api = KubernetesAPI(client: client)
        var watch = NodeWatch(["a", "b"])
        var seen: [String] = []
        for _ in 0..<5 {
          try await watch.update(from: api)
          seen.append(watch.nodes.values.map { "\($0.name) \($0.reason)" }.sorted().joined())
        }
        #expect(seen == ["a list 1", "a list 1", "a list 1b new", "b new", "a list 2"])
      }
    }
  }

  /// Its watches tell of another node, of b, and of a's end; then the version has expired.
  ///
  /// The second watch never ends, so the client has to leave it.
  private static let script = """
    import http.server, json, urllib.parse
    lists = 0
    def node(name, version, message=""):
      return {"metadata": {"name": name, "resourceVersion": version},
        "status": {"conditions": [{"type": "Ready", "message": message}]}}
    events = {"7": ("MODIFIED", node("other", "8")), "8": ("ADDED", node("b", "9", "new")),
      "9": ("DELETED", node("a", "10")), "10": ("ERROR", {"code": 410})}
    class Handler(http.server.BaseHTTPRequestHandler):
      protocol_version = "HTTP/1.1"
      def do_GET(self):
        global lists
        words = dict(urllib.parse.parse_qsl(self.path.partition("?")[2]))
        if "watch" in words:
          answer = dict(zip(["type", "object"], events[words["resourceVersion"]]))
        else:
          lists += 1
          answer = {"metadata": {"resourceVersion": "7"},
            "items": [node("a", "1", f"list {lists}"), node("other", "2")]}
        text = json.dumps(answer).encode() + b"\\n"
        self.send_response(200)
        self.send_header("Content-Length", str(len(text) + (words.get("resourceVersion") == "8")))
        self.end_headers()
        self.wfile.write(text)
      def log_message(self, *words): pass
    \(TLSServer.serving())
    """
}
