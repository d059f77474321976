// SPDX-License-Identifier: Apache-2.0

import Values

/// `helm template` prints a chart's hooks among its other objects.
extension APIObject {
  /// The events of a chart that is being installed or upgraded; `crd-install` is of Helm 2.
  private static let installEvents: Set<String> = [
    "crd-install", "pre-install", "post-install", "pre-upgrade", "post-upgrade",
  ]

  /// Whether Helm creates it only for other events, such as deleting, rolling back or testing.
  ///
  /// Source: pkg/releaseutil/manifest_sorter.go of Helm 3.
  package var isUnusedHook: Bool {
    guard let events = content["metadata"]?["annotations"]?["helm.sh/hook"]?.string else {
      return false
    }
    return Self.installEvents.isDisjoint(
      with: events.split { $0 == "," || $0.isWhitespace }.map { $0.lowercased() }
    )
  }
}
