// SPDX-License-Identifier: Apache-2.0

/// A cloud whose network usually delivers packets only to the addresses that it has assigned.
package enum Cloud: String, Sendable, Codable, CaseIterable {
  case alibaba = "Alibaba Cloud"
  case aws = "AWS"
  case azure = "Azure"
  case digitalOcean = "DigitalOcean"
  case google = "Google Cloud"
  case hetzner = "Hetzner"
  case openStack = "OpenStack"
  case oracle = "Oracle Cloud"

  /// Detects the cloud from one firmware field, such as `sys_vendor Amazon EC2`.
  init?(firmware field: String) {
    // EC2's older instance types have the vendor Xen, and a version such as `4.11.amazon`.
    let isXenOfAWS: Bool = field.hasPrefix("bios_version ") && field.hasSuffix(".amazon")
    guard let cloud = isXenOfAWS ? Self.aws : Self.signs[field] else { return nil }
    self = cloud
  }

  /// Source: tools/ds-identify of cloud-init 22.4, which has all these markers except the vendor of
  /// EC2.
  private static let signs: [String: Cloud] = [
    "product_name Alibaba Cloud ECS": .alibaba,
    "sys_vendor Amazon EC2": .aws,
    "chassis_asset_tag 7783-7084-3265-9085-8269-3286-77": .azure,
    "sys_vendor DigitalOcean": .digitalOcean,
    "product_name Google Compute Engine": .google,
    "sys_vendor Hetzner": .hetzner,
    "product_name OpenStack Nova": .openStack,
    "product_name OpenStack Compute": .openStack,
    "chassis_asset_tag OracleCloud.com": .oracle,
  ]
}
