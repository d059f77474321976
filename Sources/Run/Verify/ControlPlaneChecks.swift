// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Essentials
import Spec
import Values

/// Checks API servers, etcd members and nodes.
struct ControlPlaneChecks: Sendable {
  let cluster: ClusterSpec
  let clients: ClusterClients
  let retries: RetryWindow

  /// Checks `/readyz`, `/livez` and the version of every API server.
  func apiServers() async throws -> [Check] {
    if !cluster.manages(.servers) { return try await apiServerOfEKS() }
    var checks: [Check] = []
    for host in cluster.hosts(with: .controlPlane) {
      for path in ["/readyz", "/livez"] {
        checks.append(
          try await readiness(of: host.name, path) {
            try await clients.withAPI(of: host.name) { try await $0.readiness(path) }
          }
        )
      }
      checks.append(
        try await Check.run("api", "\(host.name) version", retries: retries) {
          let version = try await clients.withAPI(of: host.name) { try await $0.get("/version") }
          let found = version?["gitVersion"]?.string ?? "none"
          let wanted = cluster.kubernetes.version.description
          guard found == wanted else { throw CheckFailure("\(found), the spec says \(wanted)") }
          return "\(found) \(version?["platform"]?.string ?? "")"
        }
      )
    }
    return checks
  }

  private func readiness(
    of name: String,
    _ path: String,
    _ answer: () async throws -> (ready: Bool, detail: String)
  ) async throws -> Check {
    try await Check.run("api", "\(name) \(path)", retries: retries) {
      let answer = try await answer()
      guard answer.ready else { throw CheckFailure(answer.detail, isTransient: true) }
      return answer.detail
    }
  }

  /// Checks that EKS's API server is ready and, as Kubernetes requires, no older than the kubelets.
  private func apiServerOfEKS() async throws -> [Check] {
    let subject = clients.eks?.endpoint ?? "EKS"
    return [
      try await readiness(of: subject, "/readyz") {
        try await clients.withAnyAPI { try await $0.readiness() }
      },
      try await Check.run("api", "\(subject) version") {
        let version = try await clients.withAnyAPI { try await $0.get("/version") }
        let found = version?["gitVersion"]?.string ?? "none"
        let ours = cluster.kubernetes.version
        guard let theirs = KubernetesVersion.reported(found) else {
          throw CheckFailure("reports the version \(found)")
        }
        guard theirs.minor >= ours.minor else {
          throw CheckFailure("\(found) is older than the kubelets' \(ours)")
        }
        return "\(found), kubelets \(ours)"
      },
    ]
  }

  /// Checks that every etcd member is healthy, and that the members are the hosts of the spec.
  func etcd(besides others: Set<String> = []) async throws -> [Check] {
    var checks: [Check] = []
    let hosts = cluster.hosts(with: .etcd)
    let wanted = hosts.map(\.name).sorted()
    for host in hosts {
      checks.append(
        try await Check.run("etcd", host.name, retries: retries) {
          try await clients.withEtcd(of: host.name) { etcd in
            if let problem = try await etcd.problem() {
              throw CheckFailure("reports that it is \(problem)", isTransient: true)
            }
            let members = try await etcd.members().map(\.name).filter { !others.contains($0) }
              .map { $0.isEmpty ? "(never started)" : $0 }.sorted()
            guard members == wanted else {
              throw CheckFailure(
                "its members are \(members.joined(separator: ", ")), the spec says "
                  + wanted.joined(separator: ", ")
              )
            }
            return "healthy, \(members.count) members, \(try await etcd.version())"
          }
        }
      )
    }
    return checks
  }

  /// Checks that every worker is a Ready node with the right version and address, and that no
  /// further nodes exist except `others`.
  func nodes(besides others: Set<String>) async throws -> [Check] {
    let hosts = cluster.hosts(with: .worker)
    var nodes: [NodeStatus] = []
    do {
      try await retries.check {
        nodes =
          cluster.manages(.allNodes)
          ? try await clients.withAnyAPI { try await $0.nodes() }
          : try await clients.nodes(hosts.map(\.name))
        // A kubelet that has just started again may not have reported its state yet.
        let byName: [String: NodeStatus] = Dictionary(nodes.map { ($0.name, $0) }) { $1 }
        let isWaiting = hosts.contains { host in
          byName[host.name].flatMap { Self.problem(of: $0, host, in: cluster) }
            != nil
        }
        guard !isWaiting else { throw CheckFailure("", isTransient: true) }
      }
    } catch is CheckFailure {
      // The checks below report each node.
    } catch let failure as Failure {
      return hosts.map {
        Check(
          area: "node",
          subject: $0.name,
          passed: false,
          detail: "the API does not answer: \(failure.why ?? failure.what)"
        )
      }
    }
    var checks: [Check] = []
    for host in hosts {
      checks.append(
        try await Check.run("node", host.name) {
          guard let node = nodes.first(where: { $0.name == host.name }) else {
            throw CheckFailure("has not registered")
          }
          if let problem = Self.problem(of: node, host, in: cluster) { throw CheckFailure(problem) }
          return "Ready, \(node.kubeletVersion), \(node.runtime), pods \(node.podCIDR ?? "-")"
        }
      )
    }
    let unknown = nodes.map(\.name).filter { name in
      !others.contains(name) && !hosts.contains { $0.name == name }
    }
    for name in unknown {
      checks.append(
        Check(area: "node", subject: name, passed: false, detail: "is not a worker of the spec")
      )
    }
    return checks
  }

  /// Returns what is wrong with the node of `host`; nil if it matches the spec.
  static func problem(of node: NodeStatus, _ host: HostSpec, in cluster: ClusterSpec) -> String? {
    guard node.ready else { return "NotReady: \(node.reason)" }
    let version = cluster.kubernetes.version.description
    guard node.kubeletVersion == version else {
      return "kubelet \(node.kubeletVersion), the spec says \(version)"
    }
    if cluster.manages(.allNodes),
      node.taints.contains(where: { $0.hasPrefix(CloudProvider.taintKey) })
    {
      return "waits for the cloud controller manager"
    }
    guard node.internalIP == host.nodeIPs.description else {
      return "its address is \(node.internalIP ?? "none"), the spec says \(host.nodeIPs)"
    }
    let types: [String] = cluster.kubeletAddressTypes
    if let text = types.compactMap({ node.addressByType?[$0] }).first, let used = IPAddress(text),
      !host.nodeIPs.all.contains(used)
    {
      return "the API server connects to \(used), which the kubelet's certificate lacks; make that "
        + "address the nodeIP, or set controlPlane.apiServer.flags.kubelet-preferred-address-types "
        + "to \(types.reversed().joined(separator: ","))"
    }
    return nil
  }

  /// Checks that a secret from the API is not readable in etcd.
  func encryption(namespace: String) async throws -> Check {
    let provider = cluster.secretsEncryption.provider
    return try await Check.run("secrets", "encrypted at rest") {
      guard provider != .identity else { return "not enabled: provider identity" }
      guard let member = cluster.hosts(with: .etcd).first else {
        throw CheckFailure("no etcd host")
      }
      let plain = "kubewright-verify-plaintext"
      let secret = JSONValue.object([
        "apiVersion": .string("v1"), "kind": .string("Secret"),
        "metadata": .object(["name": .string("at-rest")]),
        "data": .object(["probe": .string(Data(plain.utf8).base64EncodedString())]),
      ])
      _ = try await clients.withAnyAPI {
        try await $0.ensure(secret, in: "/api/v1/namespaces/\(namespace)/secrets")
      }
      let raw = try await retries.check {
        try await clients.withEtcd(of: member.name) {
          try await $0.value(of: "/registry/secrets/\(namespace)/at-rest")
        }
      }
      guard let raw else { throw CheckFailure("etcd does not have the secret that was written") }
      let text = String(decoding: raw, as: UTF8.self)
      let prefix = "k8s:enc:\(provider.rawValue):"
      guard text.hasPrefix(prefix), !text.contains(plain) else {
        throw CheckFailure(
          "etcd holds it \(text.hasPrefix("k8s:enc:") ? "with another provider" : "in plain text")"
        )
      }
      return "etcd holds \(prefix)…"
    }
  }
}
