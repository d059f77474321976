// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// The mounts that let the operator run Kubewright on a lab machine: this binary, the topology's
/// directory with the cluster's spec, keys and state, and the cache.
struct OperatorMounts: Sendable, Equatable {
  /// The directory of the binary on the machine.
  static let directory = "/opt/kubewright"

  /// The directory of Swift's libraries on the machine; the binary looks for them beside itself.
  static let libraries = directory + "/lib"

  /// The topology's directory, absolute; the machine has it under the same path, because specs contain
  /// absolute paths.
  let workspace: String?
  let cache: String

  /// - Throws: `Failure` (`state`) if the running binary cannot be found.
  func binds() async throws -> [BindMount] {
    guard let binary = realpath("/proc/self/exe", nil) else {
      throw Failure(
        .state,
        "cannot find the running kubewright binary",
        why: "there is no /proc/self/exe"
      )
    }
    defer { free(binary) }
    var binds = [
      BindMount(
        source: String(cString: binary),
        target: Self.directory + "/kubewright",
        isReadOnly: true,
        link: "/usr/local/bin/kubewright"
      ),
      BindMount(source: cache, target: "/root/.cache/kubewright", isReadOnly: false),
    ]
    if let workspace {
      binds.append(
        BindMount(
          source: workspace,
          target: workspace,
          isReadOnly: false,
          link: Self.directory + "/lab"
        )
      )
    }
    let maps = try await LocalCommand("cat", "/proc/\(getpid())/maps").run(
      "list the libraries of this process"
    )
    if let library = Self.libraryDirectory(maps: maps) {
      binds.append(BindMount(source: library, target: Self.libraries, isReadOnly: true))
    }
    return binds
  }

  /// Returns the directory of the Swift libraries that this process uses; nil if they are in the
  /// binary or in a system directory.
  static func libraryDirectory(maps: String) -> String? {
    let name = "/libswiftCore.so"
    let line = maps.split(separator: "\n").first { $0.hasSuffix(name) }
    guard let line, let start = line.firstIndex(of: "/") else { return nil }
    let directory = line[start...].dropLast(name.count)
    return ["/lib", "/usr/lib"].contains(String(directory)) || directory.hasPrefix("/usr/lib/x86")
      ? nil : String(directory)
  }
}
