// SPDX-License-Identifier: Apache-2.0

import Facts
import PKI
import TestSupport
import TestTraits
import Testing
import Transport
import Values

@testable import Engine
@testable import Spec

/// Checks of the endpoint from a node.
@Suite(.needsPackages) struct EndpointCheckTests {
  /// A control plane and a worker, and an endpoint behind a port forward.
  private struct Case {
    var port: Int
    /// The worker's output.
    var answer = ""
    var roles: Set<Role> = [.worker]
    var host = "api.example.com"
    var aliases: [HostAlias] = []

    func check(_ record: Recording = Recording()) -> EndpointCheck {
      var hosts = [Set(Role.allCases), roles].enumerated().map { index, roles in
        HostSpec(
          name: "n\(index)",
          ssh: SSHSpec(address: "n\(index)"),
          nodeIP: IPAddress(raw: 0x0A00_0001 + UInt32(index)),
          roles: roles
        )
      }
      hosts[1].system.hostAliases = aliases
      let answer = answer
      return EndpointCheck(
        cluster: ClusterSpec(
          name: "test",
          kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
          controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: host, port: port)),
          hosts: hosts
        ),
        fleet: Fleet(
          members: hosts.map { host in
            Fleet.Member(
              spec: host,
              transport: ScriptedTransport(host: host.name, record: record) { _ in
                ScriptResult(exitCode: 0, standardOutput: answer, standardError: "")
              }
            )
          }
        )
      )
    }
  }

  private func clients(
    _ check: EndpointCheck,
    _ server: TLSServer,
    authority: String = "ca.crt"
  ) throws -> ClusterClients {
    let admin = Credential(
      certificate: try server.read("client.crt"),
      key: Sensitive(try server.read("client.key"))
    )
    return ClusterClients(
      cluster: check.cluster,
      pki: PKIBundle(
        authorities: [.cluster: Credential(certificate: try server.read(authority), key: nil)],
        leaves: [.admin: admin],
        serviceAccountPublicKey: "",
        serviceAccountKey: Sensitive(""),
        encryptionKeys: []
      ),
      forwards: PortForwards(fleet: check.fleet)
    )
  }

  @Test("an endpoint that leads to the cluster needs no further check")
  func leads() async throws {
    // The certificates of kubeadm do not have 127.0.0.1, where the port forward begins.
    let certificate = "leaf server /CN=kube-apiserver 'subjectAltName=DNS:kubernetes.default'"
    try await TLSServer.with(certificates: certificate) { server in
      let record = Recording()
      let check = Case(port: server.port).check(record)
      let clients = try clients(check, server)
      #expect(try await check.warning(clients, facts: [:]) == nil)
      #expect(await record.entries == [])
    }
  }

  @Test("a load balancer at another port than the API servers' would lose them")
  func translatesPorts() async throws {
    let certificate = "leaf server /CN=kube-apiserver 'subjectAltName=DNS:kubernetes.default'"
    try await TLSServer.with(certificates: certificate) { server in
      let check = Case(port: server.port).check()
      let clients = try clients(check, server)
      func warning(_ port: Int) async throws -> Failure? {
        var facts = HostFacts(hostname: "n0")
        facts.listening = [ListeningPort(port: port, binary: "kube-apiserver")]
        return try await check.warning(clients, facts: ["n0": facts])
      }
      #expect(try await warning(server.port) == nil)
      let refusal = try await #require(throws: Failure.self) { try await warning(6443) }
      #expect(refusal.what.contains("would stop listening on port 6443"))
      #expect(refusal.remedy?.contains("controlPlane.apiPort to 6443") == true)
      var cluster = check.cluster
      cluster.controlPlane.apiPort = 6443
      var facts = HostFacts(hostname: "n0")
      facts.listening = [ListeningPort(port: 6443, binary: "kube-apiserver")]
      let repaired = EndpointCheck(cluster: cluster, fleet: check.fleet)
      #expect(try await repaired.warning(clients, facts: ["n0": facts]) == nil)
    }
  }

  @Test("a foreign server is an error, but only a warning if the endpoint is already in use")
  func foreign() async throws {
    try await TLSServer.with { server in
      let check = Case(port: server.port).check()
      let strangers = try clients(check, server, authority: "other-ca.crt")
      let refusal = try await #require(throws: Failure.self) {
        try await check.warning(strangers, facts: [:])
      }
      #expect(refusal.host == "n1" && refusal.why?.contains("CN=server, signed by CN=ca") == true)
      let inUse = "server https://api.example.com:\(server.port)\n"
      let used = Case(port: server.port, answer: inUse).check()
      #expect(try await used.warning(strangers, facts: [:]) == refusal)
      let healthCheck = HealthCheck(clients: strangers, timeout: .zero, events: { _ in })
      let late = await #expect(throws: Failure.self) {
        try await used.wait(healthCheck, facts: [:])
      }
      #expect(late?.kind == .deadline && late?.what == (refusal as Failure?)?.what)
      // Nodes with their own API servers do not use the endpoint.
      let alone = Case(port: server.port, roles: Set(Role.allCases)).check()
      #expect(try await alone.warning(strangers, facts: [:])?.host == "n0")
    }
  }

  @Test("before the cluster runs, the name must resolve")
  func name() async throws {
    #expect(try await Case(port: 1).check().warning(nil, facts: [:]) == nil)
    let failure = try await #require(throws: Failure.self) {
      try await Case(port: 1, answer: "unresolved\n").check().warning(nil, facts: [:])
    }
    #expect(failure.what == "cannot resolve the endpoint api.example.com")
    // Kubewright adds the hosts' names to /etc/hosts.
    let own = Case(port: 1, answer: "unresolved\n", host: "n0").check()
    #expect(try await own.warning(nil, facts: [:]) == nil)
    var aliased = Case(port: 1, answer: "unresolved\n")
    aliased.aliases = [HostAlias(ip: IPAddress(raw: 0x7F00_0001), hostnames: ["api.example.com"])]
    #expect(try await aliased.check().warning(nil, facts: [:]) == nil)
  }
}
