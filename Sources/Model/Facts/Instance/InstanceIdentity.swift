// SPDX-License-Identifier: Apache-2.0

package import Values

/// The identity of an EC2 instance, from its metadata.
package struct InstanceIdentity: Sendable, Equatable, Codable {
  /// The name by which an EKS cluster knows an instance, which the role's mapping decides.
  package enum Naming: String, Sendable, Codable {
    /// An access entry of the type EC2_LINUX, or `{{EC2PrivateDNSName}}` in aws-auth.
    case privateDNSName
    /// An access entry of the type EC2, or `{{SessionName}}` in aws-auth.
    ///
    /// Source: awslabs/amazon-eks-ami, nodeadm/doc/examples.md.
    case instanceID
  }

  /// `i-0123456789abcdef0`; `mi-…` for a machine outside EC2 that AWS Systems Manager manages.
  package var id: String
  /// `m5.large`.
  package var type: String
  /// `us-west-2a`.
  package var zone: String
  package var region: String
  /// The first address of its first interface, of the IP family of the cluster's nodes.
  package var address: IPAddress
  /// The first IPv6 address of its first interface; nil if it has none.
  package var ipv6Address: IPAddress?
  /// Its private DNS name; the first, where the DHCP options give several domains.
  package var hostname: String
  /// The IPv4 networks of the VPC that the first interface is in.
  package var vpcNetworks: [CIDR]
  /// The instance's tags; nil if EC2 did not provide them.
  package var tags: [String: String]?
  /// Whether instance metadata exposes tags; EC2 then rejects tag keys with a slash, such as the
  /// cluster tag.
  package var showsTags: Bool?
  /// The IAM instance profile; nil if it was not requested.
  package var profile: InstanceProfile?
  /// Whether instance metadata refuses requests without a token; nil if it was not asked.
  package var requiresTokens: Bool?
  /// How its node is named; nil if that is not known yet, which means by the private DNS name.
  package var naming: Naming?

  package init(
    id: String,
    type: String,
    zone: String,
    region: String,
    address: IPAddress,
    ipv6Address: IPAddress? = nil,
    hostname: String,
    vpcNetworks: [CIDR] = [],
    tags: [String: String]? = nil,
    showsTags: Bool? = nil,
    profile: InstanceProfile? = nil
  ) {
    self.id = id
    self.type = type
    self.zone = zone
    self.region = region
    self.address = address
    self.ipv6Address = ipv6Address
    self.hostname = hostname
    self.vpcNetworks = vpcNetworks
    self.tags = tags
    self.showsTags = showsTags
    self.profile = profile
  }

  /// A DNS name (RFC 1123, 2.1).
  package static func isHostname(_ text: String) -> Bool {
    text.utf8.count <= 253
      && text.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { label in
        (1...63).contains(label.utf8.count) && label.first != "-" && label.last != "-"
          && label.utf8.allSatisfy {
            (97...122).contains($0 | 0x20) || (48...57).contains($0) || $0 == 45
          }
      }
  }

  /// Whether this is an EC2 default private DNS name, rather than a name in a VPC's custom domain.
  package static func isPrivateDNSName(_ text: String) -> Bool {
    text.hasSuffix(".compute.internal") || text.hasSuffix(".ec2.internal")
  }

  /// The name of the node, in lower case as kubelets write it.
  package var nodeName: String { naming == .instanceID ? id : hostname.lowercased() }

  /// Sets `naming` from the name of the instance's node.
  package mutating func takeNaming(from node: String) {
    naming = InstanceID.matches(node) ? .instanceID : .privateDNSName
  }

  /// aws:///us-west-2a/i-0abc, as the external cloud provider names nodes.
  package var providerID: String { "aws:///\(zone)/\(id)" }
}

extension HostFacts {
  /// The name that EKS gives the host's node; nil if the node has the host's name.
  package var nodeName: String? { managedInstance?.id ?? instance?.nodeName }
}
