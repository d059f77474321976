// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Spec
import TestSupport
import TestTraits
import Testing
import Values

@testable import Engine

/// The removal of workers from an EKS cluster.
@Suite(.needsPackages) struct EKSNodeRemovalTests {
  private static func instance(_ id: String, _ name: String) -> InstanceIdentity {
    InstanceIdentity(
      id: id,
      type: "m5.large",
      zone: "eu-west-1a",
      region: "eu-west-1",
      address: IPAddress(raw: 1),
      hostname: name
    )
  }

  /// An API with five nodes: `plain` has no provider ID, and `kept` must not be deleted.
  private static let api = """
    import http.server, json
    nodes = {"mine": "aws:///eu-west-1a/i-1", "others": "aws:///eu-west-1a/i-2", "plain": None, "kept": None,
      "rack-1": "eks-hybrid:///eu-west-1/prod/rack-1"}
    class Handler(http.server.BaseHTTPRequestHandler):
      protocol_version = "HTTP/1.1"
      def answer(self):
        name = self.path.partition("?")[0].removeprefix("/api/v1/nodes/")
        if name not in nodes: status, body = 404, {}
        elif self.command == "GET":
          status, body = 200, {"metadata": {"name": name}, "spec": {"providerID": nodes[name]} if nodes[name] else {}}
        elif name == "kept": status, body = 403, {"message": "nodes is forbidden"}
        else:
          del nodes[name]
          status, body = 200, {}
        text = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)
      do_GET = do_DELETE = answer
      def log_message(self, *words): pass
    \(TLSServer.serving())
    """

  @Test func onlyTheNodeOfTheInstanceIsDeleted() async throws {
    try await TLSServer.with(script: Self.api) { server in
      try await SecureClient.with(
        base: "https://127.0.0.1:\(server.port)",
        authority: try server.read("ca.crt"),
        identity: .token(Sensitive("token"))
      ) { client in
        let api = KubernetesAPI(client: client)
        func delete(_ name: String) async throws -> String {
          let instance = Self.instance("i-1", name)
          return try await MembershipRemover.delete(instance.nodeName, of: instance.id, api)
        }
        var said: [String] = []
        for name in ["Mine", "mine", "plain", "others"] { said.append(try await delete(name)) }
        #expect(
          said == [
            "its node mine is deleted", "has no node in the cluster", "its node plain is deleted",
            "the node others stays, because it belongs to another instance now: aws:///eu-west-1a/i-2",
          ]
        )
        let hybrid = try await MembershipRemover.delete("rack-1", of: "rack-1", api)
        #expect(hybrid == "its node rack-1 is deleted")
        let others = try await api.get("/api/v1/nodes/others")
        #expect(others != nil)
        let refused = await #expect(throws: Failure.self) { try await delete("kept") }
        #expect(refused?.why == "HTTP 403: nodes is forbidden")
        await #expect(throws: Failure.self) { try await delete("../secrets") }
      }
    }
  }

  @Test func withoutAccessTheCommandIsShown() async throws {
    let failure = Failure(.state, "no way in", why: "none known")
    let notes = Recording()
    let remover = MembershipRemover(
      clients: ClusterClients(cluster: EKSWorkers().cluster, unavailable: failure)
    ) {
      if case .note(let text) = $0 { await notes.add(text) }
    }
    await remover.delete("node-a", of: "a", machine: "i-1")
    #expect(
      await notes.entries == [
        "a: cannot delete its node: no way in, none known; run `kubectl delete node node-a`"
      ]
    )
  }
}
