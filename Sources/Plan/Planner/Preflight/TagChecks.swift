// SPDX-License-Identifier: Apache-2.0

package import Components
package import Facts
package import Spec
package import Values

/// Checks the tags of EC2 instances.
package enum TagChecks {
  /// Errors and warnings about the tags of EC2 instances.
  package struct TagReport: Sendable, Equatable {
    /// Errors that keep a node from joining.
    package var faults: [Failure] = []
    /// Other problems: EKS admits nodes by their role, not by their tags.
    package var warnings: [Failure] = []
  }

  /// Checks that each instance has the tag of its cluster, `kubernetes.io/cluster/NAME`.
  ///
  /// - Parameters:
  ///   - cluster: the spec.
  ///   - facts: the facts by host, with the tags from EC2.
  ///   - membership: the cluster that the hosts are to join.
  ///   - unchecked: why EC2 did not provide the tags of some instances; nil if it was not asked.
  /// - Returns: faults and warnings, in the order of the spec.
  package static func tags(
    cluster: ClusterSpec,
    facts: [String: HostFacts],
    membership: EKSMembership,
    unchecked: String?
  ) -> TagReport {
    let examiner = TagCheck(
      membership: membership,
      isInTree: membership.cloudProvider(at: cluster.kubernetes.version.minor) == .inTree,
      showingTags: Set(
        facts.values.compactMap(\.instance).filter { $0.showsTags == true }.map(\.id)
      )
    )
    var report = TagReport()
    var missing: [(host: String, id: String)] = []
    var unknown: [(host: String, id: String)] = []
    for host in cluster.hosts {
      guard let instance = facts[host.name]?.instance else { continue }
      guard let tags = instance.tags ?? (instance.showsTags == true ? [:] : nil) else {
        unknown.append((host.name, instance.id))
        continue
      }
      if let fault = examiner.fault(of: host.name, instance.id, tags) {
        report.faults.append(fault)
      } else if ClusterTag.named(in: tags).isEmpty {
        missing.append((host.name, instance.id))
      } else if let warning = examiner.warning(of: host.name, instance.id, tags) {
        report.warnings.append(warning)
      }
    }
    if !missing.isEmpty { report.warnings.append(examiner.missing(missing)) }
    if let unchecked, !unknown.isEmpty {
      report.warnings.append(examiner.unknown(unknown, why: unchecked))
    }
    return report
  }
}

/// Checks tags for one cluster.
private struct TagCheck {
  let membership: EKSMembership
  /// Whether kubelets use the in-tree cloud provider.
  let isInTree: Bool
  /// The IDs of the instances whose metadata shows tags.
  let showingTags: Set<String>

  private var cluster: String { membership.cluster }
  private var key: String { ClusterTag.key(of: cluster) }

  /// Returns an error if the instance is tagged for several clusters.
  ///
  /// The in-tree cloud provider then fails, whatever the values of the tags are.
  func fault(of host: String, _ id: String, _ tags: [String: String]) -> Failure? {
    let named = ClusterTag.named(in: tags)
    guard isInTree, named.count > 1 else { return nil }
    return Failure(
      .preflight,
      host: host,
      "its instance is tagged for \(named.count) clusters, so the in-tree cloud provider of its kubelet"
        + " does not start",
      why: named.map { "\(ClusterTag.key(of: $0)) = \(tags[ClusterTag.key(of: $0)] ?? "")" }
        .joined(separator: "\n"),
      remedy: "remove the tags of other clusters:\n"
        + named.filter { $0 != cluster }.map { delete($0, from: id) }.joined(separator: "\n")
    )
  }

  func warning(of host: String, _ id: String, _ tags: [String: String]) -> Failure? {
    if ClusterTag.clusters(in: tags).contains(cluster) { return nil }
    if let value = tags[key] {
      return Failure(
        .preflight,
        host: host,
        "its instance's tag \(key) must be `owned` or `shared`",
        why: "its value is '\(value)'",
        remedy: create([id])
      )
    }
    let others = ClusterTag.named(in: tags)
    return Failure(
      .preflight,
      host: host,
      "its instance is tagged for a cluster other than \(cluster): "
        + others.joined(separator: ", "),
      why: reason,
      remedy: "check that it is the right instance; if so:\n"
        + ([create([id])] + others.map { delete($0, from: id) }).joined(separator: "\n")
    )
  }

  func missing(_ instances: [(host: String, id: String)]) -> Failure {
    Failure(
      .preflight,
      "the tag \(key) is missing on: \(instances.map(\.host).joined(separator: ", "))",
      why: reason,
      remedy: create(instances.map(\.id))
    )
  }

  func unknown(_ instances: [(host: String, id: String)], why: String) -> Failure {
    Failure(
      .preflight,
      "the tag \(key) could not be checked: \(instances.map(\.host).joined(separator: ", "))",
      why: why,
      remedy: "somebody with permission can check it:\n"
        + Shell.command([
          "aws", "ec2", "describe-tags", "--filters", "Name=key,Values=\(key)",
          "Name=resource-id,Values=\(instances.map(\.id).joined(separator: ","))",
          "--region", membership.region,
        ])
    )
  }

  private var reason: String {
    isInTree
      ? "the in-tree cloud provider, load balancers and security groups use it; the node joins without it"
      : "load balancers and security groups use it; the node joins without it"
  }

  /// Returns the commands that add the cluster tag.
  ///
  /// They first disable tags in the instance metadata, because EC2 otherwise rejects keys with a
  /// slash.
  private func create(_ ids: [String]) -> String {
    let hide = ids.filter(showingTags.contains).map {
      ["aws", "ec2", "modify-instance-metadata-options", "--instance-id", $0]
        + ["--instance-metadata-tags", "disabled"]
    }
    let add =
      ["aws", "ec2", "create-tags", "--resources"] + ids + ["--tags", "Key=\(key),Value=owned"]
    return (hide + [add]).map { Shell.command($0 + ["--region", membership.region]) }
      .joined(separator: "\n")
  }

  private func delete(_ other: String, from id: String) -> String {
    Shell.command(
      ["aws", "ec2", "delete-tags", "--resources", id]
        + ["--tags", "Key=\(ClusterTag.key(of: other))", "--region", membership.region]
    )
  }
}
