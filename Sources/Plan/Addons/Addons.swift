// SPDX-License-Identifier: Apache-2.0

package import Manifests
import PKI
package import Spec
import Values

/// Something that Kubewright installs into a cluster as API objects.
///
/// Plans, pruning, the wait for rollouts and the images of a bundle all follow from its objects.
protocol Addon {
  static func isEnabled(in cluster: ClusterSpec) -> Bool
  /// - Throws: `Failure` (`internalError`) if a certificate is missing.
  static func objects(_ context: AddonContext) throws -> [APIObject]
}

/// The add-ons that Kubewright installs into a cluster.
package enum Addons {
  private static var all: [any Addon.Type] {
    [CoreDNS.self, MetricsServer.self, LocalPath.self, ComponentMetrics.self]
  }

  /// Returns the objects of all add-ons in the spec; with `hasForeignDNS`, none for the DNS.
  /// - Throws: `Failure` (`internalError`) if a certificate is missing.
  package static func objects(
    _ context: AddonContext,
    hasForeignDNS: Bool = false
  ) throws -> [APIObject] {
    var context = context
    if hasForeignDNS { context.cluster.addons.dns.type = DNSType.none }
    return try all.filter { $0.isEnabled(in: context.cluster) }.flatMap { try $0.objects(context) }
  }

  /// Whether a Secret only holds a copy of a credential in the state directory.
  package static func isCopyOfCredential(_ secret: APIObject) -> Bool {
    secret.name == MetricsServer.builder.name && secret.namespace == MetricsServer.builder.namespace
      && secret.release.isEmpty
  }

  /// Returns the images in the objects of all add-ons in the spec, without asking any host.
  ///
  /// The shell image is not among them, because it depends on what the nodes have.
  package static func images(of cluster: ClusterSpec) throws -> Set<String> {
    let blank = Credential(certificate: "", key: Sensitive(""))
    let leaves = Dictionary(PKIProfile.leaves(for: cluster).map { ($0.name, blank) }) { $1 }
    let context = AddonContext(
      cluster: cluster,
      pki: PKIBundle(leaves: leaves),
      nodesWithoutDisk: [],
      shellImage: ""
    )
    return Set(try objects(context).flatMap(\.images)).subtracting([context.shellImage])
  }
}
