// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Resources
import Values

extension HostContext {
  /// Falls back to the host's installed files for optional artifacts that no source has now.
  ///
  /// Components then render the same resources as with a working source, so a failed download
  /// removes nothing. A missing image archive of the user counts as removed from the spec, unless a
  /// directory that may contain it cannot be read.
  package mutating func keep(_ manifest: [ManifestEntry], hasUnreadDirectory: Bool) {
    installed = Set(manifest.map(\.id.atUsualPath))
    for tool in EtcdSnapshots.tools(of: cluster) { keep(tool, in: Layout.binaries) }
    let ours: [String: String] = [
      Catalog.standard.fact(.pauseImage, at: minor): "pause.tar",
      ShellImage.delivered: "busybox.tar",
    ]
    let supplied: [ImageReference] = binaries.values.flatMap(\.images)
    for entry in manifest where entry.id.kind == ContainerImage.kind {
      if let file = ours[entry.id.name] { keep(file, in: Layout.images) }
      let names: [String] = [entry.id.name] + entry.values("alias")
      let images: [ImageReference] = names.compactMap { ImageReference($0) }
      guard hasUnreadDirectory, let first = images.first, !images.contains(where: supplied.contains)
      else { continue }
      keep(first.fileName + ".tar", in: Layout.images, images: images)
    }
  }

  private mutating func keep(_ name: String, in directory: String, images: [ImageReference] = []) {
    let id = ResourceID(kind: Binary.kind, name: "\(directory)/\(name)")
    guard binaries[name] == nil, installed.contains(id) else { return }
    var file = BinaryFile(digest: Digest(of: id.name), size: 0, source: "", images: images)
    file.isKept = true
    binaries[name] = file
  }
}

extension ResourceID {
  /// The ID without the flash directory prefix that switches store their files under.
  package var atUsualPath: ResourceID {
    ResourceID(kind: kind, name: String(name.trimmingPrefix(Layout.flash)))
  }
}
