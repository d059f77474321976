// SPDX-License-Identifier: Apache-2.0

/// The identity of an AWS caller, as STS GetCallerIdentity returns it.
///
/// Each part is checked, so users can copy the ARN into a shell or YAML without quotes.
package struct CallerARN: Sendable, Hashable, CustomStringConvertible {
  package enum Principal: Sendable, Hashable {
    /// A session of a role: `assumed-role/ROLE/SESSION`.
    case assumedRole(role: String, session: String)
    /// `user/PATH/NAME`, without the word `user`.
    case user(String)
    /// The account root, or another kind of identity that nodes do not use.
    case other(String)
  }

  /// `aws`, `aws-cn`, `aws-us-gov`.
  package let partition: String
  /// Twelve digits.
  package let account: String
  package let principal: Principal

  /// Parses an ARN of STS or IAM; returns nil for anything else.
  package init?(_ text: String) {
    let parts = text.split(separator: ":", maxSplits: 5, omittingEmptySubsequences: false)
    guard parts.count == 6, parts[0] == "arn", ["sts", "iam"].contains(parts[2]),
      parts[3].isEmpty, Self.isPlain(parts[1], also: "-"), Self.isPlain(parts[4], also: ""),
      // The characters that IAM allows in names and paths.
      Self.isPlain(parts[5], also: "/+=,.@_-"), text.utf8.count <= 2048
    else { return nil }
    partition = String(parts[1])
    account = String(parts[4])
    let words = parts[5].split(separator: "/", maxSplits: 1).map(String.init)
    switch (parts[2], words.first, words.count) {
    case ("sts", "assumed-role", 2):
      let names = words[1].split(separator: "/").map(String.init)
      guard names.count == 2 else { return nil }
      principal = .assumedRole(role: names[0], session: names[1])
    case ("iam", "user", 2): principal = .user(words[1])
    default: principal = .other(String(parts[5]))
    }
  }

  /// The ARN of an assumed role, in the form that aws-auth needs; nil for other callers.
  ///
  /// It has no path, because the session's ARN does not contain the role's path.
  package var roleARN: String? {
    guard case .assumedRole(let role, _) = principal else { return nil }
    return "arn:\(partition):iam::\(account):role/\(role)"
  }

  package var description: String {
    switch principal {
    case .assumedRole(let role, let session):
      "arn:\(partition):sts::\(account):assumed-role/\(role)/\(session)"
    case .user(let name): "arn:\(partition):iam::\(account):user/\(name)"
    case .other(let rest): "arn:\(partition):iam::\(account):\(rest)"
    }
  }

  private static func isPlain(_ text: Substring, also: String) -> Bool {
    text.utf8.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"):
        true
      default: also.utf8.contains(byte)
      }
    }
  }
}
