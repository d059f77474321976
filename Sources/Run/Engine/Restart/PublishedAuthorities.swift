// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import PKI
import Values

/// The CAs whose clients extension API servers, controller managers and schedulers accept.
///
/// API servers add their CAs to this ConfigMap, and remove one only when it expires.
/// Source: pkg/controlplane/controller/clusterauthenticationtrust of Kubernetes.
package enum PublishedAuthorities {
  private static let path: String =
    "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication"
  private static let fields: [String: AuthorityName] = [
    "client-ca-file": .cluster, "requestheader-client-ca-file": .frontProxy,
  ]
  /// A restore recognizes the cluster's data by any CA in this object, also with older keys.
  private static let annotation: String = "kubewright/former-authorities"

  /// Removes the CAs that the state folder no longer trusts; no API server may still have them.
  package static func removeFormer(_ clients: ClusterClients) async throws {
    guard let pki = clients.pki else { return }
    try await clients.withAnyAPI { api in
      guard let found = try await api.get(path), let patch = patch(for: found, pki) else { return }
      _ = try await api.merge(patch, into: path)
    }
  }

  static func patch(for object: JSONValue, _ pki: PKIBundle) -> JSONValue? {
    func certificates(_ text: String?) -> Set<String> {
      Set(PEMText.blocks("CERTIFICATE", in: text ?? ""))
    }
    var former: Set<String> = certificates(object["metadata"]?["annotations"]?[annotation]?.string)
    var data: [String: JSONValue] = [:]
    for (field, name) in fields {
      let trusted: String = pki.authority(name)
      let others = certificates(object["data"]?[field]?.string).subtracting(certificates(trusted))
      if !others.isEmpty { data[field] = .string(trusted) }
      former.formUnion(others)
    }
    guard !data.isEmpty else { return nil }
    let annotations: JSONValue = .object([annotation: .string(former.sorted().joined())])
    return ["metadata": ["annotations": annotations], "data": .object(data)]
  }
}
