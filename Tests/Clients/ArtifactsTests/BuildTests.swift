// SPDX-License-Identifier: Apache-2.0

import Platform
import TestTraits
import Testing
import Values

@testable import Artifacts

@Suite(.needsLinux, .needsPackages) struct BuildTests {
  @Test(arguments: [
    ("3.4.23-4+b4", "3.4.23"), ("1:1.35.0-4+deb12u1+b1", "1.35.0"), ("1.1.1+ds1-3+b5", "1.1.1"),
    ("1.20.5+really1.20.2-1.1+deb12u1", "1.20.2"), ("1.32.3~rc1-1", "1.32.3"), ("2.0", "2.0"),
  ])
  func readsDebianVersions(version: String, upstream: String) {
    #expect(DebianArchive.upstream(version) == upstream)
  }

  /// Returns a script with the names of a commit, as `git archive` writes them.
  private static func archived(_ names: String) -> [String: String] {
    let script: String =
      "  if [[ '%' == \"%\" ]]; then\n    # for example 'tag: v1.8.3'\n"
      + "    if [[ '\(names)' =~ tag ]]; then\n"
    return ["hack/lib/version.sh": script]
  }

  /// A tag's change log ends at the release before it.
  private static let changeLogs: [String: String] = [
    "CHANGELOG/CHANGELOG-1.20.md": "# v1.20.1\n", "CHANGELOG/CHANGELOG-1.9.md": "# v1.9.9\n",
  ]

  private static let trees: [([String: String], Bool)] = [
    (["debian/changelog": "kubernetes (1.20.5+really1.20.2-1) unstable\n\n  * x\n"], true),
    (archived("tag: v1.20.2"), true),
    (archived("HEAD -> release-1.20, tag: v1.20.3-rc.0, tag: v1.20.2"), true),
    (archived("$Format:%D$"), false), (archived(""), false),
  ]

  @Test(arguments: trees)
  func acceptsTheSourceOfTheRelease(files: [String: String], isStated: Bool) async throws {
    try await withScratchDirectory { directory in
      let tree = try makeTree(in: directory, files.merging(Self.changeLogs) { $1 })
      let found: Bool = try await tree.confirm(KubernetesVersion(1, 20, 2))
      #expect(found == isStated)
    }
  }

  private static let unfitTrees: [([String: String], String)] = [
    (archived("tag: v1.20.2"), "is v1.20.2, not v1.20.3"),
    (["CHANGELOG-1.11.md": ""], "is 1.11, not v1.20.3"),
    (["go.mod": "go 1.999\n"], "building Kubernetes v1.20.3 needs Go 1.999 or newer"),
  ]

  @Test(arguments: unfitTrees)
  func checksTheTreeAndGoFirst(files: [String: String], message: String) async throws {
    try await withScratchDirectory { directory in
      let tree = try makeTree(in: directory, files)
      let failure = await #expect(throws: Failure.self) {
        try await ArtifactStore(cache: "\(directory)/cache").build(
          request(.etcd, .kubelet, version: KubernetesVersion(1, 20, 3)),
          tree: tree.directory,
          installPrerequisites: false,
          progress: EventLog().sink
        )
      }
      #expect(failure?.kind == .artifact)
      #expect(failure?.what.hasSuffix(message) == true)
      #expect(!Files.exists("\(directory)/cache/apt"))
    }
  }

  @Test(arguments: [
    ("go version go1.11 linux/amd64", 11), ("go version go1.19.8 linux/386", 19),
    ("go version go1.26rc1 linux/amd64", 26), ("go version devel go1.27-0a1b Mon Jan 4", 27),
  ])
  func readsTheReleaseOfGo(text: String, minor: Int) {
    #expect(GoToolchain.release(in: text) == Minor(1, minor))
  }

  /// The archive has another release, so that the build ends after it has read the tree.
  @Test(arguments: [true, false], [true, false])
  func readsASourceArchive(isPublished: Bool, hasTopDirectory: Bool) async throws {
    try await FakeUpstream.with { upstream in
      try await withScratchDirectory { directory in
        let tree = try makeTree(in: directory, Self.archived("tag: v1.12.5"))
        let archive: String = "\(directory)/source.tar.gz"
        let members: [String] = hasTopDirectory ? [directory, "tree"] : [tree.directory, "."]
        _ = try await Tool.output("tar", ["-czf", archive, "-C"] + members, purpose: "packing")
        let bytes: [UInt8] = try Files.read(archive)
        let path: String = "v1.12.4/kubernetes-src.tar.gz"
        try upstream.put(bytes, at: path)
        try upstream.put(Array(Digest(of: bytes).hex.utf8), at: "\(path).sha256")
        var site = ArtifactStore(cache: "\(directory)/cache")
        site.publishedSite = try DownloadSite(mirror: upstream.base)
        let store: ArtifactStore = site
        let failure = await #expect(throws: Failure.self) {
          try await store.build(
            request(.kubelet, version: KubernetesVersion(1, 12, 4)),
            tree: isPublished ? nil : archive,
            installPrerequisites: false,
            progress: EventLog().sink
          )
        }
        #expect(failure?.what.hasSuffix("is v1.12.5, not v1.12.4") == true)
        #expect(upstream.requests.contains("/\(path)") == isPublished)
        #expect(!Files.exists("\(directory)/cache/work/source"))
      }
    }
  }

  @Test(.timeLimit(.minutes(10))) func downloadsDoNotWaitForABuild() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet"), as: "kubelet")
      try await withScratchDirectory { cache in
        let log = EventLog()
        let stored = try await CacheLock.hold(cache, for: .builds, progress: log.sink) {
          try await ArtifactStore(cache: cache).ensure(
            request(.kubelet),
            sources: [.mirror(upstream.base), .build],
            progress: log.sink
          )
        }
        #expect(stored[.kubelet] != nil)
        #expect(!log.notes.contains { $0.hasPrefix("waiting") })
      }
    }
  }

  @Test(arguments: [("kube-openapi", true), ("code-generator", false)])
  func findsTheOpenAPIGenerator(project: String, reports: Bool) async throws {
    try await withScratchDirectory { directory in
      let path: String = "vendor/k8s.io/\(project)/cmd/openapi-gen"
      let tree = try makeTree(in: directory, ["\(path)/main.go": ""])
      let command = try #require(tree.openAPIGenerator)
      #expect(tree.lacksOpenAPI && command.rawValue == path)
      #expect(command.reportFlags(in: "/out").contains("-r") == reports)
    }
  }

  @Test(arguments: [
    (KubernetesVersion(1, 15, 3), "the source tree "),
    (KubernetesVersion(1, 17, 0), "Kubernetes v1.17.0"),
    (KubernetesVersion(1, 20, 2), "Kubernetes v1.20.2"),
  ])
  func reportsASourceWithoutHyperkube(
    version: KubernetesVersion,
    what: String
  ) async throws {
    try await withScratchDirectory { directory in
      let tree = try makeTree(in: directory, [:])
      let failure = await #expect(throws: Failure.self) {
        try await ArtifactStore(cache: "\(directory)/cache").build(
          request(.kubelet, .hyperkube, version: version),
          tree: tree.directory,
          installPrerequisites: false,
          progress: EventLog().sink
        )
      }
      #expect(failure?.kind == .invalidInput)
      #expect(failure?.what.hasPrefix(what) == true)
      #expect(failure?.what.hasSuffix(" has no hyperkube") == true)
      #expect(failure?.why?.hasPrefix("1.16 is the last release that has it") == true)
    }
  }

  /// Architectures with and without C code, if this machine can compile it.
  private static let builds: [(Architecture, Bool)] = [Architecture.amd64, .x86].flatMap {
    let hasC = Prerequisite.compiler(for: $0)?.allSatisfy(\.isInstalled) == true
    return [($0, false)] + (hasC ? [($0, true)] : [])
  }

  private static func hyperkube(withC: Bool) -> [String: String] {
    let graphics = "vendor/github.com/mindprince/gonvml/bindings.go"
    return [
      "CHANGELOG/CHANGELOG-1.16.md": "# v1.16.15\n",
      "pkg/version/version.go": "package version\n\nvar gitVersion = \"none\"\n\n"
        + "func Get() string { return gitVersion }\n",
      "cmd/hyperkube/main.go": "package main\n\nimport (\n\"k8s.io/kubernetes/pkg/version\"\n"
        + "\"os\"\n\(withC ? "_ \"github.com/mindprince/gonvml\"\n" : ""))\n\n"
        + "func main() { os.Stdout.WriteString(version.Get()) }\n",
    ].merging(
      withC ? [graphics: "package gonvml\n\nimport \"C\"\n\nvar Count C.int\n"] : [:]
    ) { $1 }
  }

  /// The tree has only one package, but it is built in the same way as the real one.
  @Test(arguments: builds)
  func buildsHyperkube(
    architecture: Architecture,
    withC: Bool
  ) async throws {
    try await withScratchDirectory { directory in
      let tree = try makeTree(in: directory, Self.hyperkube(withC: withC))
      let store = ArtifactStore(cache: "\(directory)/cache")
      let wanted = request(
        .hyperkube,
        version: KubernetesVersion(1, 16, 15),
        architecture: architecture
      )
      let built = try await store.build(
        wanted,
        tree: tree.directory,
        installPrerequisites: false,
        progress: EventLog().sink
      )
      let hyperkube = try #require(built[.hyperkube])
      #expect(store.list() == [hyperkube])
      #expect(hyperkube.version == "v1.16.15")
      #expect(hyperkube.architecture == architecture)
      let bytes = try Files.read(hyperkube.path)
      #expect(hyperkube.digest == Digest(of: bytes))
      try ELFHeader.check(hyperkube.path, is: architecture, name: .hyperkube)
      // It runs without libraries, and a 64-bit kernel also runs 32-bit binaries.
      let outcome = try await LocalCommand(hyperkube.path).outcome()
      #expect(outcome.output == "v1.16.15")
      if withC {
        let headers = try await LocalCommand("readelf", "-lW", hyperkube.path).outcome()
        #expect(headers.output.contains("LOAD") && !headers.output.contains("INTERP"))
      }
    }
  }

  private static let generator = "vendor/k8s.io/kube-openapi/cmd/openapi-gen/main.go"

  @Test(arguments: [
    ([:], SourceTree.Mode.goPath), (["go.mod": "module k8s.io/kubernetes\n\ngo 1.15\n"], .goPath),
    (["go.mod": "go 1.18\n"], .vendored), (["go.mod": "go 1.22.3\n"], .vendored),
    (["go.mod": "go 1.18\n", generator: ""], .goPath),
    (["go.mod": "go 1.19\n", generator: "", OpenAPIGenerator.path: ""], .vendored),
    (["go.mod": "go 1.23.0\n", "go.work": "go 1.23.0\n"], .workspace),
  ])
  func choosesTheModuleModeOfATree(files: [String: String], mode: SourceTree.Mode) async throws {
    try await withScratchDirectory { directory in
      let tree = try makeTree(in: directory, files)
      #expect(tree.mode == mode)
      #expect(Files.exists("\(tree.directoryInGoPath)/cmd/kube-apiserver"))
    }
  }

  @Test func rejectsADirectoryWithoutKubernetes() {
    #expect(throws: Failure.self) { try SourceTree(at: "/etc", work: "/nonexistent") }
  }

  @Test func reportsMissingPackages() async throws {
    let missing = Prerequisite(path: "/nonexistent/compiler", package: "golang-nonexistent")
    let failure = await #expect(throws: Failure.self) {
      try await Prerequisite.check(
        [.dpkg, missing],
        for: "building",
        installing: false,
        progress: EventLog().sink
      )
    }
    #expect(failure?.kind == .artifact)
    #expect(failure?.remedy == "apt-get install golang-nonexistent")
  }

  @Test(arguments: [("v1.36.2", "v1.36.2"), ("v1.35.0", "v1.35.0"), ("v1.34.0", "v1.20.2")])
  func newestReleaseIsPublishedOrElseBuilt(
    published: String,
    newest: String
  ) async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet"), as: "kubelet", version: published)
      try await withScratchDirectory { cache in
        // With an unpacked source tree, the version is known without access to Debian's archive.
        try Files.makeDirectory("\(cache)/source/kubernetes-v1.20.2")
        let found = try await ArtifactStore(cache: cache).newestAvailable(
          candidates: [KubernetesVersion(1, 35, 0), KubernetesVersion(1, 36, 2)],
          sources: [.mirror(upstream.base), .build],
          progress: EventLog().sink
        )
        #expect(found.description == newest)
      }
    }
  }

  @Test func buildsIfTheSiteCannotBeReached() async throws {
    try await withScratchDirectory { cache in
      try Files.makeDirectory("\(cache)/source/kubernetes-v1.20.2")
      let store = ArtifactStore(cache: cache)
      let unreachable = ArtifactSource.mirror("http://127.0.0.1:1")
      let candidates = [KubernetesVersion(1, 36, 2)]
      let log = EventLog()
      let found = try await store.newestAvailable(
        candidates: candidates,
        sources: [unreachable, .build],
        progress: log.sink
      )
      #expect(found == KubernetesVersion(1, 20, 2))
      // The rest of the note is curl's, and differs between its releases.
      let start = "cannot ask 127.0.0.1:1 for v1.36.2: curl: (7) "
      #expect(log.notes.map { String($0.prefix(start.count)) } == [start])
      let failure = await #expect(throws: Failure.self) {
        try await store.newestAvailable(
          candidates: candidates,
          sources: [unreachable],
          progress: EventLog().sink
        )
      }
      #expect(failure?.kind == .artifact)
    }
  }

  private func makeTree(in directory: String, _ files: [String: String]) throws -> SourceTree {
    let root = "\(directory)/tree"
    try Files.makeDirectory("\(root)/cmd/kube-apiserver")
    try Files.makeDirectory("\(root)/vendor")
    for (path, text) in files {
      try Files.makeDirectory("\(root)/\(path)".parentDirectory)
      try Files.write(Array(text.utf8), to: "\(root)/\(path)")
    }
    return try SourceTree(at: root, work: "\(directory)/work")
  }
}
