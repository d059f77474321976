// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec

extension Fleet {
  /// Asks the container runtimes of `hosts` which images with busybox they have.
  ///
  /// A Node's `status.images` lags behind, and lists only the 50 largest images.
  /// - Returns: the images of each host that answers.
  /// - Throws: only cancellation.
  package func shellImages(on hosts: [String]) async throws -> [String: Set<String>] {
    try await each(of: hosts) { member in
      let engine = member.spec.runtime.engine.rawValue
      let images = ShellImage.usable.map {
        ContainerImage(reference: $0, archive: "", engine: engine, reason: "")
      }
      let found = try await member.access.observe(images.map(Resource.image), nil).found
      return Set(images.filter { found[$0.id]?.exists == true }.map(\.reference))
    }.compactMapValues { try? $0.get() }
  }
}
