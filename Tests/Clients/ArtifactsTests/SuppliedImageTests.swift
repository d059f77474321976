// SPDX-License-Identifier: Apache-2.0

import Platform
import TestTraits
import Testing
import Values

@testable import Artifacts

/// Archives of images in the user's directories.
@Suite(.needsLinux) struct SuppliedImageTests {
  private static func archive(_ files: [String: String]) -> [UInt8] {
    Tar.archive(
      files.map { Tar.Entry(path: $0.key, mode: 0o644, content: .file(Array($0.value.utf8))) }
    )
  }

  private static func index(_ annotations: String) -> String {
    #"{"schemaVersion": 2, "manifests": [{"digest": "sha256:0"}, {"annotations": {\#(annotations)}}]}"#
  }

  @Test(arguments: [
    // The forms that docker save, skopeo and ctr write.
    (
      ["manifest.json": #"[{"Config": "c", "RepoTags": ["web:2", "a.example:5000/x/y"]}]"#],
      ["a.example:5000/x/y:latest", "docker.io/library/web:2"], false
    ),
    (
      ["index.json": index(#""org.opencontainers.image.ref.name": "quay.io/team/web:v1""#)],
      ["quay.io/team/web:v1"], true
    ),
    (
      [
        "index.json": index(
          #""io.containerd.image.name": "quay.io/a/b:v1", "org.opencontainers.image.ref.name": "v1""#
        )
      ],
      ["quay.io/a/b:v1"], true
    ),
    (
      ["index.json": "{}", "./manifest.json": #"[{"RepoTags": null}, {"RepoTags": ["b/c:1"]}]"#],
      ["docker.io/b/c:1"], false
    ),
  ])
  func readsNames(files: [String: String], names: [String], isOCILayout: Bool) async throws {
    try await withScratchDirectory { directory in
      let path = "\(directory)/image.tar"
      // A layer before the manifest that is longer than the limit for files that are read.
      let layer = ["a-layer": String(repeating: "x", count: 5 << 20)]
      try Files.write(Self.archive(files.merging(layer) { $1 }), to: path)
      let found = try ArchivedNames(of: path)
      #expect(found.references.map(\.description) == names)
      #expect(found.isOCILayout == isOCILayout)
    }
  }

  private static let good = archive(["manifest.json": #"[{"RepoTags": ["a:1"]}]"#])

  private static let faulty: [String: [UInt8]] = [
    "it is not a tar archive": Array("hello".utf8),
    "it is not a tar archive, or damaged at byte 0": [UInt8](repeating: 7, count: 2000),
    "it is compressed: run gunzip on it": [0x1f, 0x8b, 8],
    "it is incomplete": Array(good.prefix(1024)),
    "it has neither manifest.json nor index.json": archive(["layer": "x"]),
    "it is not JSON": archive(["manifest.json": "[{]"]),
    "none of its images has a name, so pods cannot use them": archive([
      "index.json": index(#""org.opencontainers.image.ref.name": "v1""#)
    ]),
    "'a; reboot' is not an image's name": archive([
      "manifest.json": #"[{"RepoTags": ["a; reboot"]}]"#
    ]),
    "its manifest.json is too large": archive([
      "manifest.json": String(repeating: " ", count: 5 << 20)
    ]),
  ]

  @Test(arguments: faulty.keys.sorted())
  func reportsUnusableArchives(why: String) async throws {
    try await withScratchDirectory { directory in
      let path = "\(directory)/images/image.tar"
      try Files.makeDirectory("\(directory)/images")
      try Files.write(Self.faulty[why] ?? [], to: path)
      let failure = await #expect(throws: Failure.self) {
        try await ArtifactStore(cache: "\(directory)/cache").images(
          for: .amd64,
          release: KubernetesVersion(1, 20, 2),
          sources: [.published, .directory(directory)]
        )
      }
      #expect(failure?.what == "\(path) is not an archive of images")
      #expect(failure?.why == why)
    }
  }

  @Test func findsTheArchivesOfAnArchitecture() async throws {
    try await withScratchDirectory { directory in
      let store = ArtifactStore(cache: "\(directory)/cache")
      func write(_ name: String, to path: String) throws {
        try Files.makeDirectory("\(directory)/\(path)".parentDirectory)
        try Files.write(
          Self.archive(["manifest.json": #"[{"RepoTags": ["\#(name)"]}]"#]),
          to: "\(directory)/\(path)"
        )
      }
      func names(_ architecture: Architecture) async throws -> [String] {
        try await store.images(
          for: architecture,
          release: KubernetesVersion(1, 20, 2),
          sources: [.directory(directory), .build]
        )
        .flatMap { $0.references.map(\.familiar) }
      }
      try write("web:1", to: "amd64/images/web.tar")
      try write("web:2", to: "386/images/web.tar")
      try write("all:1", to: "images/all.tar")
      try write("note:1", to: "images/note.txt")
      #expect(try await names(.amd64) == ["web:1", "all:1"])
      #expect(try await names(.x86) == ["web:2", "all:1"])
      #expect(try await names(.arm64) == ["all:1"])
      // A changed archive is read again.
      try write("all:10", to: "images/all.tar")
      #expect(try await names(.arm64) == ["all:10"])

      try write("web:1", to: "images/other.tar")
      #expect(try await names(.amd64) == ["web:1", "all:10"])
      try Files.write(
        Self.archive(["manifest.json": #"[{"RepoTags": ["b:1", "web:1"]}]"#]),
        to: "\(directory)/images/other.tar"
      )
      let failure = await #expect(throws: Failure.self) { try await names(.amd64) }
      #expect(failure?.what == "two archives have the image docker.io/library/web:1")
    }
  }

  @Test(
    arguments: [
      ("coredns.tar", "dns:1", true, false), ("386/coredns.tar", "dns:1", true, false),
      ("amd64/coredns.tar", "dns:1", false, false), ("busybox.tar", "busybox:1.37", true, false),
      ("busybox.tar", BusyboxImage.reference, false, false),
      ("386/pause.tar", "k8s.gcr.io/pause:3.2", false, false),
      ("kube-proxy.tar", "k8s.gcr.io/kube-proxy:v1.20.2", false, false),
      ("other.tar", "web:1", false, true), ("backup.tar", nil, false, true),
    ] as [(String, String?, Bool, Bool)]
  )
  func anArchiveBesideTheBinaries(path: String, image: String?, isLoaded: Bool, warns: Bool)
    async throws
  {
    try await withScratchDirectory { directory in
      let source = "\(directory)/source"
      for (path, image) in [("images/web.tar", "web:1"), (path, image)] as [(String, String?)] {
        var files: [String: String] = ["name": path]
        files["manifest.json"] = image.map { #"[{"RepoTags": ["\#($0)"]}]"# }
        try Files.makeDirectory("\(source)/\(path)".parentDirectory)
        try Files.write(Self.archive(files), to: "\(source)/\(path)")
      }
      let store = ArtifactStore(cache: "\(directory)/cache")
      let log = EventLog()
      let images = try await store.images(
        for: .x86,
        release: KubernetesVersion(1, 20, 2),
        sources: [.directory(source)],
        progress: log.sink
      )
      #expect(images.dropFirst().map(\.path) == (isLoaded ? ["\(source)/\(path)"] : []))
      #expect(
        log.notes.map { $0.contains("do not load \(source)/\(path)") } == (warns ? [true] : [])
      )
      // A file is either the user's image or one of the two that every cluster needs.
      let own = store.ready(request(.pause, .busybox, architecture: .x86), [.directory(source)])
      #expect(!isLoaded || own.isEmpty)
    }
  }
}
