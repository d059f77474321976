// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Manifests
import PKI
package import Spec
import Values

/// Renders the API objects of the add-ons.
///
/// Plans, pruning, the wait for rollouts and the images of a bundle all follow from these objects.
package enum Addons {
  private static let templates: Result<[AddonTemplate], any Error> = Result {
    try Addon.all.map {
      try AddonTemplate(String(decoding: $0.manifest, as: UTF8.self), file: "\($0.name).yaml")
    }
  }

  /// Returns the objects of all add-ons in the spec; with `hasForeignDNS`, none for the DNS.
  /// - Throws: `Failure` (`internalError`) if a certificate is missing.
  package static func objects(
    _ context: AddonContext,
    hasForeignDNS: Bool = false
  ) throws -> [APIObject] {
    var cluster: ClusterSpec = context.cluster
    // Without workers, no pods need DNS.
    if hasForeignDNS || cluster.hosts(with: .worker).isEmpty {
      cluster.addons.dns.type = DNSType.none
    }
    var objects: [APIObject] = []
    for (addon, template) in zip(Addon.all, try templates.get()) where addon.isEnabled(cluster) {
      let values: [String: JSONValue] = try computedValues(of: addon, context)
      objects += try template.objects { values[$0] ?? commonValue($0, of: addon, context) }
    }
    return objects + ComponentMetrics.objects(cluster)
  }

  /// Returns the values of the placeholders that only this add-on has.
  private static func computedValues(
    of addon: Addon,
    _ context: AddonContext
  ) throws -> [String: JSONValue] {
    switch addon.kind {
    case .coreDNS: CoreDNS.values(context, image: context.cluster.image(of: addon))
    case .metricsServer: try MetricsServer.values(context)
    case .localPath: LocalPath.values(context)
    }
  }

  /// Returns a value that every manifest can use: `$image`, `$tolerations`, or any `FactKey`.
  private static func commonValue(
    _ name: String,
    of addon: Addon,
    _ context: AddonContext
  ) -> JSONValue? {
    switch name {
    case "image": return .string(context.cluster.image(of: addon))
    case "tolerations":
      // A pod tolerates control planes only if no other node can run the pod.
      guard context.cluster.workers(tolerating: []).isEmpty else { return .null }
      return .array(Taint.controlPlaneKeys.map { ["key": .string($0), "operator": "Exists"] })
    default:
      return FactKey(rawValue: name).map { .string(Catalog.standard.fact($0, at: context.minor)) }
    }
  }

  /// Whether a Secret only holds a copy of a credential in the state directory.
  package static func isCopyOfCredential(_ secret: APIObject) -> Bool {
    secret.name == "metrics-server" && secret.namespace == "kube-system" && secret.release.isEmpty
  }

  /// Returns the images that the spec's add-ons use, without querying any host.
  ///
  /// The shell image is not included, because it depends on which images the nodes have.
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
