// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
package import Manifests
import Values

/// Binds a PersistentVolume to another node.
///
/// A volume's node affinity cannot change, so the binder deletes the object and creates it again.
/// Meanwhile, no pod can start with the claim, and a ConfigMap keeps the object for any operator.
package struct VolumeBinder: Sendable {
  private let clients: ClusterClients

  private static let volumes: String = "/api/v1/persistentvolumes"
  private static let notes: String = "/api/v1/namespaces/kube-system/configmaps"
  private static let noteLabel: String = "kubewright.io/released-volume"
  private static let hostLabel: String = "kubernetes.io/hostname"

  package init(_ clients: ClusterClients) { self.clients = clients }

  /// Returns the volume, and whether a `release` of it awaits its `bind`; nil if there is none.
  package func find(_ name: String) async throws -> (volume: VolumeView, isReleased: Bool)? {
    try await clients.withAnyAPI { api in
      let live: VolumeView? = try await api.get(Self.path(name)).map(VolumeView.init)
      guard let noted = try await api.get(Self.notePath(name)).flatMap(Self.volume(inNote:)),
        Self.awaitsBind(noted, live: live)
      else { return live.map { ($0, false) } }
      return (noted, true)
    }
  }

  /// Returns the volumes whose `release` awaits its `bind`, unless their claims are gone.
  ///
  /// It costs one request if there are none.
  static func released(among live: [VolumeView], _ api: KubernetesAPI) async throws -> [VolumeView]
  {
    let selector: String = "\(noteLabel)=true".percentEncoded
    let noted: [VolumeView?] = try await api.skim(
      "\(notes)?labelSelector=\(selector)",
      volume(inNote:)
    )
    var found: [VolumeView] = []
    for volume in noted.compactMap(\.self) {
      guard awaitsBind(volume, live: live.first { $0.name == volume.name }),
        let claim = volume.claim,
        let object = try await api.get(claimPath(namespace: claim.namespace, name: claim.name)),
        ClaimView(object).uid == claim.uid
      else { continue }
      found.append(volume)
    }
    return found
  }

  private static func volume(inNote note: JSONValue) -> VolumeView? {
    note["data"]?["volume"]?.string.flatMap { JSONValue.parse(Array($0.utf8)) }.map(VolumeView.init)
  }

  private static func awaitsBind(_ noted: VolumeView, live: VolumeView?) -> Bool {
    live == nil || live?.uid == noted.uid
  }

  /// Deletes the object, but neither its data nor its claim.
  package func release(_ volume: VolumeView) async throws {
    let path: String = Self.path(volume.name)
    let data: JSONValue = ["volume": .string(String(decoding: volume.json.encoded, as: UTF8.self))]
    try await clients.withAnyAPI { api in
      if try await api.get(Self.notePath(volume.name)) == nil {
        let metadata: JSONValue = [
          "name": .string(Self.noteName(volume.name)), "labels": .object([Self.noteLabel: "true"]),
        ]
        try await api.create(["metadata": metadata, "data": data], in: Self.notes)
      } else {
        _ = try await api.merge(["data": data], into: Self.notePath(volume.name))
      }
      guard try await api.get(path) != nil else { return }
      _ = try await api.merge(["spec": ["persistentVolumeReclaimPolicy": "Retain"]], into: path)
      try await api.delete(path)
      guard try await api.get(path) != nil else { return }
      _ = try await api.merge(["metadata": ["finalizers": .null]], into: path)
    }
  }

  /// Creates a released volume again: for `node`, or as it was.
  package func bind(_ volume: VolumeView, to node: String?) async throws {
    try await clients.withAnyAPI { api in
      var label: String?
      if let node {
        let found: JSONValue? = try await api.get("/api/v1/nodes/\(node.percentEncoded)")
        label = found.flatMap { NodeView($0).label(Self.hostLabel) } ?? node
      }
      try await api.create(Self.object(volume, node: node, label: label), in: Self.volumes)
      try await api.delete(Self.notePath(volume.name))
      guard let claim = volume.claim else { return }
      let path: String = Self.claimPath(namespace: claim.namespace, name: claim.name)
      guard let found = try await api.get(path).map(ClaimView.init) else { return }
      // Any change makes the controller bind the claim now, instead of within 15 s.
      var notes: [String: JSONValue] = [
        "kubewright.io/rebound": .string(Timestamp.now().description)
      ]
      let key: String = "volume.kubernetes.io/selected-node"
      if let node, found.annotation(key) != nil { notes[key] = .string(node) }
      _ = try await api.merge(["metadata": ["annotations": .object(notes)]], into: path)
    }
  }

  /// Binds the volume with this name to `node`, if it exists; it can be repeated.
  package func move(_ name: String, to node: String) async throws {
    guard let found = try await find(name) else { return }
    try await release(found.volume)
    try await bind(found.volume, to: node)
  }

  /// Returns what a user has written of the volume, with the node that has the hostname `label`.
  static func object(_ volume: VolumeView, node: String?, label: String?) -> JSONValue {
    var spec: [String: JSONValue] = volume.spec.object
    var annotations: [String: JSONValue] = volume.metadata["annotations"]?.object ?? [:]
    if let node, let label {
      spec["nodeAffinity"] = affinity(label)
      // local-path-provisioner deletes the data on the node that this names.
      let key: String = "local.path.provisioner/selected-node"
      if annotations[key] != nil { annotations[key] = .string(node) }
    }
    var metadata: [String: JSONValue] = volume.metadata.object.filter {
      ["name", "labels", "finalizers", "ownerReferences", "managedFields"].contains($0.key)
    }
    metadata["annotations"] = .object(annotations)
    return ["metadata": .object(metadata), "spec": .object(spec)]
  }

  /// Returns the volume with an affinity to `node`, so that a release keeps where its data is.
  package static func pinning(_ volume: VolumeView, to node: NodeView) -> VolumeView {
    let label: String = node.label(hostLabel) ?? node.name
    return VolumeView(volume.json.merging(["spec": ["nodeAffinity": affinity(label)]]))
  }

  private static func affinity(_ label: String) -> JSONValue {
    let host: JSONValue = [
      "key": .string(hostLabel), "operator": "In", "values": .strings([label]),
    ]
    return ["required": ["nodeSelectorTerms": [["matchExpressions": [host]]]]]
  }

  package static func claimPath(namespace: String, name: String) -> String {
    "/api/v1/namespaces/\(namespace.percentEncoded)/persistentvolumeclaims/\(name.percentEncoded)"
  }

  private static func path(_ name: String) -> String { "\(volumes)/\(name.percentEncoded)" }

  private static func noteName(_ name: String) -> String {
    "kubewright-volume-\(Digest(of: name).short)"
  }

  private static func notePath(_ name: String) -> String { "\(notes)/\(noteName(name))" }
}
