// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// Checks that the user's image archives have the images that the add-ons run.
enum AddonImageChecks {
  /// The names of the images that a worker loads from archives.
  struct Worker: Sendable {
    let name: String
    let architecture: Architecture
    let images: [String]
  }

  static func warnings(_ observedState: ObservedState) -> [String] {
    let names: Set<String> = Set(observedState.names(with: .worker))
    let workers: [Worker] = observedState.hosts.compactMap { (host: HostState) -> Worker? in
      guard names.contains(host.host), let facts = observedState.facts[host.host] else {
        return nil
      }
      var images: [String] = []
      for item in host.desired {
        if case .image(let image) = item.resource { images += [image.reference] + image.aliases }
      }
      return Worker(name: host.host, architecture: facts.architecture, images: images)
    }
    return warnings(for: workers, in: observedState.cluster)
  }

  /// Returns a warning for each add-on whose image a worker lacks and probably cannot pull.
  ///
  /// That is a worker with an archive of another release of the image, or one for whose
  /// architecture the default image is not published.
  static func warnings(for workers: [Worker], in cluster: ClusterSpec) -> [String] {
    guard !cluster.isEKS else { return [] }
    var warnings: [String] = []
    for addon in Addon.all where addon.isEnabled(cluster) {
      guard let needed = ImageReference(cluster.image(of: addon)) else { continue }
      let isDefault: Bool = cluster.addons.images[addon.name] == nil
      var hosts: [String] = []
      var others: Set<String> = []
      for worker in workers {
        let loaded: [ImageReference] = worker.images.compactMap { ImageReference($0) }
        guard !loaded.contains(needed) else { continue }
        let similar: [ImageReference] = loaded.filter { program(of: $0) == program(of: needed) }
        guard !similar.isEmpty || isDefault && worker.architecture == .x86 else { continue }
        hosts.append(worker.name)
        others.formUnion(similar.map(\.description))
      }
      guard !hosts.isEmpty else { continue }
      let found: String = others.isEmpty ? "" : ", only \(others.sorted().joined(separator: ", "))"
      warnings.append(
        "\(addon.name) needs the image \(needed), but the archives for \(PackageChecks.list(hosts)) "
          + "do not have it\(found): save it as images/NAME.tar in a directory among "
          + "spec.artifacts.sources"
      )
    }
    return warnings
  }

  /// Returns the last part of an image's name, which stays the same when its registry changes.
  private static func program(of image: ImageReference) -> Substring {
    (image.description.split(separator: "/").last ?? "").prefix { $0 != ":" }
  }
}
