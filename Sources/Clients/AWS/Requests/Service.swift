// SPDX-License-Identifier: Apache-2.0

package import Values

/// The AWS services that Kubewright uses.
package enum Service: String, Sendable, CaseIterable {
  case eks
  case ec2
  case sts

  /// The environment variable that sets the endpoint of this service only.
  var endpointVariable: String { "AWS_ENDPOINT_URL_\(rawValue.uppercased())" }

  /// Returns the service's endpoint in a region, or the one that the environment sets.
  ///
  /// AWS_ENDPOINT_URL_EKS takes precedence over AWS_ENDPOINT_URL, and
  /// AWS_IGNORE_CONFIGURED_ENDPOINT_URLS disables both. AWS_USE_FIPS_ENDPOINT and
  /// AWS_USE_DUALSTACK_ENDPOINT select among the region's endpoints. Returns nil if the
  /// environment's value is not a URL.
  package func endpoint(in region: Region, environment: [String: String]) -> Endpoint? {
    if environment["AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"]?.lowercased() != "true" {
      for name in [endpointVariable, "AWS_ENDPOINT_URL"] {
        if let text = environment[name], !text.isEmpty { return Endpoint(text) }
      }
    }
    return ownEndpoint(in: region, environment)
  }

  /// Returns the service's standard endpoint in a region, ignoring endpoint URL overrides.
  func ownEndpoint(in region: Region, _ environment: [String: String]) -> Endpoint {
    func isOn(_ name: String) -> Bool { environment[name]?.lowercased() == "true" }
    return Endpoint(
      host: hostName(
        in: region,
        isFIPS: isOn("AWS_USE_FIPS_ENDPOINT"),
        isDualStack: isOn("AWS_USE_DUALSTACK_ENDPOINT")
      )
    )
  }

  /// Source: botocore 1.43.11, data/{eks,ec2,sts}/*/endpoint-rule-set-1.json.
  private func hostName(in region: Region, isFIPS: Bool, isDualStack: Bool) -> String {
    let partition = region.partition
    let place = "\(region).\(isDualStack ? partition.dualStackSuffix : partition.suffix)"
    guard isFIPS else { return "\(rawValue).\(place)" }
    if !isDualStack {
      // GovCloud's default endpoints are FIPS-validated.
      if partition.name == "aws-us-gov" { return "\(rawValue).\(place)" }
      if partition == .standard, self == .eks { return "fips.eks.\(place)" }
    }
    return "\(rawValue)-fips.\(place)"
  }
}

/// The name of an AWS region; it is validated, because it becomes part of host names.
package struct Region: Sendable, Hashable, CustomStringConvertible {
  package let name: String

  /// Accepts names such as `us-west-2`, `us-gov-west-1` and `eusc-de-east-1`; returns nil for
  /// others.
  package init?(_ name: String) {
    let parts = name.split(separator: "-", omittingEmptySubsequences: false)
    guard (3...5).contains(parts.count), name.utf8.count <= 32,
      parts.dropLast().allSatisfy({ part in
        !part.isEmpty && part.utf8.allSatisfy { (97...122).contains($0) }
      }),
      let last = parts.last, !last.isEmpty, last.utf8.allSatisfy({ (48...57).contains($0) })
    else { return nil }
    self.name = name
  }

  /// Finds the region of an availability zone, a local zone or a wavelength zone.
  ///
  /// The region's name ends with the first number: us-west-2a, us-west-2-lax-1a and
  /// us-west-2-wl1-las-wlz-1 are all in us-west-2.
  package init?(ofZone zone: String) {
    var parts: [Substring] = []
    for part in zone.split(separator: "-", omittingEmptySubsequences: false) {
      let digits = part.prefix { ("0"..."9").contains($0) }
      parts.append(digits.isEmpty ? part : digits)
      if !digits.isEmpty { break }
    }
    self.init(parts.joined(separator: "-"))
  }

  package var description: String { name }

  package var partition: AWSPartition { .of(region: name) }
}
