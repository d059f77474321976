// SPDX-License-Identifier: Apache-2.0

import Manifests
package import Releases
package import Values

/// The objects and charts that were removed from the spec, but still exist in the cluster.
package struct Orphans: Sendable {
  package var removals: [ObjectRemoval] = []
  /// The unreadable kinds, which may have more orphans.
  package var unreadable: [UnreadableKind] = []
  /// When Helm last installed or upgraded each release of `removals`, or tried to.
  package var revisions: [String: String] = [:]
  /// The stored delete hooks by release, with their Secret and the time of Helm's last revision.
  package var hooks: [String: (stored: DeleteHooks, secret: JSONValue, revised: String?)] = [:]

  /// The live claims that `removals` mount, by `NAMESPACE/NAME`.
  package var claims: [String: JSONValue] = [:]

  package init() {}

  /// The API path of each claim that `removals` mount.
  package var claimPaths: [(claim: String, path: String)] {
    Set(removals.compactMap(\.live).flatMap(\.claims)).sorted().compactMap { claim in
      guard let names = claim.wholeMatch(of: #/([a-z0-9-]+)/([a-z0-9.-]+)/#)?.output else {
        return nil
      }
      return (claim, "/api/v1/namespaces/\(names.1)/persistentvolumeclaims/\(names.2)")
    }
  }

  /// The claims that a successor can mount while its predecessor runs.
  var sharedClaims: Set<String> {
    Set(
      claims.filter { ClaimView($0.value).isShared }.keys
    )
  }
}
