// SPDX-License-Identifier: Apache-2.0

package import Manifests

/// The add-ons that Kubewright installs into a cluster.
package enum Addons {
  package enum Name: Sendable {
    case dns
  }

  /// Returns the objects of all add-ons in the spec, except for those in `leftOut`.
  /// - Throws: `Failure` (`internalError`) if a certificate is missing.
  package static func objects(
    _ context: AddonContext,
    leavingOut leftOut: Set<Name> = []
  ) throws -> [APIObject] {
    let dns =
      leftOut.contains(.dns)
      ? []
      : CoreDNS.objects(
        context.cluster,
        hasNameServers: context.hasNameServers,
        absent: context.absent
      )
    return dns + (try MetricsServer.objects(context)) + LocalPath.objects(context)
  }
}
