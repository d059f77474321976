// SPDX-License-Identifier: Apache-2.0

import Values

/// Binaries of a host that have the same contents, such as the components in hyperkube.
///
/// The host stores them once, as hard links. Each name is still a `Binary`, which is replaced
/// together with its unit. During an upgrade, the other names keep the previous file.
struct SharedBinary: Sendable {
  private let digest: Digest
  private let paths: [String]

  /// Returns the binaries among a host's resources that can be hard links to one file.
  ///
  /// They must have the same mode, because hard links share it. None may be replaceable by other
  /// software, because overwriting one link would change all of them.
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

  /// A command that succeeds if the binary is already installed at one of `paths`, so that no
  /// upload is needed.
  var search: String { "find_installed \(names)" }

  /// Returns the statements that install the shared binary at `binary.path`.
  func installation(of binary: Binary) -> String {
    let place = ManagedPath(binary.path)
    let path = Shell.quote(binary.path)
    let cached = HostScript.cachePath(digest)
    let fetching = Shell.command([cached, digest.hex, binary.url ?? "-", binary.path])
    // The shell functions are defined inline, because only these steps need them. The
    // `is_same_file` case exists because mv fails if source and target are hard links to one file.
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
