// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// The keys under `spec.controlPlane.eks`.
enum EKSModel {
  static let fields: [Field<EKSSpec>] = [
    .optional(
      "cluster",
      \.cluster,
      .eksClusterName,
      absent: "the instance's tag `kubernetes.io/cluster/NAME`",
      change: .limited("Another EKS cluster; run `kubewright reset` first.")
    ) { "The cluster's name." },
    .optional(
      "region",
      \.region,
      .awsRegion,
      absent: "AWS_REGION, the profile's, the instance's",
      change: .limited("Another EKS cluster; run `kubewright reset` first.")
    ) {
      "The cluster's region."
    },
    .optional(
      "endpoint",
      \.endpoint,
      .apiURL,
      absent: "from EKS",
      change: .limited("Another EKS cluster; run `kubewright reset` first.")
    ) {
      "The API server's URL. With `certificateAuthority`, Kubewright does not ask EKS."
    },
    .optional(
      "certificateAuthority",
      \.certificateAuthority,
      .certificateAuthority,
      absent: "from EKS",
      change: .limited("Another EKS cluster; run `kubewright reset` first.")
    ) {
      "The API server's certificate authorities: PEM, or base64 as EKS shows them. Update it when "
        + "EKS adds a successor."
    },
    .optional(
      "serviceCIDR",
      \.serviceCIDR,
      .network(example: "172.20.0.0/16"),
      absent: "from EKS, or derived from the host's network",
      change: .keptByPods
    ) {
      "The cluster's service network. The tenth address is the DNS server's. With an IPv6 network, "
        + "nodes have IPv6 addresses."
    },
    .defaulted("authenticator", \.authenticator, .authenticator, change: .applied) {
      "The command that gets tokens for kubelets."
    },
    .optional(
      "cloudProvider",
      \.cloudProvider,
      Choices.cloudProvider,
      absent: "in-tree up to Kubernetes 1.25, external from 1.26 on, as on EKS's own nodes",
      change: .applied
    ) { "The cloud provider, which reports a node's addresses and zone." },
    .optional(
      "maxPods",
      \.maxPods,
      .integer(1...1000, example: 110),
      absent: "as many as the instance type has addresses for; 110 on hybrid nodes",
      change: .applied
    ) { "The maximum number of pods on a node." },
    .defaulted("podAddresses", \.podAddresses, Choices.podAddresses, change: .applied) {
      "How the cluster's VPC CNI assigns addresses to pods."
    },
    .defaulted("instanceMetadata", \.instanceMetadata, Choices.metadataVersions, change: .applied) {
      "The allowed versions of the instance metadata service."
    },
    .group(
      "endpoints",
      "URLs of AWS services, if hosts cannot reach the region's own.",
      .optional(
        "eks",
        \.endpoints.eks,
        .url(example: "https://eks.example"),
        absent: "the region's",
        change: .nextRun
      ) { "EKS." },
      .optional(
        "ec2",
        \.endpoints.ec2,
        .url(example: "https://ec2.example"),
        absent: "the region's",
        change: .applied
      ) { "EC2." },
      .optional(
        "sts",
        \.endpoints.sts,
        .url(example: "https://sts.example"),
        absent: "the region's",
        change: .applied
      ) { "STS. Tokens name it too, unless it is a VPC endpoint; EKS accepts only STS names." }
    ),
    .optional(
      "hybrid",
      \.hybrid,
      .record(start: HybridSpec(), HybridModel.fields),
      absent: "the hosts are EC2 instances",
      change: .limited("A change of the nodes' names; run `kubewright reset --host` first.")
    ) {
      "For hosts outside AWS, which join as hybrid nodes: how they get AWS credentials, from "
        + "IAM Roles Anywhere or AWS Systems Manager."
    },
  ]
}

extension Codec where Value == EKSSpec.Authenticator {
  static var authenticator: Self {
    wordOrPair(
      "an authenticator",
      words: [
        (
          "aws-iam-authenticator", .iam,
          "The binary of that name, which Kubewright puts on the hosts."
        ),
        (
          "kubewright", .kubewright,
          "`kubewright eks token`. Hosts get the binary that `scripts/static` builds: from a "
            + "directory, or the one that you run."
        ),
        ("aws-cli", .awsCLI, "`aws eks get-token`, if the hosts have the AWS CLI."),
      ],
      pairs: [
        Pair(
          key: "program",
          doc: "An executable on the hosts. Its only argument is the cluster's name.",
          codec: .hostPath(example: "/usr/local/bin/eks-token"),
          make: { .program($0) },
          get: { if case .program(let path) = $0 { path } else { nil } }
        )
      ]
    )
  }
}

extension Codec where Value == String {
  /// Source: EKS API Reference, CreateCluster, `name`.
  static var eksClusterName: Self {
    word(
      "a cluster's name",
      example: "production",
      pattern: "^[0-9A-Za-z][A-Za-z0-9_-]{0,99}$",
      maximumLength: 100
    )
  }

  /// An API server's URL: it receives tokens, so it must use HTTPS.
  static var apiURL: Self {
    text(
      "the https URL of an API server",
      example: "https://0123.eks.amazonaws.com",
      pattern: "^https://[^\\s/@]+/?$",
      maximumLength: 512
    ) { (text) throws(ParseError) in
      if text.hasPrefix("http://") {
        throw ParseError("is not encrypted, and tokens are sent to it: give an https URL")
      }
      guard text.hasPrefix("https://") else { return nil }
      let authority =
        text.dropFirst(8).last == "/" ? text.dropFirst(8).dropLast() : text.dropFirst(8)
      let isPlain = authority.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F }
      guard !authority.isEmpty, !authority.contains("/"), !authority.contains("@"), isPlain,
        URL(string: "https://\(authority)")?.host() != nil
      else { return nil }
      return "https://\(authority)"
    }
  }

  static var awsRegion: Self {
    text(
      "a region",
      example: "eu-west-1",
      pattern: "^[a-z]{2,}(-[a-z0-9]+)+-[0-9]+$",
      maximumLength: 64
    ) { (text) throws(ParseError) in
      let parts = text.split(separator: "-", omittingEmptySubsequences: false)
      let isPlain = text.utf8.allSatisfy { $0.isDigit || (97...122).contains($0) || $0 == 45 }
      guard isPlain, parts.count >= 3, parts.allSatisfy({ !$0.isEmpty }),
        parts[0].utf8.allSatisfy({ !$0.isDigit }), let last = parts.last
      else { return nil }
      if last.utf8.allSatisfy(\.isDigit) { return text }
      let digits = last.prefix { $0.isNumber }
      guard !digits.isEmpty, last.count == digits.count + 1 else { return nil }
      throw ParseError("is an availability zone", suggestion: String(text.dropLast()))
    }
  }

  /// A certificate in PEM, or base64-encoded as the EKS API returns it.
  static var certificateAuthority: Self {
    let begin = "-----BEGIN CERTIFICATE-----"
    return text(
      "a certificate in PEM, or base64-encoded PEM",
      example: "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCg==",
      pattern: "^(\(begin)|LS0t)",
      maximumLength: 65536
    ) { (text) throws(ParseError) in
      if text.contains("PRIVATE KEY") { throw ParseError("is a private key: give the certificate") }
      if text.hasPrefix(begin) { return text.hasSuffix("\n") ? text : text + "\n" }
      let packed = String(text.filter { !$0.isWhitespace })
      guard let bytes = Data(base64Encoded: packed),
        String(decoding: bytes, as: UTF8.self).hasPrefix(begin)
      else { return nil }
      return packed
    }
  }
}
