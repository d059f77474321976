// SPDX-License-Identifier: Apache-2.0

/// The IDs of EC2 instances.
package enum InstanceID {
  /// Whether the text is an ID, rather than a DNS name that may start with one.
  package static func matches(_ text: String) -> Bool {
    text.hasPrefix("i-") && text.count > 2 && text.dropFirst(2).allSatisfy(\.isHexDigit)
  }
}
