// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Values

/// Provides the container images for a lab's clusters.
package struct LabImages: Sendable {
  let lab: LabContext

  package init(lab: LabContext) { self.lab = lab }

  /// The directory of image archives, which `LabClusterSpec` adds to the sources of binaries.
  var directory: String { "\(lab.artifacts.cache)/lab" }

  /// One for each architecture of the cluster's hosts.
  var dnsImages: [CoreDNSImage] {
    Set(lab.topology.machines.filter { $0.node != nil }.map(\.userland.architecture))
      .sorted { $0.rawValue < $1.rawValue }
      .map { CoreDNSImage(for: $0, in: directory) }
  }

  /// Makes the images that the cluster's hosts need, unless they are up to date.
  /// - Returns: a warning for each image that this machine cannot get; hosts run without it.
  /// - Throws: `Failure` (`artifact`) for a damaged download.
  package func make() async throws -> [String] {
    var warnings: [String] = []
    for image in dnsImages where !image.isCurrent {
      let name = "CoreDNS for \(image.architecture.rawValue)"
      let reasons = try await step("fetching \(name)", lab.progress) {
        try await lab.artifacts.make(image) { event in
          if case .note(let text) = event { await lab.progress(.detail(text)) }
        }
      }
      guard let reasons else { continue }
      let result = image.exists ? "hosts get the previous image" : "`lab spec` turns DNS off"
      warnings.append("cannot get \(name), so \(result)\n\(reasons.indented(by: 2))")
    }
    return warnings
  }
}
