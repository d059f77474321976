// SPDX-License-Identifier: Apache-2.0

package import Components
import Planner
import Resources
import Spec

extension ShellImage {
  /// The images with busybox that Kubewright's pods work with, the best first.
  package static let usable = [delivered, published, former].compactMap(\.self)

  /// Returns the best of the images that are `present`, or else the one that nodes can pull.
  package static func best(of present: Set<String>) -> String {
    usable.first(where: present.contains) ?? published
  }
}

extension Fleet {
  /// Asks the container runtimes of `hosts` which images with busybox they have.
  ///
  /// A node's own list is late, and has only its 50 largest images.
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

extension HostState {
  /// The names of the images that the host loads from archives.
  var preloadedImages: [String] {
    desired.flatMap { item -> [String] in
      guard case .image(let image) = item.resource else { return [] }
      return [image.reference] + image.aliases
    }
  }
}
