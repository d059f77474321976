// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Manifests
import Spec
import Values

/// Checks whether the pod network enforces NetworkPolicy.
///
/// Two clients connect to the test servers continuously, and a policy admits only one of the
/// clients. The policy applies only to the namespace of the test pods, and is deleted with it.
struct PolicyChecks: Sendable {
  let cluster: ClusterSpec
  let pods: TestPods
  /// The addresses of the test servers, by node.
  let servers: [String: String]
  /// The time in which the policy must take effect, if the cluster relies on policies.
  let timeout: Duration

  /// Enough for most pod networks, which need a second or two, and for the clients to notice.
  private static let leastTimeout = Duration.seconds(15)

  private static let group = "/apis/networking.k8s.io/v1"

  /// The command that shows the state of the spec's policy engine; nil if the spec names none.
  static func engineCommand(of network: NetworkSpec) -> String? {
    if network.policy == .kubeRouter { return "journalctl -u kube-router" }
    return switch network.cni {
    case .bridge, .vxlan, .flannel, .none: nil
    case .cilium: "kubectl logs -n kube-system -l k8s-app=cilium"
    case .calico: "kubectl logs -n calico-system -l k8s-app=calico-node"
    }
  }

  private var engineCommand: String? { Self.engineCommand(of: cluster.network) }

  /// Returns no checks if the cluster has no policies, and nothing that could enforce them.
  func run() async throws -> [Check] {
    var checks: [Check] = []
    let attempt = try await Check.run("policy", "NetworkPolicy") {
      let list = try await pods.clients.withAnyAPI {
        try await $0.listMetadata("\(Self.group)/networkpolicies") { $0 }
      }
      let count = Self.userPolicies(in: list)
      // bridge and flannel alone do not enforce policies, and EKS's network does not by default.
      if count > 0 || cluster.needsPodNetwork || engineCommand != nil {
        checks = try await tested(userPolicies: count)
      }
      return ""
    }
    return attempt.passed ? checks : [attempt]
  }

  /// Returns the number of policies in `list` that no verification has created.
  static func userPolicies(in list: [JSONValue]) -> Int {
    list.count { policy in
      !ObjectView(policy).namespace.hasPrefix(TestPods.namespacePrefix)
    }
  }

  /// Tries the servers of all nodes from one node, because each node enforces policies itself.
  private func tested(userPolicies: Int) async throws -> [Check] {
    guard let node = servers.keys.min() else { throw CheckFailure.noPods }
    let isRequired = userPolicies > 0 || engineCommand != nil
    // A network that need not enforce policies must not use up the retries of other checks.
    let retries: RetryWindow = isRequired ? pods.retries : RetryWindow(timeout: .zero)
    let timeout: Duration =
      isRequired ? min(max(timeout, Self.leastTimeout), Verifier.defaultTimeout) : Self.leastTimeout
    for role in ["admitted", "other"] {
      try await pods.create(
        TestPod(name: "policy-\(role)", node: node, script: script, role: role)
      )
    }
    for role in ["admitted", "other"] { _ = try await pods.running("policy-\(role)") }
    let before = try await report(awaiting: .ignored, pods.retries, atLeast: timeout)
    guard before.isEverywhere(.ignored) else {
      throw CheckFailure(
        "not tried: test pods on \(node) get no answer, even without a policy"
          + (before.error.map { ": \($0)" } ?? "")
      )
    }
    _ = try await pods.clients.withAnyAPI {
      try await $0.ensure(
        Self.policy,
        in: "\(Self.group)/namespaces/\(pods.namespace)/networkpolicies"
      )
    }
    if cluster.needsPodNetwork { try await TestNetworkPolicy(pods: pods).excludeServers() }
    let after: PolicyReport = try await report(awaiting: .enforced, retries, atLeast: timeout)
    if cluster.network.ignoresPolicies {
      try await pods.clients.withAnyAPI {
        try await OwnPolicyEngine(api: $0).record(works: after.isEverywhere(.enforced))
      }
    }
    return after.checks(
      from: node,
      userPolicies: userPolicies,
      engineCommand: engineCommand,
      isForeign: cluster.network.cni == .none && !cluster.isEKS
    )
  }

  /// Admits only the client with the role `admitted` to the test servers.
  private static let policy: JSONValue = [
    "apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy",
    "metadata": ["name": "admitted"],
    "spec": [
      "podSelector": ["matchLabels": .object([TestPod.label: "server"])],
      "policyTypes": ["Ingress"],
      "ingress": [
        ["from": [["podSelector": ["matchLabels": .object([TestPod.label: "admitted"])]]]]
      ],
    ],
  ]

  /// Connects to each server in a loop, and prints the result whenever it changes.
  ///
  /// A result counts once it has occurred twice in a row, because a packet may get lost.
  private var script: String {
    var script =
      ClientScript.functions + """
        watch() {
          while true; do
            if said=$(within 2 wget -q -O /dev/null "http://$2:8080/" 2>&1); then now=open; else now=closed; fi
            if [ $now = "$last" ] && [ $now != "$told" ]; then echo "$1 $now" $said; told=$now; fi
            last=$now
            bb sleep 0.3
          done
        }

        """
    for (name, address) in servers.sorted(by: { $0.key < $1.key }) {
      script += "watch \(Shell.quote(name)) \(IPAddress(address)?.host ?? address) &\n"
    }
    return script + "wait\n"
  }

  /// Returns the clients' report once the policy has the expected effect, or the timeout expires.
  private func report(
    awaiting effect: PolicyReport.Effect,
    _ retries: RetryWindow,
    atLeast timeout: Duration
  ) async throws -> PolicyReport {
    var report = PolicyReport(nodes: servers.keys, admitted: "", other: "")
    do {
      try await retries.check(atLeast: timeout) {
        report = PolicyReport(
          nodes: servers.keys,
          admitted: try await pods.log(of: "policy-admitted"),
          other: try await pods.log(of: "policy-other")
        )
        guard report.isEverywhere(effect) else { throw CheckFailure("", isTransient: true) }
      }
    } catch is CheckFailure {
      // The caller judges the last report.
    }
    return report
  }
}
