// SPDX-License-Identifier: Apache-2.0

package import Values

/// The instructions that give an IAM identity access to an EKS cluster, ready to copy.
package struct AccessMapping: Sendable, Equatable {
  /// The purpose of the identity.
  package enum Part: Sendable {
    case node
    /// A machine outside AWS.
    case hybridNode
    case administrator

    /// The type of a node's access entry; nil for the standard type, which human users have.
    var entryType: String? {
      switch self {
      case .node: "EC2_LINUX"
      case .hybridNode: "HYBRID_LINUX"
      case .administrator: nil
      }
    }

    /// A node's name in aws-auth.
    var nodeName: String { self == .hybridNode ? "{{SessionName}}" : "{{EC2PrivateDNSName}}" }
  }

  package var cluster: String
  /// Nil for the AWS CLI's default.
  package var region: String?
  package var part: Part

  package init(cluster: String, region: String?, part: Part) {
    self.cluster = cluster
    self.region = region
    self.part = part
  }

  static let nodePrefix = "system:node:"

  /// Returns the two ways to map `caller`: aws-auth and an access entry.
  package func text(for caller: CallerARN) -> String {
    switch caller.principal {
    case .assumedRole(let role, _):
      let arn = caller.roleARN ?? caller.description
      return """
        map the role in one of two ways. Add it to mapRoles in the ConfigMap aws-auth in kube-system:
        - rolearn: \(arn)
        \(mapped(as: part == .administrator ? "\(role):{{SessionName}}" : Self.nodePrefix + part.nodeName))
        \(entry(arn))
        If the role has a path, leave it out in aws-auth, but use the full ARN in the access entry\
         (aws iam get-role --role-name \(Shell.quote(role)) --query Role.Arn).
        """
    case .user(let path):
      let name = path.split(separator: "/").last.map(String.init) ?? path
      return """
        map the user in one of two ways. Add it to mapUsers in the ConfigMap aws-auth in kube-system:
        - userarn: \(caller)
        \(mapped(as: name))
        \(entry(caller.description))
        """
    case .other:
      return "use the credentials of an IAM role or user"
    }
  }

  private func mapped(as name: String) -> String {
    let groups =
      part == .administrator ? ["system:masters"] : ["system:bootstrappers", "system:nodes"]
    return "  username: \(name)\n  groups:" + groups.map { "\n  - \($0)" }.joined()
  }

  private func entry(_ arn: String) -> String {
    let type = part.entryType.map { ["--type", $0] } ?? []
    let commands =
      [command("create-access-entry", arn, type)]
      + (part == .administrator
        ? [policyCommand(arn, partition: arn.split(separator: ":")[1])] : [])
    return "or create an access entry, if the cluster's authentication mode includes API:\n"
      + commands.joined(separator: "\n")
  }

  /// Returns the command that gives an access entry administrator permissions.
  package func policyCommand(_ arn: String, partition: some StringProtocol) -> String {
    command(
      "associate-access-policy",
      arn,
      [
        "--access-scope", "type=cluster", "--policy-arn",
        "arn:\(partition):eks::aws:cluster-access-policy/AmazonEKSClusterAdminPolicy",
      ]
    )
  }

  private func command(_ action: String, _ arn: String, _ more: [String]) -> String {
    Shell.command(
      ["aws", "eks", action, "--cluster-name", cluster, "--principal-arn", arn] + more
        + (region.map { ["--region", $0] } ?? [])
    )
  }
}
