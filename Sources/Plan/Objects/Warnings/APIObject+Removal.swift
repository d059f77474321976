// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Manifests
package import Values

extension APIObject {
  /// Returns why `release` cannot have this object, with its file; nil if it has the object's kind.
  package func removal(at release: Minor?) -> Failure? {
    guard let release, let removal = APIRemoval(apiVersion: apiVersion, kind: kind, at: release)
    else { return nil }
    var found: Failure = failure(
      "Kubernetes \(release) cannot have it",
      why: "there is no \(kind) in \(apiVersion) from \(removal.minor) on",
      field: "apiVersion"
    )
    found.remedy =
      !self.release.isEmpty
      ? "choose a version or values of the chart without it"
      : removal.successor.map { "convert it to \($0)" } ?? "remove it from the manifests"
    return found
  }
}
