// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing

/// `install_missing` of scripts/lib.sh must also prepare a machine that already has other packages.
@Suite(.needsRoot) struct InstallMissingTests {
  private static let root = #filePath.split(separator: "/").dropLast(4).joined(separator: "/")

  /// `binary` is what the package's command already links to.
  @Test(arguments: [
    ("/nonexistent", "tool", "tool"),
    ("/bin/sh", "tool", ""),
    ("/nonexistent", "tool-static", "tool-static"),
    ("/bin/sh", "tool-static", "tool-static"),
    ("/bin/busybox", "tool-static", ""),
  ])
  func `a package is installed unless its command exists with the same linkage`(
    binary: String,
    package: String,
    installed: String
  ) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let recorder = """
      #!/bin/sh
      for last; do :; done
      [ "$1" != install ] || printf %s "$last" >"${0%/*}/installed"
      """
    try scratch.write(recorder, to: "apt-get", mode: 0o755)
    try scratch.write("", to: "installed")
    let script = """
      cd "$1"
      ln -s "$3" "$2/some-tool"
      PATH=$2:$PATH XDG_CACHE_HOME=$2
      . scripts/lib.sh
      install_missing "some-tool:$4"
      """
    let result = try await Command.run(
      ["sh", "-ec", script, "sh", "/\(Self.root)", scratch.path, binary, package]
    )
    try #require(result.exitCode == 0, "\(result.error)")
    #expect(try scratch.text(of: "installed") == installed)
  }
}
