// SPDX-License-Identifier: Apache-2.0

/// The state of a resource on a host.
package struct Observation: Sendable, Equatable, Codable {
  package var exists: Bool
  /// Depending on the kind: type, mode, owner, group, size, sha256, target, value, active, enabled,
  /// stamp.
  package var attributes: [String: String]
  /// The contents for a diff, if the file is small, has no secrets and differs.
  package var content: [UInt8]?

  package init(exists: Bool, attributes: [String: String] = [:], content: [UInt8]? = nil) {
    self.exists = exists
    self.attributes = attributes
    self.content = content
  }

  subscript(_ name: String) -> String? { attributes[name] }
}
