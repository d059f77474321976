// SPDX-License-Identifier: Apache-2.0

import Manifests
import Values

/// Bounds what the holder of a group's token can write to etcd with the help of the service.
///
/// Each deletion frees the quota for another ConfigMap of up to 1 MiB, and etcd keeps the deleted
/// one until the API server compacts it, five to ten minutes later.
enum AnnouncementLimits {
  /// How many announcements one call deletes.
  static let deletions: Int = 50

  /// Whether a ConfigMap is larger than any that a machine posts.
  static func isOversized(_ object: JSONValue) -> Bool { object.encoded.count > 4096 }

  /// Whether a ConfigMap must keep its place in the quota for now.
  static func keepsPlace(_ object: JSONValue, at now: Timestamp) -> Bool {
    guard isOversized(object), let created = ObjectView(object).creationTime else { return false }
    return now.seconds - created.seconds < 600
  }
}
