// SPDX-License-Identifier: Apache-2.0

/// An AWS partition: a group of regions with its own accounts, ARNs and host names.
package struct AWSPartition: Sendable, Hashable {
  /// The second field of its ARNs: `aws-cn`.
  package let name: String
  /// The suffix of its host names: `amazonaws.com.cn`.
  package let suffix: String
  /// The suffix of its host names that have IPv4 and IPv6 addresses.
  package let dualStackSuffix: String
  /// The prefix of its region names; empty for the standard partition, which has all other regions.
  let regionPrefix: String

  /// Returns the partition of a region.
  package static func of(region: some StringProtocol) -> Self {
    others.first { region.hasPrefix($0.regionPrefix) } ?? .standard
  }

  package static let standard = Self(
    name: "aws",
    suffix: "amazonaws.com",
    dualStackSuffix: "api.aws",
    regionPrefix: ""
  )

  /// All partitions, the standard one first.
  ///
  /// Source: botocore 1.43.11, data/partitions.json.
  package static let all = [.standard] + others

  private static let others = [
    Self(
      name: "aws-cn",
      suffix: "amazonaws.com.cn",
      dualStackSuffix: "api.amazonwebservices.com.cn",
      regionPrefix: "cn-"
    ),
    Self(
      name: "aws-us-gov",
      suffix: "amazonaws.com",
      dualStackSuffix: "api.aws",
      regionPrefix: "us-gov-"
    ),
    Self(
      name: "aws-iso",
      suffix: "c2s.ic.gov",
      dualStackSuffix: "api.aws.ic.gov",
      regionPrefix: "us-iso-"
    ),
    Self(
      name: "aws-iso-b",
      suffix: "sc2s.sgov.gov",
      dualStackSuffix: "api.aws.scloud",
      regionPrefix: "us-isob-"
    ),
    Self(
      name: "aws-iso-e",
      suffix: "cloud.adc-e.uk",
      dualStackSuffix: "api.cloud-aws.adc-e.uk",
      regionPrefix: "eu-isoe-"
    ),
    Self(
      name: "aws-iso-f",
      suffix: "csp.hci.ic.gov",
      dualStackSuffix: "api.aws.hci.ic.gov",
      regionPrefix: "us-isof-"
    ),
    Self(
      name: "aws-eusc",
      suffix: "amazonaws.eu",
      dualStackSuffix: "api.amazonwebservices.eu",
      regionPrefix: "eusc-"
    ),
  ]
}
