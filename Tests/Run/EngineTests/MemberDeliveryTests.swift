// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import PKI
import Planner
import Spec
import TestSupport
import Testing
import Transport
import Values

@testable import Artifacts
@testable import Engine
@testable import Resources

/// The hosts `a` and `b` need a member of an archive, and each reports another digest for it.
struct MemberDeliveryTests {
  /// The first bytes of a binary for amd64.
  static let header = "7f454c4602010100000000000000000000003e00"
  private static let member = ArchiveMember(
    archive: Digest(of: "archive"),
    path: "etcd",
    architecture: .amd64,
    isKnown: false
  )

  private static func report(of host: String, start: String) -> String {
    "unpacked \(member.key) \(Digest(of: host)) \(start) 99\n"
  }

  private static func binary(source: String) -> Binary {
    let url = "https://site.example/all.tgz#etcd"
    return Binary(
      path: "/etcd",
      digest: member.key,
      size: 1,
      source: source,
      url: url,
      member: member,
      reason: ""
    )
  }

  /// Returns a store that has unpacked the member.
  private static func filled(_ directory: Scratch) throws -> (ArtifactStore, StoredArtifact) {
    let store = ArtifactStore(cache: directory.path)
    let bytes: [UInt8] = Hex.decode(header.utf8) ?? []
    let file = try directory.write(bytes, to: "download")
    let request = ArtifactRequest(
      version: KubernetesVersion(1, 34, 1),
      architecture: .amd64,
      needed: [.etcd]
    )
    let stored = try store.artifactCache.put(
      file,
      as: .etcd,
      request,
      from: .published,
      version: "v3",
      published: member.archive
    )
    return (store, stored)
  }

  /// `start` is what `b` says about the first bytes; an empty one makes its report invalid.
  @Test(arguments: [(MemberDeliveryTests.header, false), ("", true), ("23212f62696e2f7368", true)])
  func aDownloadCountsOnlyForItsHost(start: String, isUploaded: Bool) async throws {
    let directory = try Scratch()
    defer { directory.remove() }
    let (store, own) = try Self.filled(directory)
    let record = Recording()
    let members = ["a", "b"].map { name -> Fleet.Member in
      let output = Self.report(of: name, start: name == "a" ? Self.header : start)
      let transport = ScriptedTransport(host: name, record: record) { _ in
        ScriptResult(exitCode: 0, standardOutput: output, standardError: "")
      }
      let host = HostSpec(name: name, ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])
      return Fleet.Member(spec: host, transport: transport)
    }
    let cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 1)),
      controlPlane: ControlPlaneSpec(),
      hosts: members.map(\.spec)
    )
    let delivery = BinaryDelivery(
      cluster: cluster,
      fleet: Fleet(members: members),
      store: store,
      storeEvents: { _ in },
      events: { _ in },
      desired: { _ in [] }
    )
    let binary = Self.binary(source: own.path)
    let sent = try await delivery.complete(delivery.download(["a": [binary], "b": [binary]]))
    let expected: Digest = isUploaded ? own.digest : Digest(of: "b")
    #expect(sent["a"]?.first?.digest == Digest(of: "a"))
    #expect(sent["b"]?.first?.digest == expected)
    let uploads = await record.entries.filter { $0.contains("upload") }
    let wanted: [String] = isUploaded ? ["b upload \(own.digest.short)"] : []
    #expect(uploads == wanted)
  }

  enum Installed { case recorded, unrecorded, ofAnotherRelease, absent, cached }

  /// The site is down, so the check fails if it needs a file.
  @Test(arguments: [
    (Installed.recorded, true, false), (.unrecorded, true, true), (.absent, true, true),
    (.unrecorded, false, false), (.ofAnotherRelease, false, true), (.absent, false, true),
    (.cached, false, false),
  ])
  func aRestoreFetchesWhatAHostLacks(installed: Installed, isMember: Bool, fetches: Bool)
    async throws
  {
    let directory = try Scratch()
    defer { directory.remove() }
    let digest = Digest(of: "a")
    var binary = Self.binary(source: "\(directory.path)/etcd")
    if !isMember {
      binary.member = nil
      binary.digest = digest
    }
    let note = StoredArtifact(
      name: .etcd,
      version: "v3",
      architecture: .amd64,
      digest: isMember ? Self.member.archive : digest,
      size: 1,
      path: binary.source,
      source: "mirror",
      url: isMember ? "http://127.0.0.1:1/all.tgz#etcd" : "http://127.0.0.1:1/etcd",
      published: nil
    )
    try RemoteFile(note).write()
    let file = "stat 0 81ed 1 0 0 root/root\nsha256 0 "
    let lines: String =
      switch installed {
      case .recorded: "\(file)\(digest)\nseal 0.member \(digest)\n"
      case .unrecorded: "\(file)\(digest)\n"
      case .ofAnotherRelease: "\(file)\(Digest(of: "b"))\n"
      case .absent, .cached: ""
      }
    let output = "id 0 \(binary.id.token)\n\(lines)end\n"
    let token = binary.id.token
    let cache = installed == .cached ? "\(digest.hex)\n" : ""
    let transport = ScriptedTransport(host: "a") { script in
      let answer: String = script.contains(token) ? output : cache
      return ScriptResult(exitCode: 0, standardOutput: answer, standardError: "")
    }
    let host = HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: Set(Role.allCases))
    let cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 1)),
      controlPlane: ControlPlaneSpec(),
      hosts: [host]
    )
    let wanted = [StagedResource(.etcd, .binary(binary))]
    let state = StateDirectory(besideSpec: "\(directory.path)/cluster.yaml", cluster: "demo")
    let stateReader = StateReader(
      cluster: cluster,
      state: state,
      fleet: Fleet(members: [Fleet.Member(spec: host, transport: transport)]),
      artifacts: ArtifactStore(cache: directory.path),
      events: { _ in },
      artifactEvents: { _ in },
      inputs: ReaderInputs(
        credentials: PKIStore(directory: state.pki),
        binaries: { _ in [:] },
        resources: { _ in wanted }
      )
    )
    var observedState = ObservedState(cluster)
    observedState.facts["a"] = HostFacts(hostname: "a", manifestCluster: "demo")
    do {
      let found = try await stateReader.observer(for: .restore).observeHosts(of: observedState)
      try await Applier(found, stateReader, timeout: .seconds(1)).run(found.observedState.delivery)
      #expect(!fetches)
    } catch let failure as Failure {
      #expect(fetches && failure.what.hasPrefix("cannot fetch http://127.0.0.1:1/"), "\(failure)")
    }
  }

  @Test(arguments: [false, true]) func aRecordCountsOnlyForItsHost(hasFile: Bool) async throws {
    let directory = try Scratch()
    defer { directory.remove() }
    let (store, own) = try Self.filled(directory)
    let binary = Self.binary(source: own.path)
    let digest = Digest(of: "a")
    let file: [String: String] = [
      "type": "file", "mode": "0755", "owner": "root", "group": "root", "sha256": digest.hex,
    ]
    var recorded = file
    recorded["member.seal"] = digest.hex
    let observed: [String: [ResourceID: Observation]] = [
      "a": [binary.id: Observation(exists: true, attributes: recorded)],
      "b": [binary.id: Observation(exists: hasFile, attributes: file)],
    ]
    let resources = [StagedResource(.etcd, .binary(binary))]
    let result = try await store.comparable(["a": resources, "b": resources], with: observed) { _ in
    }
    var digests: [Digest] = []
    for host in ["a", "b"] {
      if case .binary(let found)? = result[host]?.first?.resource { digests.append(found.digest) }
    }
    let expected: [Digest] = hasFile ? [own.digest, own.digest] : [digest, Self.member.key]
    #expect(digests == expected)
  }
}
