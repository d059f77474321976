// SPDX-License-Identifier: Apache-2.0

package import Values

/// A PersistentVolumeClaim.
package struct ClaimView: KubernetesObject {
  package let json: JSONValue

  package init(_ json: JSONValue) { self.json = json }

  /// The requested size: `2Gi`.
  package var size: String? { spec["resources"]?["requests"]?["storage"]?.string }

  /// The volume that it has, or asks for.
  package var volumeName: String? { spec["volumeName"]?.string }

  /// Whether pods on several nodes can use it at once.
  package var isShared: Bool {
    (spec["accessModes"]?.texts ?? []).contains { $0 == "ReadWriteMany" || $0 == "ReadOnlyMany" }
  }
}

/// A PersistentVolume.
package struct VolumeView: KubernetesObject {
  package let json: JSONValue

  package init(_ json: JSONValue) { self.json = json }

  /// The claim that has the volume, or had it last.
  package var claim: ObjectReference? { spec["claimRef"].map(ObjectReference.init) }
  /// False once the claim is deleted, although the data may remain.
  package var isBound: Bool { status["phase"] == "Bound" }
  /// Whether the data stays when the claim is deleted.
  package var isRetained: Bool { spec["persistentVolumeReclaimPolicy"] == "Retain" }
  /// The name of the provisioner that made the volume; nil if a person did.
  package var provisioner: String? { annotation("pv.kubernetes.io/provisioned-by") }

  /// The directory, file or device on the node; nil if a driver provides the volume.
  package var path: String? { (spec["local"] ?? spec["hostPath"])?["path"]?.string }

  /// Whether a pod that starts without the path gets an empty one, instead of an error.
  package var isMadeOnDemand: Bool {
    // Without a type, the kubelet checks nothing, and the container runtime makes a directory.
    let type: String? = spec["hostPath"].map { $0["type"]?.string ?? "" }
    return type == "" || type == "DirectoryOrCreate" || type == "FileOrCreate"
  }

  /// The terms of its required node affinity, of which a node must match one.
  package var nodeTerms: [JSONValue] {
    spec["nodeAffinity"]?["required"]?["nodeSelectorTerms"]?.array ?? []
  }
}
