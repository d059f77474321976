// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing

/// Packages that Kubewright installed and that other software uses by now, with the real dpkg.
@Suite(.needsRoot) struct PackageRemovalTests {
  /// A host with these packages, which depend on others.
  private static func sandbox(
    _ userland: Userland,
    _ packages: KeyValuePairs<String, String>
  ) async throws -> Sandbox {
    let sandbox = try await Sandbox(userland)
    try sandbox.write(
      packages.map { name, needed in
        """
        Package: \(name)
        Status: install ok installed
        Maintainer: nobody
        Architecture: all
        Version: 1
        Description: a test
        \(needed.isEmpty ? "" : "Depends: \(needed)\n")

        """
      }.joined(),
      to: "/var/lib/dpkg/status"
    )
    let directories = ["info", "updates"].map { "\(sandbox.root)/var/lib/dpkg/\($0)" }
    try await Command.run(["mkdir"] + directories)
    try sandbox.write("#!/bin/sh\necho \"$*\" >>/stub/apt\n", to: "/stub/apt-get", mode: 0o755)
    return sandbox
  }

  private static func entry(_ package: String) -> ManifestEntry {
    ManifestEntry(id: ResourceID(kind: "package", name: package), fields: ["manager=apt"])
  }

  private static func removal(of package: String) -> String {
    HostScript.reset(cluster: "demo", manifest: [entry(package)])
  }

  @Test("a package that others need stays, and its service runs", arguments: Userland.wrappable)
  func needed(_ userland: Userland) async throws {
    let sandbox = try await Self.sandbox(
      userland,
      ["containerd": "", "docker.io": "containerd (>= 1)", "tini": ""]
    )
    try sandbox.write("[Service]\n", to: "/etc/systemd/system/containerd.service")
    let unit = ManifestEntry(
      id: ResourceID(kind: "unit", name: "containerd.service"),
      fields: ["@prior=-"]
    )
    let directory = ManifestEntry(
      id: ResourceID(kind: "directory", name: "/var/lib/containerd"),
      fields: ["contents=ours", "@prior=N", "@made=0"]
    )
    try sandbox.write("", to: "/var/lib/containerd/image-of-docker")
    // The latest entry goes first, so the directory was made before the package.
    let script = HostScript.reset(
      cluster: "demo",
      manifest: [directory, Self.entry("containerd"), unit]
    )
    let result = try await sandbox.run(script)
    #expect(result.exitCode == 0, "\(Unexpected(result))")
    #expect(!sandbox.exists("/stub/apt") && sandbox.exists("/var/lib/containerd/image-of-docker"))
    #expect(
      sandbox.unitCalls().suffix(2) == ["enable containerd.service", "start containerd.service"]
    )
    let notes = result.output.split(separator: "\n").compactMap {
      HostScript.parse(resultLine: String($0))?.message
    }
    #expect(
      notes.filter { !$0.isEmpty } == [
        "containerd stays, because others need it: docker.io depends on containerd (>= 1)."
      ]
    )
    _ = try await sandbox.run(Self.removal(of: "tini"))
    #expect(sandbox.text(of: "/stub/apt")?.hasSuffix(" purge tini\n") == true)
  }

  @Test(
    "Docker's data stay if others have any there",
    arguments: [
      ("volumes/metadata.db", "purge"), ("volumes/mine/_data/x", "remove"),
      ("containers/c1/config.v2.json", "remove"),
    ]
  )
  func data(_ path: String, _ verb: String) async throws {
    let sandbox = try await Self.sandbox(.dash, ["docker.io": ""])
    try sandbox.write("", to: "/var/lib/docker/\(path)")
    let result = try await sandbox.run(Self.removal(of: "docker.io"))
    #expect(result.exitCode == 0, "\(Unexpected(result))")
    #expect(sandbox.text(of: "/stub/apt")?.hasSuffix(" \(verb) docker.io\n") == true)
  }
}
