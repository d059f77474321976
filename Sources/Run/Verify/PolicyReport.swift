// SPDX-License-Identifier: Apache-2.0

/// The answers that two clients get from the test servers, which a NetworkPolicy protects.
struct PolicyReport: Sendable {
  /// The effect of the policy on the server of a node.
  enum Effect {
    /// Both clients get answers, as without a policy.
    case ignored
    /// Only the client that the policy admits gets answers.
    case enforced
    /// The client that the policy admits gets no answer.
    case blocked
  }

  /// The nodes of the servers, sorted by name.
  private let nodes: [String]
  /// The nodes whose servers answer the client that the policy admits.
  private let admitted: Set<String>
  /// The nodes whose servers answer the other client.
  private let other: Set<String>

  /// The last error of the client that the policy admits.
  let error: String?

  /// Reads the clients' logs: `NODE open` or `NODE closed ERROR` for each change.
  init(nodes: some Sequence<String>, admitted: String, other: String) {
    self.nodes = nodes.sorted()
    self.admitted = Self.answering(admitted)
    self.other = Self.answering(other)
    let lines: [Substring] = admitted.split(separator: "\n")
    let changes: [[Substring]] = lines.map { $0.split(separator: " ", maxSplits: 2) }
    let closed: [Substring]? = changes.last { $0.count == 3 && $0[1] == "closed" }
    error = closed.map { Check.brief($0[2]) }
  }

  private static func answering(_ log: String) -> Set<String> {
    var nodes: Set<String> = []
    for line in log.split(separator: "\n") {
      let words = line.split(separator: " ").map(String.init)
      guard words.count >= 2 else { continue }
      if words[1] == "open" { nodes.insert(words[0]) } else { nodes.remove(words[0]) }
    }
    return nodes
  }

  private func effect(on node: String) -> Effect {
    guard admitted.contains(node) else { return .blocked }
    return other.contains(node) ? .ignored : .enforced
  }

  /// Whether the policy has this effect on the servers of all nodes.
  func isEverywhere(_ effect: Effect) -> Bool { nodes.allSatisfy { self.effect(on: $0) == effect } }

  /// Judges the effect of the policy.
  /// - Parameters:
  ///   - source: the clients' node.
  ///   - userPolicies: the number of NetworkPolicy objects of users.
  ///   - engineCommand: shows the state of the engine that must enforce them, if the spec has one.
  ///   - isForeign: whether the user has installed the pod network, which no `up` can change.
  /// - Returns: a check for each node, or a single one if the cluster has no engine.
  func checks(
    from source: String,
    userPolicies: Int,
    engineCommand: String? = nil,
    isForeign: Bool = false
  ) -> [Check] {
    if engineCommand == nil, isEverywhere(.ignored) {
      let objects = "\(userPolicies) NetworkPolicy object\(userPolicies == 1 ? "" : "s")"
      let idle: String =
        "the cluster has \(objects), but its pod network does not enforce NetworkPolicy"
      let detail: String =
        userPolicies == 0
        ? "the pod network does not enforce it, and the cluster does not use it"
        : isForeign
          ? "warning: \(idle)"
          : "\(idle): with bridge or flannel, set network.policy to kube-router (docs/pod-networks.md)"
      let passed: Bool = userPolicies == 0 || isForeign
      var check = Check(area: "policy", subject: "NetworkPolicy", passed: passed, detail: detail)
      check.isUnsafe = !passed
      return [check]
    }
    let remedy = engineCommand.map { "; run `kubewright up`, and see `\($0)`" } ?? ""
    return nodes.map { node in
      let effect = effect(on: node)
      let detail =
        switch effect {
        case .enforced: "only the pod that the NetworkPolicy admits gets an answer"
        case .blocked: "the pod that the NetworkPolicy admits gets no answer"
        case .ignored: "the pod network does not enforce NetworkPolicy on \(node)"
        }
      return Check(
        area: "policy",
        subject: "pods on \(source) to pod on \(node)",
        passed: effect == .enforced,
        detail: effect == .enforced ? detail : detail + remedy
      )
    }
  }
}
