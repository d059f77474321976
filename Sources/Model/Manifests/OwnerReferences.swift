// SPDX-License-Identifier: Apache-2.0

import Values

/// The dependents that Kubernetes deletes together with an object.
extension APIObject {
  /// The object's owners, with only their kinds and names, in the object's namespace.
  ///
  /// The API server does not validate these names, so those that are unsafe in a path are left out.
  package var owners: [APIObject] {
    let references = content["metadata"]?["ownerReferences"]?.array ?? []
    return references.compactMap { reference -> APIObject? in
      let place = content["metadata"]?["namespace"] ?? .null
      let metadata: JSONValue = ["name": reference["name"] ?? .null, "namespace": place]
      let owner = APIObject(reference.merging(["metadata": metadata]), reason: "")
      let isSafe = [owner.name, owner.groupKind.description].allSatisfy {
        $0.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9.:_-]*/) != nil
      }
      return isSafe ? owner : nil
    }
  }

  /// Whether this is a StatefulSet whose deletion also deletes `claim`.
  package func takesAlong(claim: APIObject) -> Bool {
    claim.namespace == namespace && deletesClaims("whenDeleted")
      && claims(of: ordinals).contains(claim.name)
  }

  /// Returns the names of the claims that a StatefulSet deletes when it is updated to `other`.
  package func lostClaims(becoming other: APIObject) -> [String] {
    guard other.deletesClaims("whenScaled") else { return [] }
    let staying = other.ordinals
    return claims(of: ordinals.filter { !staying.contains($0) })
  }

  private func deletesClaims(_ event: String) -> Bool {
    kind == "StatefulSet"
      && content["spec"]?["persistentVolumeClaimRetentionPolicy"]?[event]?.string == "Delete"
  }

  /// The StatefulSet's pod ordinals, capped at the maximum number of pods in a cluster.
  private var ordinals: Range<Int> {
    let start = Int(Int32(clamping: content["spec"]?["ordinals"]?["start"]?.integer ?? 0))
    let count = WorkloadView(content).replicas
    return start..<(start + min(count, 150_000))
  }

  private func claims(of ordinals: some Collection<Int>) -> [String] {
    let templates = content["spec"]?["volumeClaimTemplates"]?.array ?? []
    return templates.compactMap { $0["metadata"]?["name"]?.string }.flatMap { template in
      ordinals.map { "\(template)-\(name)-\($0)" }
    }
  }
}
