// SPDX-License-Identifier: Apache-2.0

/// The registration of a machine outside AWS in AWS Systems Manager.
package struct ManagedInstance: Sendable, Equatable, Codable {
  /// `mi-0123456789abcdef0`, which is also the name of its node in EKS.
  package let id: String
  /// `us-west-2`.
  package let region: String

  /// Returns nil if the ID or the region is not valid.
  package init?(id: String, region: String) {
    let digits = id.utf8.dropFirst(3)
    guard id.hasPrefix("mi-"), digits.count == 17,
      digits.allSatisfy({ (48...57).contains($0) || (97...102).contains($0) }),
      (1...64).contains(region.utf8.count),
      region.utf8.allSatisfy({ (48...57).contains($0) || (97...122).contains($0) || $0 == 45 })
    else { return nil }
    self.id = id
    self.region = region
  }
}
