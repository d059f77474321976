// SPDX-License-Identifier: Apache-2.0

import Catalog
import PKI
import Resources
import Spec
import Values

/// Lets the controller manager sign approved certificate signing requests, if the spec says so.
enum RequestSigning {
  /// The path of the signer's certificate and key, without the extension.
  ///
  /// `ca.crt` cannot be used: it has two certificates during a CA rotation, and a signer accepts
  /// only one.
  private static let base = "\(Layout.pki)/request-signer"

  private static func isOn(_ context: HostContext) -> Bool {
    context.cluster.pki.requestSigner == .controllerManager
  }

  static func flags(_ context: HostContext) -> [Flag] {
    guard isOn(context) else { return [] }
    let duration = "cluster-signing-duration"
    let isStable = Catalog.standard.has(flag: duration, of: .controllerManager, at: context.minor)
    return [
      .set("cluster-signing-cert-file", "\(base).crt"),
      .set("cluster-signing-key-file", "\(base).key"),
      .set(isStable ? duration : "experimental-\(duration)", "\(context.cluster.pki.leafHours)h"),
    ]
  }

  /// - Throws: `Failure` (`state`) if Kubewright lacks the key of the cluster's CA.
  static func files(_ context: HostContext) throws -> [Resource] {
    guard isOn(context) else { return [] }
    return HostContext.files(
      try context.pki.clusterSigner(),
      at: base,
      reason: "The cluster's CA, with which the controller manager signs approved requests."
    )
  }
}
