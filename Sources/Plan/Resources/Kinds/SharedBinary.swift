// SPDX-License-Identifier: Apache-2.0

import Values

/// Binaries of a host that have the same contents, such as the components in hyperkube.
///
/// The host stores them once, as hard links. Each name is still a `Binary`, which is replaced
/// together with its unit. During an upgrade, the other names keep the previous file.
struct SharedBinary: Sendable {
  private let digest: Digest
  private let paths: [String]

  /// Returns the shared binaries among all resources of a host.
  ///
  /// Links have one mode. Other software that overwrites one of them would change all.
  static func all(in desired: [Resource]) -> [Digest: Self] {
    var groups: [Digest: [Binary]] = [:]
    for case .binary(let binary) in desired { groups[binary.digest, default: []].append(binary) }
    return groups.compactMapValues { group in
      guard group.count > 1, let first = group.first,
        group.allSatisfy({ $0.mode == first.mode && !$0.mayBeReplaced })
      else { return nil }
      return Self(digest: first.digest, paths: group.map(\.path))
    }
  }

  private var names: String {
    Shell.command([digest.hex] + paths.flatMap { [$0, Binary.seal(of: $0)] })
  }

  /// A command that succeeds if one of the names has the contents, so that no upload is needed.
  var search: String { "find_installed \(names)" }

  /// Returns the statements that install one of the names.
  func installation(of binary: Binary) -> String {
    let place = ManagedPath(binary.path)
    let path = Shell.quote(binary.path)
    let cached = HostScript.cachePath(digest)
    let fetching = Shell.command([cached, digest.hex, binary.url ?? "-", binary.path])
    // Only these steps need the functions, so the steps define them. mv rejects two links to one
    // file.
    return """
      \(Self.functions)
      \(search) || cached \(fetching) || return 1
      if is_same_file "$installed" \(path); then
      chown root:root \(path) && chmod \(binary.mode) \(path) || return 1
      else
      \(place.fresh)take_shared \(Shell.command([cached, String(binary.size)])) || return 1
      \(place.place(mode: binary.mode, owner: "root", group: "root"))fi
      rm -f \(Shell.quote(cached)) || return 1
      seal_links \(path) \(names) || return 1

      """
  }

  static let functions = Shell.library(PackageResources.shared_binaries_sh)
}
