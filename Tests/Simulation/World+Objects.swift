// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// How the API stores objects, and what controllers do with them.
extension World {
  typealias Response = (status: Int, body: JSONValue)

  static func refusal(_ status: Int, _ reason: String, _ message: String) -> Response {
    (status, ["kind": "Status", "reason": .string(reason), "message": .string(message)])
  }

  static let notFound = refusal(404, "NotFound", "not found")

  /// Lists objects; like the real ones, they lack their kind.
  func list(_ request: APIRequest, in store: Int) -> [JSONValue] {
    let labels = request.selector("labelSelector")
    let fields = request.selector("fieldSelector")
    let stored = etcds[store].objects.filter { $0.value["kind"]?.string == request.kind.name }
      .sorted { $0.key < $1.key }.map { $0.value.merging(["kind": .null, "apiVersion": .null]) }
    let others: [JSONValue] =
      switch request.kind.name {
      case "Pod": pods(on: fields["spec.nodeName"], in: store) + statefulPods(matching: fields)
      case "PodDisruptionBudget": budgets(in: store)
      case "Secret": ownSecrets(in: store)
      case "Event" where fields["source"] == "kubelet": kubeletEvents(in: store)
      default: []
      }
    return (stored + others).filter { object in
      let metadata = object["metadata"]
      return (request.namespace == nil || metadata?["namespace"]?.string == request.namespace)
        && labels.allSatisfy { metadata?["labels"]?[$0.key]?.string == $0.value }
    }
  }

  /// Creates, replaces, patches or applies an object.
  func write(
    _ method: String,
    _ request: APIRequest,
    _ bare: String,
    _ sent: JSONValue,
    in store: Int,
    on host: SimulatedHost
  ) -> Response {
    let name = request.name ?? sent["metadata"]?["name"]?.string ?? ""
    let path = method == "POST" ? "\(bare)/\(name)" : bare
    let present = etcds[store].objects[path]
    // Only server-side apply takes this parameter.
    let isApply = request.query["force"] != nil
    if let namespace = request.namespace,
      !["default", "kube-system", "kube-public"].contains(namespace),
      etcds[store].objects["/api/v1/namespaces/\(namespace)"] == nil
    {
      return Self.refusal(404, "NotFound", "namespaces \"\(namespace)\" not found")
    }
    if method == "POST", present != nil { return Self.refusal(409, "AlreadyExists", "it exists") }
    if method != "POST", !isApply, present == nil { return Self.notFound }
    var object = present ?? Self.newObject(request, at: path)
    if isApply, let previous = etcds[store].applied[path], previous != sent {
      object = object.merging(Self.removals(from: previous, to: sent))
    }
    object = Self.encodingStrings(method == "PUT" ? sent : object.merging(sent))
    if request.kind.name == "Job", let present, present["spec"] != object["spec"] {
      let cause: JSONValue = ["field": "spec.template", "message": "field is immutable"]
      let body = Self.refusal(422, "Invalid", "spec.template: field is immutable").body
      return (422, body.merging(["details": ["causes": [cause]]]))
    }
    if pool != nil, let subnet = present?["spec"]?["podCIDR"], subnet != object["spec"]?["podCIDR"]
    {
      return Self.refusal(422, "Invalid", "node updates may not change podCIDR")
    }
    if violatesPolicy(object, in: store) {
      return Self.refusal(403, "Forbidden", "ask the platform team")
    }
    if isApply {
      let labels = (sent["metadata"]?["labels"]?.object ?? [:]).keys.sorted().map {
        (key: "f:\($0)", value: JSONValue.object([:]))
      }
      let entry: JSONValue = [
        "manager": "kubewright", "operation": "Apply",
        "fieldsV1": ["f:metadata": ["f:labels": .ordered(labels)]],
      ]
      object = object.merging(["metadata": ["managedFields": [entry]]])
    }
    guard request.query["dryRun"] == nil else { return (200, object) }
    checkPassword(at: path, object, in: store)
    etcds[store].objects[path] = object
    if isApply { etcds[store].applied[path] = sent }
    if request.kind.name == "Secret" {
      etcds[store].secrets[name] = host.services["kube-apiserver"]?.secretKeys.first
    }
    let title = APIRequest.of(path)?.title ?? path
    if present != object { witness(.wrote(title)) }
    if present == nil, request.kind.name == "Job" { witness(.ran(title)) }
    if present == nil, request.kind.name == "StatefulSet" { addClaim(of: object, in: store) }
    return (present == nil ? 201 : 200, object)
  }

  /// Deletes an object, with all that it owns or contains.
  func delete(_ path: String, in store: Int, isCollected: Bool = false) -> Response {
    checkPassword(at: path, nil, in: store)
    guard let object = etcds[store].objects.removeValue(forKey: path),
      let request = APIRequest.of(path), let name = request.name
    else { return Self.notFound }
    etcds[store].applied[path] = nil
    if request.kind.name == "Secret" { etcds[store].secrets[name] = nil }
    if !isCollected { witness(.deleted(request.title)) }
    if ["Secret", "PersistentVolumeClaim", "PersistentVolume"].contains(request.kind.name) {
      witness(.lost(request.title))
    }
    for (other, dependent) in etcds[store].objects.sorted(by: { $0.key < $1.key })
    where dependent["metadata"]?["ownerReferences"]?[0]?["uid"]?.string == path
      || request.kind.name == "Namespace" && dependent["metadata"]?["namespace"]?.string == name
    { _ = delete(other, in: store, isCollected: true) }
    return (200, object)
  }

  /// Gives a host a bound local volume, if it is a node.
  func addVolume(on host: String) {
    for store in etcds.indices
    where hasMajority(store) && etcds[store].objects["/api/v1/nodes/\(host)"] != nil {
      let term: JSONValue = [
        "key": "kubernetes.io/hostname", "operator": "In", "values": [.string(host)],
      ]
      etcds[store].objects[Self.volume(on: host)] = [
        "kind": "PersistentVolume", "metadata": ["name": .string("disk-\(host)")],
        "spec": [
          "local": ["path": "/data"],
          "claimRef": ["namespace": "default", "name": .string("disk-\(host)")],
          "nodeAffinity": ["required": ["nodeSelectorTerms": [["matchExpressions": [term]]]]],
        ],
        "status": ["phase": "Bound"],
      ]
    }
  }

  static func volume(on host: String) -> String { "/api/v1/persistentvolumes/disk-\(host)" }

  private func addClaim(of set: JSONValue, in store: Int) {
    let owner = set["metadata"] ?? [:]
    let name = "data-\(owner["name"]?.string ?? "")-0"
    let path = "/api/v1/namespaces/default/persistentvolumeclaims/\(name)"
    let reference: JSONValue = [
      "apiVersion": "apps/v1", "kind": "StatefulSet", "name": owner["name"] ?? "",
      "uid": owner["uid"] ?? "",
    ]
    etcds[store].objects[path] = [
      "kind": "PersistentVolumeClaim",
      "metadata": [
        "name": .string(name), "namespace": "default", "uid": .string(path),
        "ownerReferences": [reference],
      ],
    ]
  }

  /// Returns the fields that the server adds; workloads run at once.
  private static func newObject(_ request: APIRequest, at path: String) -> JSONValue {
    var metadata: [String: JSONValue] = [
      "uid": .string(path),
      "managedFields": [["manager": .string(request.query["fieldManager"] ?? "unknown")]],
    ]
    metadata["namespace"] = request.namespace.map { .string($0) }
    var object = ["metadata": JSONValue.object(metadata)]
    object["status"] = statuses[request.kind.name]
    return .object(object)
  }

  private static let statuses: [String: JSONValue] = [
    "Job": ["conditions": [["type": "Complete", "status": "True"]]],
    "StatefulSet": ["replicas": 1, "readyReplicas": 1],
    "Deployment": ["replicas": 1, "updatedReplicas": 1, "availableReplicas": 1],
  ]

  /// Returns the merge patch that removes the fields which a manager no longer applies.
  private static func removals(from previous: JSONValue, to next: JSONValue?) -> JSONValue {
    .ordered(
      previous.entries.compactMap { key, value in
        if value.members != nil { return (key, removals(from: value, to: next?[key])) }
        return next?[key] == nil ? (key, .null) : nil
      }
    )
  }

  /// Moves the `stringData` of a Secret to its `data`.
  private static func encodingStrings(_ object: JSONValue) -> JSONValue {
    guard let strings = object["stringData"]?.object else { return object }
    let data = strings.mapValues {
      JSONValue.string(Data(($0.string ?? "").utf8).base64EncodedString())
    }
    return object.merging(["stringData": .null, "data": .object(data)])
  }
}
