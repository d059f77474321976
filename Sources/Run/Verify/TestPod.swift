// SPDX-License-Identifier: Apache-2.0

import Values

/// A pod that runs a script with busybox.
struct TestPod {
  var name: String
  /// The node; if nil, the scheduler chooses one of `candidates`.
  var node: String?
  /// The nodes that the scheduler may choose from.
  ///
  /// The pod tolerates all taints, so without this list it could land on an unreachable node.
  var candidates: [String] = []
  var script: String
  var isHostNetwork = false
  /// Whether the pod runs until it is deleted, instead of once.
  var isServer = false
  var annotations: [String: String] = [:]
  var runtimeClass: String?
  /// The PersistentVolumeClaim that is mounted at `/data`.
  var claim: String?
  /// The value of its label; if nil, `server` or `client`.
  var role: String?
  /// nil for root.
  var user: Int?
  /// The capabilities that it needs besides the runtime's defaults.
  var capabilities: [String] = []
  /// The time after which the kubelet stops it.
  var lifetime: Duration?

  /// Returns the Pod object; the image must contain /bin/busybox.
  func object(image: String) -> JSONValue {
    var container: [String: JSONValue] = [
      "name": .string("main"), "image": .string(image),
      "imagePullPolicy": .string("IfNotPresent"),
      "command": .array([.string("/bin/busybox"), .string("sh"), .string("-c"), .string(script)]),
    ]
    if claim != nil { container["volumeMounts"] = [["name": "data", "mountPath": "/data"]] }
    if !capabilities.isEmpty {
      container["securityContext"] = ["capabilities": ["add": .strings(capabilities)]]
    }
    var spec: [String: JSONValue] = [
      "nodeName": .string(node ?? ""), "hostNetwork": .bool(isHostNetwork),
      "restartPolicy": .string(isServer ? "Always" : "Never"),
      "terminationGracePeriodSeconds": .number(0),
      "automountServiceAccountToken": .bool(false), "enableServiceLinks": .bool(false),
      "tolerations": .array([.object(["operator": .string("Exists")])]),
      "containers": .array([.object(container)]),
    ]
    if node == nil, !candidates.isEmpty { spec["affinity"] = affinity }
    if let lifetime { spec["activeDeadlineSeconds"] = .integer(Int(lifetime.components.seconds)) }
    if let user { spec["securityContext"] = ["runAsUser": .integer(user)] }
    if let runtimeClass { spec["runtimeClassName"] = .string(runtimeClass) }
    if let claim {
      spec["volumes"] = [
        ["name": "data", "persistentVolumeClaim": ["claimName": .string(claim)]]
      ]
    }
    var metadata: [String: JSONValue] = [
      "name": .string(name),
      "labels": .object([Self.label: .string(role ?? (isServer ? "server" : "client"))]),
    ]
    if !annotations.isEmpty {
      metadata["annotations"] = .object(annotations.mapValues { .string($0) })
    }
    return .object([
      "apiVersion": .string("v1"), "kind": .string("Pod"), "metadata": .object(metadata),
      "spec": .object(spec),
    ])
  }

  /// A node affinity with one term for each candidate, because `matchFields` takes only one name.
  private var affinity: JSONValue {
    let terms = candidates.prefix(Self.mostCandidates).map { name -> JSONValue in
      let field: JSONValue = ["key": "metadata.name", "operator": "In", "values": [.string(name)]]
      return ["matchFields": [field]]
    }
    return [
      "nodeAffinity": [
        "requiredDuringSchedulingIgnoredDuringExecution": ["nodeSelectorTerms": .array(terms)]
      ]
    ]
  }

  /// Keeps the object small in clusters with thousands of nodes.
  private static let mostCandidates = 100

  /// The label that distinguishes servers from clients.
  static let label = "kubewright.io/verify"
}
