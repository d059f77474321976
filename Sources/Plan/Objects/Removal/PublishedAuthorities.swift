// SPDX-License-Identifier: Apache-2.0

import Manifests
package import PKI
import Planner
import Resources
package import Values

/// The client CAs that extension API servers, controller managers and schedulers trust.
///
/// API servers add their CAs to this ConfigMap, and remove a CA only when it expires. Source:
/// pkg/controlplane/controller/clusterauthenticationtrust of Kubernetes.
package enum PublishedAuthorities {
  private static let name: String = "extension-apiserver-authentication"
  package static let path: String = "/api/v1/namespaces/kube-system/configmaps/\(name)"
  static let title: String = APIObject.title(
    kind: "ConfigMap",
    name: name,
    namespace: "kube-system"
  )
  private static let fields: [String: AuthorityName] = [
    "client-ca-file": .cluster, "requestheader-client-ca-file": .frontProxy,
  ]
  /// The annotation that keeps the withdrawn CAs.
  ///
  /// A restore recognizes the cluster's data by any CA in this ConfigMap, so this lets it work with
  /// an older state directory.
  private static let annotation: String = "kubewright/former-authorities"

  /// Adds the patch to a plan's `removals`, which run after all API servers have changed.
  static func adjust(_ removals: inout [ObjectRemoval], _ found: JSONValue, _ pki: PKIBundle)
    -> [String]
  {
    guard let patch = patch(for: found, pki) else { return [] }
    guard !haveReturned(in: found, pki) else {
      return [
        "extension API servers trust a CA again that Kubewright has withdrawn; unless you want "
          + "that, stop the API server that still has it, and delete the CA from the data with "
          + "`kubectl edit -n kube-system configmap \(name)`"
      ]
    }
    var change = ObjectChange(
      action: .update,
      name: title,
      summary: "withdraw replaced CAs",
      reason: "Extension API servers accept the clients of each CA in it."
    )
    change.identity = title
    removals.append(ObjectRemoval(path: path, change: change, patch: patch))
    return []
  }

  /// Whether all untrusted CAs in the object were withdrawn before, and have come back.
  ///
  /// Some API server still publishes them, and would undo every further removal.
  static func haveReturned(in object: JSONValue, _ pki: PKIBundle) -> Bool {
    Set(others(in: object, pki).values.joined()).isSubset(of: previous(in: object))
  }

  package static func patch(for object: JSONValue, _ pki: PKIBundle) -> JSONValue? {
    let found: [String: [String]] = others(in: object, pki)
    guard !found.isEmpty else { return nil }
    let data: [String: JSONValue] = fields.filter { found[$0.key] != nil }
      .mapValues { .string(pki.authority($0)) }
    let all: Set<String> = Set(previous(in: object)).union(found.values.joined())
    let annotations: JSONValue = .object([annotation: .string(all.sorted().joined())])
    return ["metadata": ["annotations": annotations], "data": .object(data)]
  }

  /// Returns the CAs that are not in the state directory, for each field that has any.
  private static func others(in object: JSONValue, _ pki: PKIBundle) -> [String: [String]] {
    // API servers rewrap the lines of a user's CA, and drop the text before it.
    func bare(_ text: String) -> String {
      String(text.split(separator: "-----BEGIN").last ?? "").filter { !$0.isWhitespace }
    }
    var found: [String: [String]] = [:]
    for (field, authority) in fields {
      let trusted: [String] = certificates(pki.authority(authority)).map(bare)
      found[field] = certificates(object["data"]?[field]?.string).filter {
        !trusted.contains(bare($0))
      }
    }
    return found.filter { !$0.value.isEmpty }
  }

  private static func previous(in object: JSONValue) -> [String] {
    certificates(ObjectView(object).annotation(annotation))
  }

  private static func certificates(_ text: String?) -> [String] {
    PEMText.blocks("CERTIFICATE", in: text ?? "")
  }
}
