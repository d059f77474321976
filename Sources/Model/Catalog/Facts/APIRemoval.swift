// SPDX-License-Identifier: Apache-2.0

package import Values

/// The removal of a kind's API version from Kubernetes.
package struct APIRemoval: Sendable, Equatable {
  /// The first minor without it.
  package let minor: Minor
  /// The API version to use instead; nil if the kind is gone.
  package let successor: String?

  private static let rows: [[Substring]] = String(
    decoding: PackageResources.removed_apis_txt,
    as: UTF8.self
  )
  .split(separator: "\n").filter { !$0.hasPrefix("#") }.map { $0.split(separator: " ") }

  /// Returns nil unless `release` lacks the kind in that version; the successor is one that it has.
  package init?(apiVersion: String, kind: String, at release: Minor) {
    let row: [Substring]? = Self.rows.first {
      $0[1] == apiVersion && ($0.count == 3 || $0.contains(kind[...]))
    }
    guard let row, let minor = Minor(String(row[0])), minor <= release else { return nil }
    self.minor = minor
    let next: String? = row[2] == "-" ? nil : String(row[2])
    successor = next.flatMap { next in
      Self(apiVersion: next, kind: kind, at: release).map(\.successor) ?? next
    }
  }
}
