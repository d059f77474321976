// SPDX-License-Identifier: Apache-2.0

import Catalog
import Platform
import Values

/// Builds binaries on this machine, or unpacks them from Debian's packages.
struct ArtifactBuilder: Sendable {
  let cache: String
  let artifactCache: ArtifactCache
  /// The user's source tree, or an archive of it.
  let tree: String?
  /// The site with the source of other releases than Debian's; nil if they are not to be built.
  let site: ArtifactDownloader?
  let installing: Bool
  let progress: ArtifactEventSink

  /// A warning that Debian links these binaries dynamically against glibc, unlike the upstream
  /// releases.
  ///
  /// Source: `objdump -T` of Debian 12's etcd 3.4.23 and CNI plugins 1.1.1.
  private static let libraryNote =
    "etcd and the CNI plugins come from Debian, and need glibc 2.34 or newer on the hosts"

  private var work: String { "\(cache)/work" }
  /// The directory into which an archive of the source is unpacked.
  var unpackedSource: String { "\(work)/source" }
  private var go: GoToolchain { GoToolchain(buildCache: "\(cache)/go-build") }
  var debian: DebianArchive { DebianArchive(directory: "\(cache)/apt", progress: progress) }

  /// Builds `names`, and returns the reasons for those that cannot be built.
  ///
  /// `prepared` is the result of `prepare`, if the caller has checked the source already.
  /// - Throws: `CancellationError`, and failures to read or write files.
  func build(_ names: [ArtifactName], _ request: ArtifactRequest, prepared: KubernetesBuild? = nil)
    async throws -> SourceResult
  {
    var result = SourceResult()
    // Quick parts come first, so that a missing package is reported before a long build.
    let parts: [([ArtifactName], ([ArtifactName]) async throws -> [ArtifactName: StoredArtifact])] =
      [
        (names.filter { $0.software == .etcd }, { try await etcd($0, request) }),
        (names.filter { $0.software == .cniPlugins }, { try await networkPlugins($0, request) }),
        (names.filter { $0 == .busybox }, { _ in try await busybox(request) }),
        (names.filter { $0 == .pause }, { _ in try await pause(request) }),
        (
          names.filter { $0.software == .kubernetes },
          { try await kubernetes($0, request, prepared) }
        ),
      ]
    if names.contains(where: { $0.software == .etcd || $0.software == .cniPlugins }) {
      await progress(.note(Self.libraryNote))
    }
    for (part, build) in parts where !part.isEmpty {
      do {
        result.stored.merge(try await build(part)) { first, _ in first }
      } catch let failure as Failure where failure.kind == .artifact {
        // If Kubernetes cannot be built, report only that: the other failures no longer matter.
        if part.contains(where: { $0.software == .kubernetes }) { result.reasons = [] }
        result.reasons.append(failure.description)
      }
    }
    return result
  }

  /// Returns the Kubernetes release that is built if the user gives no source tree.
  func version() async throws -> KubernetesVersion {
    if let kept = keptTrees().max() { return kept }
    try await check([.apt, .keyring], "finding Debian's source package")
    return try await debian.kubernetesVersion()
  }

  /// Returns the build of Kubernetes' binaries `names`, after checking all that it needs.
  /// - Throws: `Failure` if the source, Go, the C compiler or the disk is unfit.
  func prepare(_ names: [ArtifactName], _ request: ArtifactRequest) async throws -> KubernetesBuild
  {
    let purpose: String = "building Kubernetes \(request.version)"
    if names.contains(.hyperkube) { try Hyperkube.check(request.version) }
    try await checkGo(purpose)
    let tree = try await sourceTree(for: request.version)
    if names.contains(.hyperkube) { try Hyperkube.check(tree) }
    try await go.require(tree.language, for: purpose)
    let build = KubernetesBuild(
      tree: tree,
      version: request.version,
      architecture: request.architecture,
      names: names,
      work: work,
      debian: debian,
      go: go,
      progress: progress
    )
    if build.usesC { try await check(compiler(for: request), purpose) }
    try build.checkDisk()
    return build
  }

  private func kubernetes(
    _ names: [ArtifactName],
    _ request: ArtifactRequest,
    _ prepared: KubernetesBuild?
  ) async throws -> [ArtifactName: StoredArtifact] {
    let build: KubernetesBuild
    if let prepared { build = prepared } else { build = try await prepare(names, request) }
    let directory = try await build.run()
    var stored: [ArtifactName: StoredArtifact] = [:]
    for name in names {
      stored[name] = try artifactCache.put(
        "\(directory)/\(name.rawValue)",
        as: name,
        request,
        from: .build,
        version: request.version.description
      )
    }
    try Files.remove(directory)
    return stored
  }

  private func compiler(for request: ArtifactRequest) throws -> [Prerequisite] {
    guard let compiler = Prerequisite.compiler(for: request.architecture) else {
      throw Failure(
        .artifact,
        "kubelets of \(request.version) contain C code, which can be built only for amd64 and 386"
      )
    }
    return compiler
  }

  private func keptTrees() -> [KubernetesVersion] {
    Files.names(in: "\(cache)/source").compactMap { name in
      name.hasPrefix("kubernetes-")
        ? KubernetesVersion(String(name.dropFirst("kubernetes-".count))) : nil
    }
  }

  private func sourceTree(for version: KubernetesVersion) async throws -> SourceTree {
    let found: SourceTree
    if let tree, FileStatus(of: tree) == nil {
      found = try SourceTree(at: tree, work: work)
    } else if let tree {
      found = try await SourceTree.unpack(tree, into: unpackedSource, work: work)
    } else if let site, version != ArtifactSource.debianRelease {
      found = try await publishedTree(of: version, from: site)
    } else {
      return try await debianTree(of: version)
    }
    let isStated: Bool = try await found.confirm(version)
    if !isStated {
      await progress(.note("the source tree does not state its version; assuming \(version)"))
    }
    return found
  }

  private func publishedTree(of version: KubernetesVersion, from downloader: ArtifactDownloader)
    async throws -> SourceTree
  {
    await progress(.note("fetching the source of Kubernetes \(version)"))
    switch try await downloader.verified(downloader.site.source(of: version)) {
    case .missing(_, let reason):
      throw Failure(
        .artifact,
        "cannot fetch the source of Kubernetes \(version)",
        why: reason,
        remedy: "name the release's source tree or its archive with --source"
      )
    case .file(let archive, _):
      defer { try? Files.remove(archive) }
      return try await SourceTree.unpack(archive, into: unpackedSource, work: work)
    }
  }

  private func debianTree(of version: KubernetesVersion) async throws -> SourceTree {
    let kept = "\(cache)/source/kubernetes-\(version)"
    if Files.exists(kept) { return SourceTree(inGoPath: kept) }
    try await check(Prerequisite.packages + [.dpkgSource], "building Kubernetes")
    let offered = try await debian.kubernetesVersion()
    guard offered == version else {
      throw Failure(
        .artifact,
        "Debian's source package has Kubernetes \(offered), not \(version)",
        remedy: "build it first: kubewright artifacts build --kubernetes \(version)"
      )
    }
    await progress(.note("fetching the source of Kubernetes \(version) from Debian"))
    let temporary = "\(cache)/source/unpacking"
    try Files.remove(temporary)
    try await debian.unpackKubernetes(into: SourceTree(inGoPath: temporary).directory)
    try Files.move(temporary, to: kept)
    return SourceTree(inGoPath: kept)
  }

  private func etcd(
    _ names: [ArtifactName],
    _ request: ArtifactRequest
  ) async throws -> [ArtifactName: StoredArtifact] {
    var stored: [ArtifactName: StoredArtifact] = [:]
    for name in names {
      let package = name == .etcd ? "etcd-server" : "etcd-client"
      let part = try await unpacked(package, ["usr/bin/\(name.rawValue)": name], request) {
        // Accept a later patch release, which is compatible. A different minor version must be
        // chosen explicitly in the spec.
        guard let found = KubernetesVersion($0),
          let asked = KubernetesVersion(request.version(of: name)),
          found.minor == asked.minor, found.patch >= asked.patch
        else {
          throw Failure(
            .artifact,
            "Debian has etcd v\($0), not \(request.version(of: name))",
            remedy: "set spec.etcd.version to \($0)"
          )
        }
      }
      stored.merge(part) { first, _ in first }
    }
    return stored
  }

  private func networkPlugins(
    _ names: [ArtifactName],
    _ request: ArtifactRequest
  ) async throws -> [ArtifactName: StoredArtifact] {
    let members = Dictionary(uniqueKeysWithValues: names.map { ("usr/lib/cni/\($0.rawValue)", $0) })
    return try await unpacked("containernetworking-plugins", members, request) {
      // Newer plugins accept the configuration of older ones.
      guard let found = KubernetesVersion($0),
        let asked = KubernetesVersion(request.version(of: .bridge)), found >= asked
      else {
        throw Failure(
          .artifact,
          "Debian has CNI plugins v\($0), not \(request.version(of: .bridge)) or newer"
        )
      }
    }
  }

  private func busybox(_ request: ArtifactRequest) async throws -> [ArtifactName: StoredArtifact] {
    try await withPackage("busybox-static", request) { directory, _ in
      let binary = "\(directory)/bin/busybox"
      try ELFHeader.check(binary, is: request.architecture, name: .busybox)
      let archive = try BusyboxImage.archive(
        binary: Files.read(binary),
        architecture: request.architecture
      )
      return [.busybox: try store(archive, as: .busybox, request)]
    }
  }

  private func pause(_ request: ArtifactRequest) async throws -> [ArtifactName: StoredArtifact] {
    try await checkGo("building the pause image")
    let directory = "\(work)/pause-\(request.architecture.rawValue)"
    try Files.makeDirectory(directory)
    try Files.write(PauseImage.source, to: "\(directory)/pause.go")
    let archive = try PauseImage.archive(
      binary: await go.build(directory, for: request.architecture),
      reference: request.pauseReference,
      architecture: request.architecture
    )
    try Files.remove(directory)
    return [.pause: try store(archive, as: .pause, request)]
  }

  private func store(
    _ archive: [UInt8],
    as name: ArtifactName,
    _ request: ArtifactRequest
  ) throws -> StoredArtifact {
    try Files.makeDirectory(work)
    let temporary = "\(work)/\(name.rawValue)"
    try Files.write(archive, to: temporary)
    return try artifactCache.put(
      temporary,
      as: name,
      request,
      from: .build,
      version: request.version(of: name)
    )
  }

  /// Adds `members` of Debian's `package` to the cache, unless `accept` rejects its release.
  private func unpacked(
    _ package: String,
    _ members: [String: ArtifactName],
    _ request: ArtifactRequest,
    accept: (String) throws -> Void
  ) async throws -> [ArtifactName: StoredArtifact] {
    try await withPackage(package, request) { directory, release in
      try accept(release)
      var stored: [ArtifactName: StoredArtifact] = [:]
      for (member, name) in members {
        stored[name] = try artifactCache.put(
          "\(directory)/\(member)",
          as: name,
          request,
          from: .build,
          version: "v\(release)"
        )
      }
      return stored
    }
  }

  private func withPackage<Result>(
    _ package: String,
    _ request: ArtifactRequest,
    _ body: (String, String) throws -> Result
  ) async throws -> Result {
    try await check(Prerequisite.packages, "fetching Debian's packages")
    let directory = "\(work)/\(package)-\(request.architecture.rawValue)"
    try Files.remove(directory)
    try Files.makeDirectory(directory)
    let release = try await debian.unpack(package, request.architecture, into: directory)
    let result = try body(directory, release)
    try Files.remove(directory)
    return result
  }

  private func checkGo(_ purpose: String) async throws {
    try await check([.go], purpose)
    try await go.require(GoToolchain.oldest, for: purpose)
  }

  private func check(_ wanted: [Prerequisite], _ purpose: String) async throws {
    try await Prerequisite.check(wanted, for: purpose, installing: installing, progress: progress)
  }
}
