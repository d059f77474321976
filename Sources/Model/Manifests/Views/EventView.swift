// SPDX-License-Identifier: Apache-2.0

package import Values

/// An Event of the core API.
package struct EventView: KubernetesObject {
  package let json: JSONValue

  package init(_ json: JSONValue) { self.json = json }

  package var subject: ObjectReference { ObjectReference(json["involvedObject"] ?? .null) }
  package var isWarning: Bool { json["type"] == "Warning" }
  package var reason: String { json["reason"]?.string ?? "" }
  package var message: String { json["message"]?.string ?? "" }
  package var count: Int { json["count"]?.integer ?? 1 }
  /// `2026-01-31T12:00:00Z`, which sorts by time.
  package var firstSeen: String { json["firstTimestamp"]?.string ?? "" }
  package var lastSeen: String { json["lastTimestamp"]?.string ?? "" }
}
