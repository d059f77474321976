// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import Spec
import Values

/// Images that hosts load from archives, so that they need no registry.
struct PreloadedImages: Component {
  /// Empty if there are no archives.
  let archives: [Resource]
  let images: [Resource]
  /// The images that are loaded before the kubelet starts, because its first pods may need them.
  let first: [Resource]

  static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isWorker else { return [] }
    let engine = context.host.runtime.engine
    return try Self(context, engine: engine.rawValue).images.staged(.workers)
  }

  private struct Archive {
    var file: String
    /// The image references; there is at least one.
    var references: [String]
    var isOCILayout: Bool? = false
    var reason: String
  }

  /// Collects the images for `engine`, a value of `ContainerImage.engine`.
  /// - Throws: `Failure` (`artifact`) for an archive that the engine cannot load.
  init(_ context: HostContext, engine: String) throws {
    let wanted = try Self.archives(context, engine: engine).filter { context.loads($0.file) }
    guard !wanted.isEmpty else {
      archives = []
      images = []
      first = []
      return
    }
    let directory = Resource.directory(
      Directory(
        path: Layout.images,
        ownsContents: true,
        reason: "Archives of images that need no registry."
      )
    )
    archives =
      [directory]
      + wanted.compactMap { archive in
        try? context.binary(
          archive.file,
          in: Layout.images,
          mode: 0o644,
          reason: "The image \(archive.references[0]) as an archive."
        )
      }
    images = wanted.map { archive in
      .image(
        ContainerImage(
          reference: archive.references[0],
          aliases: Array(archive.references.dropFirst()),
          archive: "\(Layout.images)/\(archive.file)",
          isOCILayout: archive.isOCILayout,
          engine: engine,
          storageDriver: engine == ContainerImage.crio ? context.crio.storageDriver.rawValue : "",
          reason: archive.reason
        )
      )
    }
    first = zip(wanted, images).filter { $0.0.references != [ShellImage.delivered] }.map(\.1)
  }

  /// Returns the archives that every cluster needs, and those of the user, which take precedence.
  private static func archives(_ context: HostContext, engine: String) throws -> [Archive] {
    let supplied = context.binaries.filter { !$0.value.images.isEmpty }.sorted { $0.key < $1.key }
    let names = Set(supplied.flatMap { $0.value.images.map(\.description) })
    let needed = [
      Archive(
        file: "pause.tar",
        references: [Catalog.standard.fact(.pauseImage, at: context.minor)],
        reason: "Holds each pod's namespaces."
      ),
      Archive(
        file: "busybox.tar",
        references: [ShellImage.delivered],
        reason: "Runs the pods of `kubewright verify`, and creates folders for volumes."
      ),
    ]
    return try needed.filter { !names.contains($0.references[0]) }
      + supplied.map { file, archive in
        guard engine != Docker.name || !archive.isOCILayout else {
          throw Failure(
            .artifact,
            host: context.host.name,
            "Docker Engine cannot load \(archive.source)",
            why: "it is an OCI image layout",
            remedy: "save it again with docker save, or skopeo copy … docker-archive:FILE:NAME"
          )
        }
        return Archive(
          file: file,
          references: archive.images.map {
            engine == Docker.name ? $0.familiar : $0.description
          },
          isOCILayout: archive.isKept ? nil : archive.isOCILayout,
          reason: "Provided by you, so that hosts need no registry."
        )
      }
  }
}

extension HostContext {
  /// Whether the host loads this image archive.
  ///
  /// Built-in archives are skipped for CRI-O on Amazon Linux, which has no skopeo package to load
  /// them.
  fileprivate func loads(_ archive: String) -> Bool {
    guard let file = binaries[archive] else { return false }
    return !(file.isBuiltIn && host.runtime.engine == .crio && facts.osID == "amzn")
  }

  /// The minor's pause image, unless the sources have only that of another minor.
  ///
  /// All pause images are equivalent, and a node that cannot pull its pause image starts no pod.
  var pauseImage: String {
    let usual: String = Catalog.standard.fact(.pauseImage, at: minor)
    let supplied: Set<String> = Set(binaries.values.flatMap(\.images).map(\.description))
    guard !loads("pause.tar"), !supplied.contains(usual) else { return usual }
    let all: [String] = Catalog.standard.minors.map { Catalog.standard.fact(.pauseImage, at: $0) }
    return all.last(where: supplied.contains) ?? usual
  }
}

/// Images with busybox, for pods that need a shell.
package enum ShellImage {
  /// The preloaded image, if a source of binaries has it.
  package static let delivered = "kubewright.local/busybox:1"
  /// The image that nodes pull otherwise.
  package static let published = Catalog.standard.fact(.testImage, at: minor)
  /// The image that earlier versions of Kubewright named, which old bundles and directories still
  /// contain.
  package static let previous = Catalog.standard.previous(.testImage, at: minor)

  private static let minor = Catalog.standard.newest.minor
}

extension ShellImage {
  /// The busybox images that Kubewright's pods can use, in order of preference.
  package static let usable = [delivered, published, previous].compactMap(\.self)

  /// Returns the best of the images that are `present`, or else the one that nodes can pull.
  package static func best(of present: Set<String>) -> String {
    usable.first(where: present.contains) ?? published
  }
}
