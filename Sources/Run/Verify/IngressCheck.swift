// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Manifests
import Values

/// Checks that Traefik passes a request to the pod that a new Ingress names.
struct IngressCheck: Sendable {
  /// The address at which clients reach Traefik with plain HTTP.
  struct HTTPEndpoint: Sendable, CustomStringConvertible {
    var address: IPAddress
    var port: Int
    /// The node of one of Traefik's pods.
    var node: String?

    var description: String { "\(address.host):\(port)" }
  }

  let pods: TestPods
  /// The names of the nodes that run pods.
  let nodes: [String]
  let hasLoadBalancer: Bool
  /// The least time to wait for Traefik to be ready.
  let timeout: Duration

  private var server: ExposedServer { ExposedServer(pods: pods, name: "routed") }

  /// A host name that no name server resolves (RFC 6761) and no other route uses.
  private var hostName: String { "\(pods.namespace).invalid" }

  func run() async throws -> Check {
    try await Check.run("ingress", "a request through Traefik") {
      guard let first = nodes.first else { throw CheckFailure.noPods }
      let found = try await pods.retries.check(atLeast: timeout) { try await findEntrance() }
      guard let entrance = found else { return "not tried: Traefik does not expose its port `web`" }
      // From another node, the request also has to pass the hosts' firewalls.
      let node = nodes.first { $0 != entrance.node } ?? first
      return try await server.serve(on: node) {
        let collection = "/apis/networking.k8s.io/v1/namespaces/\(pods.namespace)/ingresses"
        _ = try await pods.clients.withAnyAPI { try await $0.ensure(ingress, in: collection) }
        var script = ClientScript(tries: 12, seconds: pods.scriptSeconds)
        script.request(hostName, at: entrance.address, port: entrance.port, page: server.page)
        let report = try await server.ask(script, from: node)
        return try Self.judge(report, way: "from \(node) to \(entrance)")
      }
    }
  }

  private var ingress: JSONValue {
    let backend: JSONValue = ["service": ["name": .string(server.name), "port": ["number": 80]]]
    let path: JSONValue = ["path": "/", "pathType": "Exact", "backend": backend]
    let rule: JSONValue = ["host": .string(hostName), "http": ["paths": [path]]]
    return [
      "apiVersion": "networking.k8s.io/v1", "kind": "Ingress",
      "metadata": ["name": .string(server.name)],
      "spec": ["ingressClassName": "traefik", "rules": [rule]],
    ]
  }

  private func list(_ plural: String) async throws -> [JSONValue] {
    try await pods.clients.withAnyAPI {
      try await $0.list(
        "/api/v1/namespaces/traefik/\(plural)?labelSelector=app.kubernetes.io%2Fname%3Dtraefik"
      )
    }
  }

  /// Returns Traefik's load balancer address, host port, node port or cluster IP, in that order.
  ///
  /// Returns nil if the chart's values expose none of them.
  private func findEntrance() async throws -> HTTPEndpoint? {
    let running = try await list("pods").map(PodView.init)
    let services = try await list("services")
    let remedy = "run `kubewright up`, and see `kubectl get -n traefik pods,services`"
    guard let pod = running.first(where: { $0.isReady && !$0.isTerminating }),
      let host = IPAddress(pod.status["hostIP"]?.string ?? "")
    else { throw CheckFailure("no Traefik pod is ready; \(remedy)", isTransient: true) }
    let service = services.first { Self.webPort(of: $0["spec"]) != nil }
    let spec = service?["spec"]
    let port = Self.webPort(of: spec)
    let balanced = ExposedServer.addresses(of: service).first
    if hasLoadBalancer, spec?["type"]?.string == "LoadBalancer", balanced == nil {
      throw CheckFailure(
        "Traefik's service has no address; add some to addons.loadBalancer.addresses if all are "
          + "in use, and see `kubectl describe -n traefik services`",
        isTransient: true
      )
    }
    func at(_ address: IPAddress?, _ number: JSONValue?) -> HTTPEndpoint? {
      guard let address, let number = number?.integer else { return nil }
      return HTTPEndpoint(address: address, port: number, node: pod.node)
    }
    let admitsAll = spec?["loadBalancerSourceRanges"]?[0] == nil
    let ownPort = Self.webPort(of: pod.containers.first)
    let clusterIP = IPAddress(spec?["clusterIP"]?.string ?? "")
    let entrances: [HTTPEndpoint?] = [
      at(admitsAll ? balanced : nil, port?["port"]), at(host, ownPort?["hostPort"]),
      at(host, port?["nodePort"]), at(clusterIP, port?["port"]),
    ]
    let entrance = entrances.compactMap(\.self).first
    if entrance == nil, services.isEmpty { throw CheckFailure("Traefik has no service; \(remedy)") }
    return entrance
  }

  private static func webPort(of owner: JSONValue?) -> JSONValue? {
    owner?["ports"]?.array.first { $0["name"]?.string == "web" }
  }

  /// Returns a description of what the client's result proves.
  /// - Throws: `CheckFailure` with the likely cause, based on the response's HTTP status.
  private static func judge(_ report: PodReport, way: String) throws -> String {
    guard let answer = report.answer(to: .ingress) else {
      throw CheckFailure("not tried: the pod ended too early: \(report.end)")
    }
    guard let status = Int(answer.text) else {
      throw CheckFailure(
        "no answer \(way): \(answer.text); open that port between the hosts, and see whether "
          + "`kubectl get -n traefik networkpolicies` has one that blocks Traefik"
      )
    }
    if answer.succeeded {
      return status == 200
        ? "\(way), and on to the pod of a new Ingress"
        : "HTTP \(status) \(way): Traefik redirects or restricts HTTP, so no route was tried"
    }
    let cause =
      status >= 500
      ? "Traefik does not reach the pod; see `kubectl get -n traefik networkpolicies`"
      : "Traefik ignores a new Ingress; see `kubectl get ingressclass traefik`"
    throw CheckFailure(
      "HTTP \(status) \(way): \(cause) and "
        + "`kubectl logs -n traefik -l app.kubernetes.io/name=traefik`"
    )
  }
}
