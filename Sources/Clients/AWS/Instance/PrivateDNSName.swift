// SPDX-License-Identifier: Apache-2.0

/// The name by which EKS knows an instance.
package enum PrivateDNSName {
  /// Whether a host name is in the region's default domain, and so is the EC2 private DNS name.
  ///
  /// The name in the instance metadata has the domain of the VPC's DHCP options. That may be any
  /// domain, even another region's.
  package static func isDefault(_ hostname: String, in region: String) -> Bool {
    let domain = region == "us-east-1" ? "ec2.internal" : "\(region).compute.internal"
    return hostname.lowercased().drop { $0 != "." } == ".\(domain)"
  }
}
