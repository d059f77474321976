// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import PKI
import Spec
import Testing
import Transport
import Values

@testable import Verify

/// The checks of the load balancer and the ingress, against an API with prepared answers.
@Suite struct ExposureCheckTests {
  /// Answers a request with the text whose key is the end of its path.
  private actor API {
    let answers: [String: String]
    /// The number of services that were created and not deleted.
    private(set) var exposed = 0

    init(_ answers: [String: String]) { self.answers = answers }

    func answer(_ method: String, _ url: String) -> [UInt8] {
      let path = String(url.prefix { $0 != "?" })
      if method != "GET", path.contains("/n/services") { exposed += method == "POST" ? 1 : -1 }
      let phase = path.contains("-") ? "Succeeded" : "Running"
      let pod = #"{"status": {"phase": "\#(phase)", "podIP": "10.244.0.1"}}"#
      return Array((answers.first { path.hasSuffix($0.key) }?.value ?? pod).utf8)
    }
  }

  private static func address(_ last: UInt32) -> IPAddress { IPAddress(raw: 0x0A00_0000 + last) }

  private func result(
    _ answers: [String: String],
    _ run: (TestPods) async throws -> Check
  ) async throws -> String {
    let api = API(answers)
    let host = HostSpec(name: "a", ssh: nil, nodeIP: Self.address(1), roles: Set(Role.allCases))
    let admin = Credential(certificate: "", key: Sensitive(""))
    let transport = LocalTransport(host: "a", askPassword: { _ in nil })
    let clients = ClusterClients(
      cluster: ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 30, 0)),
        controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
        hosts: [host]
      ),
      pki: PKIBundle(authorities: [.cluster: admin], leaves: [.admin: admin]),
      forwards: PortForwards(
        fleet: Fleet(members: [Fleet.Member(spec: host, transport: transport)])
      ),
      simulated: { _, _, _ in
        { method, path, _ in SecureClient.Reply(status: 200, body: await api.answer(method, path)) }
      }
    )
    let check = try await run(
      TestPods(clients: clients, namespace: "n", images: TestImages(loaded: [:]), timeout: .zero)
    )
    #expect(await api.exposed == 0)
    return (check.passed ? "ok: " : "FAILED: ") + check.detail
  }

  private static let assigned = #""status": {"loadBalancer": {"ingress": [{"ip": "10.0.0.9"}]}}"#
  private static let unheard = "service servers ok n\narp balancer failed Received 0\nend\n"

  private static let balancerCases: [([String: String], Int, String)] = [
    ([:], 24, "ok: 10.0.0.9 answers ARP and a request from b"),
    ([:], 30, "ok: 10.0.0.9 answers a, and MetalLB reports that it announces it; ARP was not"),
    (["/v1/services": #"{"items": [{\#(assigned)}]}"#], 24, "ok: not tried: addons.loadBalancer"),
    (["/services/balanced": "{}"], 24, "FAILED: a new service gets no address: MetalLB's contr"),
    (["/events": "{}"], 24, "FAILED: no node announces 10.0.0.9: MetalLB has no working speaker"),
    (
      ["/events": #"{"items": [{"type": "Warning", "message": "no interface"}]}"#], 24,
      "FAILED: no node announces 10.0.0.9: no interface; run"
    ),
    (["-b/log": unheard], 24, "FAILED: MetalLB announces 10.0.0.9, but ARP does not find it"),
    (["-a/log": ""], 24, "FAILED: a gets no answer from 10.0.0.9"),
  ]

  @Test(arguments: balancerCases)
  func loadBalancer(changes: [String: String], prefix: Int, expected: String) async throws {
    let healthy = [
      "/services/balanced": "{\(Self.assigned)}",
      "/events": #"{"items": [{"reason": "nodeAssigned"}]}"#,
      "-a/log": Self.unheard, "-b/log": "service servers ok n\narp balancer ok\nend\n",
    ]
    let subnets = [CIDR(base: Self.address(0), prefix: prefix)]
    let nodes = [
      LoadBalancerCheck.Node(name: "a", addresses: [Self.address(1)], subnets: subnets),
      LoadBalancerCheck.Node(name: "b", addresses: [Self.address(2)], subnets: subnets),
    ]
    let pool = [Self.address(9)...Self.address(9)]
    let seen = try await result(healthy.merging(changes) { $1 }) {
      try await LoadBalancerCheck(pool: pool, pods: $0, nodes: nodes, timeout: .zero).run()
    }
    #expect(seen.hasPrefix(expected), "\(seen)")
  }

  @Test func onlyUsableAddressesAreFree() {
    let pool = [Self.address(253)...Self.address(257)]
    let free = LoadBalancerCheck.free(in: pool, taken: [Self.address(253)])
    #expect(free.map(\.description) == ["10.0.0.254", "10.0.1.1"])
  }

  private static func service(_ spec: String, _ status: String = assigned) -> [String: String] {
    ["/traefik/services": #"{"items": [{"spec": {\#(spec)}, \#(status)}]}"#]
  }

  private static func pod(ready: String = "True", port: String = "") -> [String: String] {
    let spec = #""spec": {"nodeName": "a", "containers": [{"ports": [{\#(port)}]}]}"#
    let status = #""hostIP": "10.0.0.1", "conditions": [{"type": "Ready", "status": "\#(ready)"}]"#
    return ["/traefik/pods": #"{"items": [{\#(spec), "status": {\#(status)}}]}"#]
  }

  private static let web = #""ports": [{"name": "web", "port": 80, "nodePort": 30080}]"#
  private static let pending = #""status": {}"#
  private static let way = "from b to 10.0.0.1:30080"

  private static let ingressCases: [([String: String], String)] = [
    ([:], "ok: \(way), and on"),
    (service(web), "ok: from b to 10.0.0.9:80, and on"),
    (service(#"\#(web), "loadBalancerSourceRanges": ["192.0.2.0/24"]"#), "ok: \(way), and on"),
    (pod(port: #""name": "web", "hostPort": 80"#), "ok: from b to 10.0.0.1:80, and on"),
    (service(""), "ok: not tried: Traefik does not expose"),
    (service(#"\#(web), "type": "LoadBalancer""#, pending), "FAILED: Traefik's service has no"),
    (["/traefik/services": "{}"], "FAILED: Traefik has no service"),
    (pod(ready: "False"), "FAILED: no Traefik pod is ready"),
    (["/log": "http ingress ok 301"], "ok: HTTP 301 \(way): Traefik redirects"),
    (["/log": "http ingress failed 404"], "FAILED: HTTP 404 \(way): Traefik ignores"),
    (["/log": "http ingress failed 200"], "FAILED: HTTP 200 \(way): Traefik ignores"),
    (["/log": "http ingress failed 502"], "FAILED: HTTP 502 \(way): Traefik does not reach"),
    (["/log": "http ingress failed timed out"], "FAILED: no answer \(way): timed out;"),
    (["/log": ""], "FAILED: not tried: the pod ended too early"),
  ]

  @Test(arguments: ingressCases)
  func ingress(changes: [String: String], expected: String) async throws {
    var answers = ["/log": "http ingress ok 200\nend\n"]
    for part in [Self.pod(), Self.service(Self.web, Self.pending), changes] {
      answers.merge(part) { $1 }
    }
    let seen = try await result(answers) {
      try await IngressCheck(pods: $0, nodes: ["a", "b"], hasLoadBalancer: true, timeout: .zero)
        .run()
    }
    #expect(seen.hasPrefix(expected), "\(seen)")
  }
}
