// SPDX-License-Identifier: Apache-2.0

import Values

/// Checks how the cluster maps the host's AWS identity.
struct MappingDiagnosis: LinkDiagnosis {
  let input: DiagnosisInput

  /// How the cluster maps the host's role.
  private var part: AccessMapping.Part { isHybrid ? .hybridNode : .node }

  private static let namePrefix = AccessMapping.nodePrefix

  /// Explains how to map an identity that the cluster does not know.
  func unmapped(_ caller: CallerARN) -> Failure {
    let answer = evidence.node?.message ?? ""
    let why = "HTTP 401: \(answer.isEmpty ? "Unauthorized" : answer)"
    switch caller.principal {
    case .assumedRole(_, let session):
      // For {{EC2PrivateDNSName}}, aws-auth looks up the session name as an instance ID in EC2.
      let note =
        isHybrid || session.hasPrefix("i-")
        ? ""
        : "\nThe session name \(session) is not an instance ID, so EC2 cannot return a node"
          + " name for it: use the username \(Self.namePrefix){{SessionName}}."
      return finding(
        "the cluster does not know the host's role: \(caller.roleARN ?? caller.description)",
        why: "\(why)\nAWS identifies the host as \(caller)",
        remedy: AccessMapping(cluster: probe.cluster, region: expected.region, part: part)
          .text(for: caller) + note
      )
    case .user, .other:
      return finding(
        "the host's credentials do not belong to a role, which nodes need: \(caller)",
        why: why,
        remedy:
          "attach an instance profile with the node role, and remove other keys from the environment"
          + " and ~/.aws/credentials"
      )
    }
  }

  /// The latest name that the kubelet tried to register, from its log.
  private var registering: String? {
    for line in evidence.kubelet.log.reversed() where line.contains("register node") {
      if let name = Self.quoted(after: "node=\"", in: line)
        ?? Self.quoted(after: "Unable to register node \"", in: line)
      {
        return name
      }
      if let range = line.ranges(of: "Attempting to register node ").first {
        return String(line[range.upperBound...].prefix { $0 != " " })
      }
    }
    return nil
  }

  private static func quoted(after words: String, in line: String) -> String? {
    guard let range = line.ranges(of: words).first else { return nil }
    let name = String(line[range.upperBound...].prefix { $0 != "\"" && $0 != "\\" })
    return name.isEmpty ? nil : name
  }

  /// Explains why a host with a valid token may not use its node.
  var failure: Failure? {
    guard let node = evidence.node, node.exitCode == 0, node.status != 401, node.status < 500 else {
      return nil
    }
    let kubelet = registering ?? probe.nodeName
    let why = node.status == 200 ? nil : "HTTP \(node.status): \(node.message)"
    guard let user = evidence.user else {
      return node.status == 403 ? forbidden(why) : nil
    }
    guard let known = evidence.knownNode else {
      return finding(
        "the cluster identifies the host as \(user), which is not a node",
        why: why,
        remedy:
          "map it with the username \(Self.namePrefix)\(part.nodeName) and the groups"
          + " system:bootstrappers and system:nodes; an access entry needs --type"
          + " \(part.entryType ?? "")"
      )
    }
    if known != kubelet {
      let detail = [why ?? "", restriction ?? ""].filter { !$0.isEmpty }.joined(separator: "\n")
      return finding(
        "the node's name does not match its identity: the cluster knows the host as \(known), and the"
          + " kubelet registers \(kubelet)",
        why: detail,
        remedy: known.isEmpty
          ? "the instance has no private DNS name: check the VPC's DHCP options and the username in"
            + " the mapping"
          : renaming(to: known)
      )
    }
    if known != probe.nodeName {
      return finding(
        "the kubelet registers \(known), and the spec calls the node \(probe.nodeName)",
        why: why,
        remedy: renaming(to: known)
      )
    }
    return node.status == 403 ? forbidden(why) : nil
  }

  private func renaming(to name: String) -> String {
    guard probe.credentialService != nil else {
      if InstanceID.matches(name) != InstanceID.matches(probe.nodeName) {
        return remapping(to: name)
      }
      return "run `kubewright up` with AWS credentials that allow ec2:DescribeInstances, which"
        + " returns the name \(name); with user data, the instance's role needs this permission"
    }
    return probe.usesSystemsManager
      ? "restart amazon-ssm-agent on the host, and run `kubewright up` again: the node is named after"
        + " the host's registration in AWS Systems Manager, which has changed"
      : "name the host \(name) in the spec, which sets the kubelet's --hostname-override"
  }

  /// The remedy if the role's mapping names nodes in one way, and the kubelet in the other.
  private func remapping(to name: String) -> String {
    let (type, template): (String, String) =
      InstanceID.matches(name) ? ("EC2_LINUX", "{{EC2PrivateDNSName}}") : ("EC2", "{{SessionName}}")
    return "to keep the node's name, map its role with an access entry of the type \(type), or"
      + " with the username \(Self.namePrefix)\(template) in aws-auth; to join as \(name), run"
      + " `kubewright up`, but if the node has joined before, first"
      + " `kubewright reset --host \(expected.host)`, which ends its pods"
      + (InstanceID.matches(name) ? "; that name needs the external cloud provider" : "")
  }

  private func forbidden(_ why: String?) -> Failure {
    finding(
      "the cluster knows the host, but does not allow it to read its node",
      why: why,
      remedy:
        "map it with the groups system:bootstrappers and system:nodes; an access entry needs"
        + " --type \(part.entryType ?? "")"
    )
  }

  /// The error of the admission plugin NodeRestriction in the kubelet's log, in old and new
  /// versions.
  private var restriction: String? {
    evidence.kubelet.log.last {
      $0.contains("cannot modify node") || $0.contains("is not allowed to modify node")
        || $0.contains("unknown node for user")
    }
  }
}
