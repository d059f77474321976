// SPDX-License-Identifier: Apache-2.0

import Catalog
import Resources
import Spec
import Values

/// The kubelet's access to an EKS cluster: a kubeconfig without a key, and a credential plugin that
/// gets tokens for the instance's role.
enum EKSAccess {
  static let cloudConfiguration = "/etc/kubernetes/cloud.conf"
  static let imageCredentials = "/etc/kubernetes/image-credentials.yaml"
  static let imageCredentialBinaries = "/usr/local/libexec/kubewright-credentials"
  static let imageCredentialBinary = "ecr-credential-provider"

  /// Whether the kubelet needs a credential provider to pull images from ECR.
  static func needsImageCredentials(_ context: HostContext) -> Bool {
    context.eks != nil && !Catalog.standard.has(.kubeletECRCredentials, at: context.minor)
  }

  /// Returns the binaries that get credentials for the kubelet.
  /// - Throws: `Failure` (`artifact`) if one is missing.
  static func binaries(_ context: HostContext) throws -> [Resource] {
    guard let eks = context.eks else { return [] }
    let role = eks.hybrid == nil ? "the instance's role" : "the host's role"
    var installed: [Resource] = []
    if let name = eks.authenticator.delivered {
      installed.append(
        try context.binary(name, reason: "Gets the kubelet's tokens for \(role).")
      )
    }
    if eks.hybrid?.usesSystemsManager == false {
      installed.append(
        try context.binary(
          HybridNode.signingHelper,
          reason: "Gets AWS credentials for this host's certificate."
        )
      )
    }
    if needsImageCredentials(context) {
      installed.append(
        try context.binary(
          imageCredentialBinary,
          in: imageCredentialBinaries,
          reason: "Gets the kubelet's ECR passwords for \(role)."
        )
      )
    }
    return installed
  }

  /// Returns the files that the kubelet reads.
  static func files(_ context: HostContext) throws -> [Resource] {
    guard let eks = context.eks else { return [] }
    var files: [Resource] = [
      .file(
        File(
          path: Layout.kubeletKubeconfig,
          text: EKSKubeconfig.ofKubelet(eks, at: context.minor).yaml,
          mode: 0o600,
          reason: "The kubelet's access to the API: no key, but a program that gets tokens."
        )
      )
    ]
    if needsImageCredentials(context) {
      files.append(
        .file(
          File(
            path: imageCredentials,
            text: imageCredentialConfiguration(eks, at: context.minor).yaml,
            mode: 0o600,
            reason: "The images that the kubelet pulls with ECR passwords."
          )
        )
      )
    }
    if let url = eks.ec2Endpoint, eks.cloudProvider(at: context.minor) == .inTree {
      files.append(
        .file(
          File(
            path: cloudConfiguration,
            text: """
              # Written by kubewright.
              [ServiceOverride "ec2"]
                  Service = ec2
                  Region = \(eks.region)
                  URL = "\(url)"
                  SigningRegion = \(eks.region)

              """,
            reason: "The EC2 endpoint of the kubelet's cloud provider."
          )
        )
      )
    }
    return files
  }

  /// Source: awslabs/amazon-eks-ami, nodeadm/internal/kubelet/image-credential-provider.go.
  private static func imageCredentialConfiguration(
    _ eks: EKSMembership,
    at minor: Minor
  ) -> JSONValue {
    let api = Catalog.standard.fact(.credentialProviderConfigAPIVersion, at: minor)
    var suffixes: [String] = []
    for partition in AWSPartition.all where !suffixes.contains(partition.suffix) {
      suffixes.append(partition.suffix)
    }
    let images =
      suffixes.map { "*.dkr.ecr.*.\($0)" } + [
        "*.dkr.ecr-fips.*.amazonaws.com", "*.dkr-ecr.*.on.aws", "*.dkr-ecr-fips.*.on.aws",
        "*.dkr-ecr.*.on.amazonwebservices.com.cn", "public.ecr.aws",
      ]
    var provider: [JSONValue.Entry] = [
      ("name", .string(imageCredentialBinary)), ("matchImages", .strings(images)),
      ("defaultCacheDuration", "12h0m0s"),
      (
        "apiVersion",
        .string(api.replacing("kubelet.config", with: "credentialprovider.kubelet"))
      ),
    ]
    if let hybrid = eks.hybrid {
      provider.append(("env", EKSKubeconfig.variables(hybrid.environment)))
    }
    return [
      "apiVersion": .string(api), "kind": "CredentialProviderConfig",
      "providers": [.ordered(provider)],
    ]
  }
}

extension EKSSpec.Authenticator {
  /// The name of the binary, if Kubewright installs it.
  package var delivered: String? {
    switch self {
    case .iam: "aws-iam-authenticator"
    case .kubewright: "kubewright"
    case .awsCLI, .program: nil
    }
  }

  /// Returns the command that gets a token for the cluster.
  package func command(cluster: String) -> (command: String, arguments: [String]) {
    switch self {
    case .iam: ("\(Layout.binaries)/aws-iam-authenticator", ["token", "-i", cluster])
    case .kubewright:
      ("\(Layout.binaries)/kubewright", ["eks", "token", "--cluster-name", cluster])
    case .awsCLI: ("aws", ["eks", "get-token", "--cluster-name", cluster])
    case .program(let path): (path, [cluster])
    }
  }
}
