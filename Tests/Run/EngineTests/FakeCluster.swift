// SPDX-License-Identifier: Apache-2.0

import Artifacts
import ClusterAPI
import Essentials
import Facts
import PKI
import Planner
import Spec
import TestSupport
import Transport
import Values

@testable import Engine

/// A cluster of two hosts with a fake API server whose responses the test sets.
///
/// `a` has all roles, and `b` is a worker.
struct FakeCluster {
  private let server: TLSServer
  private let scratch: Scratch
  /// What scripts on the hosts print.
  var output = ""
  var cluster: ClusterSpec
  var facts: [String: HostFacts]

  static func with(_ body: (FakeCluster) async throws -> Void) async throws {
    try await TLSServer.with(script: script) { try await body(FakeCluster($0)) }
  }

  private init(_ server: TLSServer) throws {
    self.server = server
    scratch = try Scratch()
    cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1", port: server.port)),
      hosts: ["a", "b"].enumerated().map { index, name in
        HostSpec(
          name: name,
          ssh: SSHSpec(address: name),
          nodeIP: IPAddress(raw: 0x0A00_0001 + UInt32(index)),
          roles: index == 0 ? Set(Role.allCases) : [.worker]
        )
      }
    )
    facts = [:]
    for host in cluster.hosts {
      facts[host.name] = HostFacts(hostname: host.name, manifestCluster: cluster.name)
    }
    facts["a"]?.listening = [ListeningPort(port: server.port, binary: "kube-apiserver")]
    try answer("/version", #"{"gitVersion": "v1.20.2"}"#)
    try answer(
      "/api/v1/namespaces/default/services/kubernetes",
      #"{"spec": {"clusterIP": "10.96.0.1"}}"#
    )
  }

  /// Sets the API server's answer to a request for `path`.
  func answer(_ path: String, _ text: String) throws {
    let name = path.dropFirst().split(separator: "/").joined(separator: "_")
    try Data(text.utf8).write(to: URL(filePath: "\(server.directory)/answer-\(name)"))
  }

  /// Makes these nodes the only ones; their numbers are in their addresses and pod subnets.
  func list(nodes: [String: Int]) throws {
    let items = nodes.map { name, number in
      """
      {"metadata": {"name": "\(name)"}, "spec": {"podCIDR": "10.244.\(number).0/24"},
       "status": {"addresses": [{"type": "InternalIP", "address": "10.0.0.\(number)"}]}}
      """
    }
    try answer("/api/v1/nodes", #"{"items": [\#(items.joined(separator: ","))]}"#)
  }

  func stateReader() throws -> StateReader {
    let state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: cluster.name)
    try state.create()
    return StateReader(
      cluster: cluster,
      state: state,
      fleet: Fleet(
        members: cluster.hosts.map { host in
          let output = output
          return Fleet.Member(
            spec: host,
            transport: ScriptedTransport(host: host.name) { _ in
              ScriptResult(exitCode: 0, standardOutput: output, standardError: "")
            }
          )
        }
      ),
      artifacts: ArtifactStore(cache: "\(scratch.path)/cache"),
      events: { _ in },
      artifactEvents: { _ in }
    )
  }

  /// Reads the running cluster, and checks the spec against it.
  func observedState() async throws -> ObservedState {
    let stateReader = try stateReader()
    var observedState = ObservedState(cluster)
    observedState.facts = facts
    observedState.running = try await ClusterReader(
      cluster: cluster,
      facts: facts,
      fleet: stateReader.fleet,
      clients: try clients(stateReader)
    ).read()
    try PreflightCheck.check(.runningCluster, of: observedState, for: .up)
    return observedState
  }

  func clients(_ stateReader: StateReader) throws -> ClusterClients {
    let admin = Credential(
      certificate: try server.read("client.crt"),
      key: Sensitive(try server.read("client.key"))
    )
    return ClusterClients(
      cluster: cluster,
      pki: PKIBundle(
        authorities: [.cluster: Credential(certificate: try server.read("ca.crt"), key: nil)],
        leaves: [.admin: admin],
        serviceAccountPublicKey: "",
        serviceAccountKey: Sensitive(""),
        encryptionKeys: []
      ),
      forwards: PortForwards(fleet: stateReader.fleet)
    )
  }

  /// Answers with the files that `answer` writes.
  private static let script = """
    import http.server, os
    class Handler(http.server.BaseHTTPRequestHandler):
      protocol_version = "HTTP/1.1"
      def do_GET(self):
        file = "answer-" + self.path.split("?")[0].strip("/").replace("/", "_")
        status, text = (200, open(file).read()) if os.path.exists(file) else (404, "{}")
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())
      def log_message(self, *words): pass
    \(TLSServer.serving())
    """
}

extension ClusterClients {
  /// Clients of a cluster with the control plane `a`, whose API server answers like this.
  static func simulated(joined: [HostSpec] = [], _ answer: @escaping SecureClient.Exchange)
    -> ClusterClients
  {
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 30, 1)),
      controlPlane: ControlPlaneSpec(),
      hosts: [
        HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.controlPlane, .worker])
      ] + joined
    )
    let admin = Credential(certificate: "", key: Sensitive(""))
    let members = cluster.hosts.map {
      Fleet.Member(spec: $0, transport: ScriptedTransport(host: $0.name))
    }
    return ClusterClients(
      cluster: cluster,
      pki: PKIBundle(
        authorities: [.cluster: admin, .etcd: admin],
        leaves: [.admin: admin, .etcdHealthcheckClient: admin]
      ),
      forwards: PortForwards(fleet: Fleet(members: members)),
      simulated: { _, _, _ in answer }
    )
  }

  /// API servers with these objects in their collections, by path.
  static func answering(_ objects: [String: [JSONValue]]) -> SimulatedServers {
    { _, _, _ in
      { _, path, _ in
        let found = objects[String(path.prefix { $0 != "?" })]
        let body: JSONValue = found.map { ["items": .array($0)] } ?? "ok"
        return SecureClient.Reply(status: 200, body: body.encoded)
      }
    }
  }
}
