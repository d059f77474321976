// SPDX-License-Identifier: Apache-2.0

package import Values

/// The real location of a host's state directory.
///
/// Some hosts lose their root file system at every reload. Their state directory is a symlink to a
/// persistent directory, which may be in a flash image.
struct StateLocation: Equatable {
  /// The link's id; scripts create the link before the first step, and remove it after the last.
  static let linkID = ResourceID(kind: Link.kind, name: HostScript.stateDirectory)

  let target: String
  var image: FlashImage?

  /// Whether a resource is the state directory's link or image, which no step may remove because
  /// the manifest is stored there.
  static func includes(_ id: ResourceID) -> Bool { id == linkID || id.kind == FlashImage.kind }

  /// Shell statements that make `$state` a link to `target`.
  var settling: String {
    (image?.mounting ?? "") + "home=\(Shell.quote(target))\n"
      + Shell.library(PackageResources.state_folder_sh) + "\n"
  }
}

extension StateLocation {
  /// Returns nil if the host needs no link.
  init?(in desired: [Resource]) {
    for case .link(let link) in desired where link.path == HostScript.stateDirectory {
      self.init(target: link.target, image: FlashImage(in: desired))
      return
    }
    return nil
  }
}

extension HostScript {
  /// Returns a script that prints the `digests` that the host's cache has, one per line.
  ///
  /// A shared binary also counts if it is installed under one of its paths.
  ///
  /// The cache has only verified files. The script deletes those that `desired` does not need, such
  /// as earlier releases and leftovers of interrupted runs. `desired` must therefore list all
  /// resources of the host.
  package static func cached(_ digests: [Digest], desired: [Resource]) -> String {
    let shared = SharedBinary.all(in: desired)
    let tests = digests.map { digest -> String in
      let isCached = "[ -f \(Shell.quote(cachePath(digest))) ]"
      let test = shared[digest].map { "{ \(isCached) || \($0.search); }" } ?? isCached
      return "\(test) && printf '%s\\n' \(digest.hex)\n"
    }
    let searching =
      shared.isEmpty
      ? "" : "\(Shell.library(PackageResources.sha256_sh))\n\(SharedBinary.functions)\n"
    let settling = StateLocation(in: desired).map { "state=\(stateDirectory)\n" + $0.settling }
    var wanted: Set<String> = []
    for case .binary(let binary) in desired {
      wanted.insert(binary.digest.hex)
      // An archive's download has this name until it is complete.
      if let member = binary.member { wanted.insert(member.key.hex) }
    }
    return (settling ?? "") + Shell.library(PackageResources.cache_sh) + "\n"
      + "keep_cached \(Shell.command(["\(stateDirectory)/cache"] + wanted.sorted()))\n"
      + searching + tests.joined() + "exit 0\n"
  }

  /// Reads the output of a script that prints one digest per line.
  package static func parse(digests output: String) -> Set<Digest> {
    Set(output.byteLines.compactMap { Digest(hex: $0) })
  }
}
