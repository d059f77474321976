// SPDX-License-Identifier: Apache-2.0

import Values

/// The IAM instance profile of an instance, from its metadata.
package struct InstanceProfile: Sendable, Equatable, Codable {
  /// `Success`, or why the profile gives no credentials; nil if the instance has no profile.
  package var code: String?
  /// arn:aws:iam::123456789012:instance-profile/NAME.
  package var arn: String?
  /// The name of the role whose credentials the instance gets.
  package var role: String?

  package init(code: String? = nil, arn: String? = nil, role: String? = nil) {
    self.code = code
    self.arn = arn
    self.role = role
  }

  /// An instance without a profile.
  package static let absent = InstanceProfile()

  /// Whether the instance gets credentials from it.
  package var givesCredentials: Bool { code == "Success" && role != nil }

  /// The ARN of the role for aws-auth, without the role's path, which metadata does not show.
  package var roleARN: String? {
    guard let role, let arn, let profile = CallerARN(arn) else { return nil }
    return "arn:\(profile.partition):iam::\(profile.account):role/\(role)"
  }

  /// The profile's name without its path; nil if the ARN is invalid, and so could be unsafe in a
  /// shell command.
  package var name: String? {
    guard let arn, CallerARN(arn) != nil else { return nil }
    return arn.split(separator: "/").last.map(String.init)
  }
}
