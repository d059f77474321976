// SPDX-License-Identifier: Apache-2.0

import Platform
import TestSupport
import TestTraits
import Testing
import Values

@testable import Artifacts

@Suite(.needsLinux, .needsPackages) struct PauseBinaryTests {
  /// Runs the binary as the parent of a process that it has not started, as in a pod.
  private static let script = """
    ended() { case $(cat "/proc/$1/stat" 2>/dev/null) in *') Z '* | '') ;; *) return 1 ;; esac; }
    sh -c 'sleep 600 >/dev/null 2>&1 & echo $! >"$0.child"; exec "$0"' "$1" &
    pause=$!
    until grep -q 'SigIgn:.*[13579bdf]....$' "/proc/$pause/status" \\
      && grep -q '^State:.S' "/proc/$pause/status"; do
      ! ended $pause || exit 1
      sleep 0.05
    done
    read -r child <"$1.child"
    kill "$child"
    until ended "$child"; do sleep 0.05; done
    for _ in $(seq 200); do [ ! -e "/proc/$child" ] || sleep 0.05; done
    [ ! -e "/proc/$child" ] || echo zombie
    kill -WINCH $pause && kill "-$2" $pause
    wait $pause
    """

  #if os(Linux)
  @Test("it reaps children, and exits with 0 for a signal", arguments: ["TERM", "INT"])
  func runs(_ signal: String) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let machine = try await Command.run("uname", "-m").output
    let binary = PauseBinary.bytes(for: machine.hasPrefix("x86_64") ? .amd64 : .arm64)
    let path = "\(scratch.path)/pause"
    try Files.write(try #require(binary), to: path)
    try await Command.run("chmod", "+x", path)
    let result = try await Command.run("sh", "-c", Self.script, "sh", path, signal)
    #expect(result.exitCode == 0 && result.output.isEmpty, "\(result.output)\(result.error)")
  }
  #endif

  @Test("its archive has the name that runtimes look for", arguments: [Architecture.amd64, .arm64])
  func archive(_ architecture: Architecture) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let store = ArtifactStore(cache: scratch.path)
    var request = ArtifactRequest(
      version: KubernetesVersion(1, 34, 3),
      architecture: architecture,
      needed: []
    )
    let image = try #require(try store.builtInPauseImage(for: request))
    let manifest = try await Command.run("tar", "-xOf", image.path, "manifest.json").output
    #expect(manifest.contains("\"registry.k8s.io/pause:3.10.1\""))
    // A damaged file is written again.
    try Files.write([0], to: image.path)
    #expect(try store.builtInPauseImage(for: request) == image)
    #expect(try Files.digest(of: image.path) == image.digest)
    let path = "\(scratch.path)/pause"
    try Files.write(try #require(PauseBinary.bytes(for: architecture)), to: path)
    try ELFHeader.check(path, is: architecture, name: .pause)
    request.architecture = .arm
    #expect(try store.builtInPauseImage(for: request) == nil)
  }
}
