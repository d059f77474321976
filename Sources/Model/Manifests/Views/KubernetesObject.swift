// SPDX-License-Identifier: Apache-2.0

package import Values

/// A view of an object from the API, which gives each field one name and one meaning.
///
/// A view checks nothing: a field that is missing or has another type reads as nil, empty or false.
/// All text is hostile. A view holds the whole object, so keep a summary for each of a long list.
package protocol KubernetesObject: Sendable, ExpressibleByDictionaryLiteral {
  var json: JSONValue { get }

  init(_ json: JSONValue)
}

/// An object of any kind.
package struct ObjectView: KubernetesObject {
  package let json: JSONValue

  package init(_ json: JSONValue) { self.json = json }
}

extension APIObject {
  package var view: ObjectView { ObjectView(content) }
}

extension KubernetesObject {
  package init(dictionaryLiteral elements: (String, JSONValue)...) { self.init(.ordered(elements)) }

  package var metadata: JSONValue { json["metadata"] ?? .null }
  package var spec: JSONValue { json["spec"] ?? .null }
  package var status: JSONValue { json["status"] ?? .null }

  package var name: String { metadata["name"]?.string ?? "" }
  /// Empty for a kind without namespaces.
  package var namespace: String { metadata["namespace"]?.string ?? "" }
  /// `NAMESPACE/NAME`.
  package var qualifiedName: String { "\(namespace)/\(name)" }
  /// Distinguishes the object from a later one with the same name.
  package var uid: String { metadata["uid"]?.string ?? "" }
  package var resourceVersion: String? { metadata["resourceVersion"]?.string }
  package var generation: Int { metadata["generation"]?.integer ?? 0 }
  /// `2026-01-31T12:00:00Z`, which sorts by time.
  package var created: String { metadata["creationTimestamp"]?.string ?? "" }
  package var creationTime: Timestamp? { Timestamp(rfc3339: created) }

  /// Whether the object is being deleted.
  package var isTerminating: Bool { metadata["deletionTimestamp"]?.string != nil }
  /// When the grace period of a terminating object ends, by the API server's clock.
  package var deletionTime: Timestamp? { metadata["deletionTimestamp"]?.time }
  package var finalizers: [String] { metadata["finalizers"]?.texts ?? [] }
  package var managedFields: [JSONValue] { metadata["managedFields"]?.array ?? [] }

  package var labels: [String: String] { metadata["labels"]?.textsByKey ?? [:] }
  package var annotations: [String: String] { metadata["annotations"]?.textsByKey ?? [:] }

  package func label(_ key: String) -> String? { metadata["labels"]?[key]?.string }
  package func annotation(_ key: String) -> String? { metadata["annotations"]?[key]?.string }

  /// The revision of a Deployment to which a ReplicaSet or a pod belongs.
  package var templateHash: String? { label("pod-template-hash") }

  /// The owner that manages the object, and replaces it if it is a pod.
  ///
  /// It need not be the first owner. The others only take the object along when they are deleted.
  package var controller: ObjectReference? {
    metadata["ownerReferences"]?.array.first { $0["controller"] == true }.map(ObjectReference.init)
  }

  package var conditions: [ObjectCondition] {
    (status["conditions"]?.array ?? []).map(ObjectCondition.init)
  }

  package func condition(_ type: String) -> ObjectCondition? {
    conditions.first { $0.type == type }
  }

  /// Whether the condition Ready is true; for a pod, Services then send it traffic.
  package var isReady: Bool { condition("Ready")?.isTrue == true }
}

/// An owner of an object, or the subject of an event.
package struct ObjectReference: Sendable, Equatable {
  package let kind: String
  package let name: String
  /// Empty for an owner.
  package let namespace: String
  package let uid: String

  init(_ json: JSONValue) {
    kind = json["kind"]?.string ?? ""
    name = json["name"]?.string ?? ""
    namespace = json["namespace"]?.string ?? ""
    uid = json["uid"]?.string ?? ""
  }
}

/// An entry of `status.conditions`.
package struct ObjectCondition: Sendable {
  private let json: JSONValue

  init(_ json: JSONValue) { self.json = json }

  package var type: String { json["type"]?.string ?? "" }
  package var isTrue: Bool { json["status"] == "True" }
  package var isFalse: Bool { json["status"] == "False" }
  package var isUnknown: Bool { json["status"] == "Unknown" }
  package var reason: String? { json["reason"]?.string }
  package var message: String? { json["message"]?.string }
  /// When the status last changed: `2026-01-31T12:00:00Z`.
  package var changed: String? { json["lastTransitionTime"]?.string }
  package var changeTime: Timestamp? { json["lastTransitionTime"]?.time }
  /// When a kubelet last reported the condition of its node.
  package var reported: String? { json["lastHeartbeatTime"]?.string }
}

extension JSONValue {
  var time: Timestamp? { string.flatMap(Timestamp.init(rfc3339:)) }
  var texts: [String] { array.compactMap(\.string) }
  var textsByKey: [String: String] { object.compactMapValues(\.string) }
}
