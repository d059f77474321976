// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Runs commands that fetch, build and pack binaries.
enum Tool {
  /// Runs `name` and returns its standard output; see `LocalCommand`.
  /// - Throws: `Failure(.artifact)` with `purpose` and the last lines of standard error.
  static func output(
    _ name: String,
    _ arguments: [String],
    environment: [String: String?] = [:],
    directory: String? = nil,
    purpose: String,
    takes: (String) async -> Bool = { _ in false }
  ) async throws -> String {
    let command = LocalCommand([name] + arguments, environment: environment, directory: directory)
    let outcome = try await command.outcome(takes: takes)
    guard outcome.exitCode == 0 else {
      throw Failure(
        .artifact,
        "\(purpose) failed: \(name) exited with code \(outcome.exitCode)",
        why: outcome.error
      )
    }
    return outcome.output
  }

  /// Returns the path of the command `name`, if it is in PATH.
  static func path(of name: String) -> String? {
    Files.executable(name, in: getenv("PATH").map { String(cString: $0) } ?? "/usr/bin:/bin")
  }
}

/// A command or file that a build needs, and the Debian package that has it.
struct Prerequisite: Sendable, Equatable {
  let path: String
  let package: String

  static let apt = Self(path: "apt-get", package: "apt")
  static let dpkg = Self(path: "dpkg-deb", package: "dpkg")
  static let dpkgSource = Self(path: "dpkg-source", package: "dpkg-dev")
  static let go = Self(path: "go", package: "golang-go")
  static let keyring = Self(
    path: "/usr/share/keyrings/debian-archive-keyring.gpg",
    package: "debian-archive-keyring"
  )

  /// Returns the prerequisites for building static C code for `architecture`; nil if this machine
  /// cannot build it.
  static func compiler(for architecture: Architecture) -> [Self]? {
    let gcc = Self(path: "gcc", package: "gcc")
    return switch architecture {
    case .amd64:
      [gcc, Self(path: "/usr/lib/x86_64-linux-gnu/libc.a", package: "libc6-dev")]
    case .x86: [gcc, Self(path: "/usr/lib32/libc.a", package: "gcc-multilib")]
    case .arm64, .arm: nil
    }
  }

  /// Needed to fetch and unpack Debian's binary packages.
  static let packages = [apt, dpkg, keyring]

  var isInstalled: Bool {
    path.hasPrefix("/") ? Files.exists(path) : Tool.path(of: path) != nil
  }

  /// Checks that all of `wanted` are installed; if `installing` is true, installs the missing ones.
  /// - Throws: `Failure(.artifact)` naming the missing packages.
  static func check(
    _ wanted: [Self],
    for purpose: String,
    installing: Bool,
    progress: ArtifactEventSink
  ) async throws {
    let missing = wanted.filter { !$0.isInstalled }
    if missing.isEmpty { return }
    let packages = missing.map(\.package).joined(separator: " ")
    guard installing, !missing.contains(apt) else {
      throw Failure(
        .artifact,
        "\(purpose) needs packages that are not installed: \(packages)",
        remedy: missing.contains(apt)
          ? "build on Debian, or add a mirror or a directory of binaries to spec.artifacts.sources"
          : "apt-get install \(packages)"
      )
    }
    guard geteuid() == 0 else {
      throw Failure(
        .artifact,
        "only root can install \(packages)",
        remedy: "sudo apt-get install \(packages)"
      )
    }
    await progress(.started(stage: "install \(packages)"))
    _ = try await Tool.output(
      "apt-get",
      ["install", "--yes", "--quiet", "--no-install-recommends"] + missing.map(\.package),
      environment: ["DEBIAN_FRONTEND": "noninteractive"],
      purpose: "installing \(packages)"
    )
  }
}
