// SPDX-License-Identifier: Apache-2.0

import Facts
import PKI
package import Resources
import Spec
import Values

/// A machine outside AWS that joins an EKS cluster.
///
/// Its certificate is its identity in AWS: IAM Roles Anywhere returns credentials for it, in a
/// session named after the node. Without a certificate, the AWS Systems Manager agent keeps
/// credentials on the host, and the node is named after its registration ID.
///
/// Source: aws/eks-hybrid, internal/kubelet, internal/iamrolesanywhere and internal/ssm.
package enum HybridNode {
  static let signingHelper = "aws_signing_helper"
  static let configuration = "\(Layout.kubernetes)/aws-config"
  static let certificate = "\(Layout.pki)/roles-anywhere"
  fileprivate static let profile = "hybrid"

  /// Whether a file decides which AWS credentials the host gets.
  package static func isCredential(_ file: ResourceID) -> Bool {
    // On switches, the files are on flash.
    ["\(certificate).crt", "\(certificate).key", configuration].contains {
      file.name.hasSuffix($0)
    }
  }

  /// Returns the host's certificate and key, and the AWS configuration that uses them; none for a
  /// host that is registered in AWS Systems Manager.
  ///
  /// AWS clients read the files whenever they need credentials, so no unit restarts for them.
  /// - Throws: `Failure` (`state`) if the host has no certificate.
  static func files(_ context: HostContext) throws -> [Resource] {
    guard let eks = context.eks, let hybrid = eks.hybrid,
      let trustAnchor = hybrid.trustAnchorARN, let profileARN = hybrid.profileARN
    else { return [] }
    guard let own = context.certificate, let key = own.key else {
      throw Failure(
        .state,
        host: context.host.name,
        "has no certificate for IAM Roles Anywhere",
        remedy: "save it in the directory spec.controlPlane.eks.hybrid.certificates"
      )
    }
    let command = [
      "\(Layout.binaries)/\(signingHelper)", "credential-process",
      "--certificate", "\(certificate).crt", "--private-key", "\(certificate).key",
      "--trust-anchor-arn", trustAnchor, "--profile-arn", profileARN,
      "--role-arn", hybrid.roleARN, "--role-session-name", context.host.name,
    ]
    return HostContext.files(
      (own.certificate, key),
      at: certificate,
      reason: "The certificate for which AWS gives this host credentials."
    ) + [
      .file(
        File(
          path: configuration,
          text: """
            # Written by kubewright.
            [profile \(profile)]
            region = \(eks.region)
            credential_process = \(command.joined(separator: " "))

            """,
          reason: "How programs on this host get AWS credentials."
        )
      )
    ]
  }
}

extension HybridSpec {
  /// The labels by which EKS's DaemonSets recognize hybrid nodes: aws-node does not run on them.
  package var nodeLabels: [String: String] {
    [
      "eks.amazonaws.com/compute-type": "hybrid",
      "eks.amazonaws.com/hybrid-credential-provider": usesSystemsManager ? "ssm" : "iam-ra",
    ]
  }

  /// The environment in which AWS clients on the hosts find the AWS credentials.
  var environment: [String: String] {
    usesSystemsManager
      ? ["AWS_SHARED_CREDENTIALS_FILE": "/root/.aws/credentials"]
      : ["AWS_CONFIG_FILE": HybridNode.configuration, "AWS_PROFILE": HybridNode.profile]
  }
}

extension HostContext {
  /// - Throws: `Failure` (`preflight`) if the cluster's service network or the host's registration
  ///   is unknown.
  func hybridNode(_ eks: EKSMembership) throws -> EKSNode {
    let dns = eks.serviceNetwork.flatMap { ClusterDNS(serviceNetwork: $0, source: "the cluster") }
    guard let dns else {
      throw Failure(
        .preflight,
        host: host.name,
        "the cluster's service network is unknown",
        why: "pods use its tenth address as their DNS server",
        remedy: "set spec.controlPlane.eks.serviceCIDR"
      )
    }
    let usesSystemsManager = eks.hybrid?.usesSystemsManager == true
    guard let name = usesSystemsManager ? facts.managedInstance?.id : host.name else {
      throw Failure(
        .preflight,
        host: host.name,
        "its registration in AWS Systems Manager is unknown",
        why: "the node is named after its registration ID",
        remedy: "run `kubewright plan`, which asks the host"
      )
    }
    let kept = ReservedResources(cpus: facts.cpus, memoryGiB: facts.memoryMiB / 1024)
    return EKSNode(
      address: host.nodeIP.description,
      name: name,
      providerID: "eks-hybrid:///\(eks.region)/\(eks.cluster)/\(name)",
      maxPods: eks.maxPods ?? 110,
      clusterDNS: dns.address.description,
      reserved: kept.document
    )
  }
}
