// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Findings
import Planner
import Spec
import Values

/// Tries what no status shows: whether the API admits a pod, and whether workers reach pods.
///
/// It leaves nothing behind.
struct Trials: Sendable {
  private struct Target: Sendable {
    let address: String
    let title: String
    /// The host of a pod.
    var host: String?
  }

  let api: KubernetesAPI
  let fleet: Fleet
  let limit: Duration

  /// Returns the server's own error at a dry run; a policy that denies the pod is no fault.
  func podError() async throws -> String? {
    let pod: JSONValue = [
      "apiVersion": "v1", "kind": "Pod", "metadata": ["generateName": "kubewright-status-"],
      "spec": [
        "securityContext": ["runAsNonRoot": true, "seccompProfile": ["type": "RuntimeDefault"]],
        "containers": [
          [
            "name": "main", "image": "registry.k8s.io/pause:3.10",
            "securityContext": [
              "allowPrivilegeEscalation": false, "capabilities": ["drop": ["ALL"]],
            ],
          ]
        ],
      ],
    ]
    // A mute webhook may have 30 s, so the server must give up before this client does.
    let answer: Answer<JSONValue> = try await Answer(within: limit + .seconds(10)) {
      try await api.create(pod, in: "/api/v1/namespaces/default/pods?dryRun=All&timeout=8s")
    }
    guard case .failed(let failure) = answer, failure.isServerError else { return nil }
    return failure.why
  }

  /// Connects each worker to the DNS pods and to the services of DNS and the API.
  ///
  /// It tries nothing where a policy or the user's pod network may forbid that on purpose.
  func connections(in evidence: Evidence) async throws -> (trials: [Trial], policies: [String]) {
    let network: NetworkSpec = evidence.cluster.network
    guard evidence.cluster.manages(.podNetwork),
      evidence.api.value?.addons.contains(where: { $0.name == "coredns" && $0.ready > 0 }) == true
    else { return ([], []) }
    let policies: [JSONValue] =
      network.policy == .none
      ? [] : try await api.list("/apis/networking.k8s.io/v1/namespaces/kube-system/networkpolicies")
    guard policies.allSatisfy({ $0["spec"]?["ingress"] == nil }) else { return ([], []) }
    // A switch connects from the address of a link, to which pods may have no route.
    let sources: [String] = evidence.hosts.filter { host in
      host.node?.isReady == true && host.facts != nil && host.facts?.hiddenAddresses == nil
    }.map(\.name)
    let targets: [Target] = try await targets(in: network, on: Set(sources))
    let found: Fleet.Outcomes<[Trial]> = try await fleet.each(of: sources) { member in
      var results: [Connection] = try await member.access.connect(to: targets.map(\.address))
      // A pod may just have ended.
      if results.contains(where: { $0 != .open && $0 != .unknown }) {
        let again: [Connection] = try await member.access.connect(to: targets.map(\.address))
        results = zip(results, again).map { $0 == .open ? $0 : $1 }
      }
      return zip(targets, results).filter { $1 != .unknown }.map { target, result in
        Trial(from: member.spec.name, to: target.title, on: target.host, works: result == .open)
      }
    }
    return (
      sources.flatMap { (try? found[$0]?.get()) ?? [] },
      policies.compactMap { $0["metadata"]?["name"]?.string }
    )
  }

  private func targets(in network: NetworkSpec, on hosts: Set<String>) async throws -> [Target] {
    async let service: JSONValue? = api.get("/api/v1/namespaces/kube-system/services/kube-dns")
    let endpoints: JSONValue? = try await api.get(
      "/api/v1/namespaces/kube-system/endpoints/kube-dns"
    )
    let ready: [JSONValue] = (endpoints?["subsets"]?.array ?? []).flatMap {
      $0["addresses"]?.array ?? []
    }
    let pods: [Target] = ready.prefix(4).compactMap { pod in
      guard let address = pod["ip"]?.string.flatMap(IPAddress.init),
        let host = pod["nodeName"]?.string, hosts.contains(host)
      else { return nil }
      return Target(address: "\(address.host):53", title: "the DNS pod \(address)", host: host)
    }
    guard network.proxyMode != .none else { return pods }
    let dns: IPAddress? = try await service?["spec"]?["clusterIP"]?.string.flatMap(IPAddress.init)
    let services: [(name: String, address: IPAddress?, port: Int)] = [
      ("kubernetes", network.apiServiceAddress, 443), ("kube-dns", dns, 53),
    ]
    return pods
      + services.compactMap { name, address, port in
        address.map { Target(address: "\($0.host):\(port)", title: "the service \(name) at \($0)") }
      }
  }
}
