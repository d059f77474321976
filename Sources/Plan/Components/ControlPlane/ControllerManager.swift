// SPDX-License-Identifier: Apache-2.0

import Catalog
import PKI
import Resources
import Spec
import Values

/// The controller manager.
///
/// It uses the API server on its own host, so it does not depend on other hosts.
package enum ControllerManager: Component {
  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    context.isControlPlane ? try server(context).resources(context) : []
  }

  package static func renewable(_ context: HostContext) throws -> [StagedResource] {
    context.isControlPlane ? try server(context).renewable(context) : []
  }

  private static func server(_ context: HostContext) throws -> LeaderElectedComponent {
    try LeaderElectedComponent(
      component: .controllerManager,
      noun: "controller manager",
      purpose: "Runs the controllers of Kubernetes.",
      kubeconfig: Layout.controllerManagerKubeconfig,
      leaf: .controllerManager(host: context.host.name),
      port: "10257",
      serving: .required,
      own: [
        .set("use-service-account-credentials", "true"),
        .set("service-account-private-key-file", "\(Layout.pki)/sa.key"),
        .set("root-ca-file", "\(Layout.pki)/ca.crt"),
        .set("allocate-node-cidrs", "false"),
        .set("terminated-pod-gc-threshold", "1000"),
      ] + DualStack.flags(context) + RequestSigning.flags(context),
      reads: [
        CertificateFiles.serviceAccountKey(context), CertificateFiles.clusterCA(context),
      ] + ownTokens(context),
      files: RequestSigning.files(context),
      awaiting: awaitPermissions(server: context.localAPIServer, pki: Layout.pki)
    )
  }

  static func awaitPermissions(server: String, pki: String) -> String {
    let files = ["ca.crt", "controller-manager.crt", "controller-manager.key"].map {
      "\(pki)/\($0)"
    }
    return "\(waiting)\nawait_permissions \(Shell.command([server] + files))\n"
  }

  private static let waiting = Shell.library(PackageResources.await_permissions_sh)

  /// Returns the resources that restart the controllers when their tokens become invalid.
  ///
  /// The controllers request new tokens only when the current tokens expire.
  private static func ownTokens(_ context: HostContext) -> [Resource] {
    context.pki.otherTokenKeys.isEmpty ? [] : [CertificateFiles.tokenKeys(context)]
  }
}
