// SPDX-License-Identifier: Apache-2.0

import Artifacts
import BackupFiles
import Engine
import Essentials
import PKI
import Spec
import TestSupport
import TestTraits
import Testing
import Values

@testable import Operations

/// The state that a member of etcd gets, and its way back beside a snapshot.
@Suite(.needsLinux) struct RestoreFilesTests {
  private static let passphrase = Sensitive("correct horse")
  private static let spec = """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: demo}
    spec:
      kubernetes: {version: v1.34.3}
      etcd: {snapshots: {copy: cp "$1" /mnt, copyState: true}}
      hostDefaults: {system: {files: [{path: /etc/login, from: login}]}}
      hosts:
        - {name: api, ssh: 192.0.2.1, nodeIP: 192.0.2.1, roles: [control-plane, worker]}
        - {name: member, ssh: 192.0.2.2, nodeIP: 192.0.2.2, roles: [etcd]}
    """

  private let scratch: Scratch

  /// Writes a.db and a.state.
  init() async throws {
    let scratch = try Scratch()
    self.scratch = scratch
    let cluster = try #require(SpecReader.read(text: Self.spec, file: "c.yaml").unchecked)
    for name in ["old/login", "api/manifest", "member/manifest", "unpacked/.made"] {
      try scratch.write("demo\n", to: name)
    }
    let state = StateDirectory(besideSpec: "\(scratch.path)/old/c.yaml", cluster: "demo")
    try state.create()
    _ = try await PKIStore(directory: state.pki).ensure(cluster: cluster)
    try state.update { $0.agreedSpec = Self.spec }
    let key = try JSONEncoder().encode(EncryptedFile.Key(passphrase: Self.passphrase, work: 8))
    try state.record(shared: SharedRecord(version: 0, digest: Digest(of: ""), key: key))
    @Sendable func member(_ host: HostSpec) -> Fleet.Member {
      let shell = DirectoryHost(
        moved: ["/var/lib/kubewright"],
        directory: "\(scratch.path)/\(host.name)"
      )
      return Fleet.Member(spec: host, transport: shell)
    }
    try await ClusterSession.with(
      cluster,
      text: "an edit that nobody has applied",
      state: state,
      artifacts: ArtifactStore(cache: "\(scratch.path)/artifacts"),
      needsRelease: false,
      fleet: { Fleet(members: $0.map(member)) },
      events: { _ in },
      artifactEvents: { _ in },
      { session in
        try await SharedState(session).push()
        // A timer's checkout has neither the state nor the spec's files.
        try state.remove()
        try scratch.remove("old/login")
        _ = try await SharedState(session).pull(passphrase: Self.passphrase)
        try state.record(hasPendingChecks: true)
        try await SharedState(session).push()
      }
    )
    let sent = try Data(contentsOf: URL(filePath: "\(scratch.path)/member/shared/2.age"))
    try scratch.write(Array(sent), to: "a.state")
    let page: [UInt8] = Array(repeating: 0, count: 16) + [0xED, 0xDA, 0x0C, 0xED, 2]
    let end: [UInt8] = try #require(Hex.decode(Digest(of: page).hex.utf8))
    try scratch.write(page + end, to: "a.db")
  }

  private var directory: String { "\(scratch.path)/unpacked" }

  private func unpack(_ name: String, after change: String, needsData: Bool = true) async throws
    -> RestoreFiles.Kind
  {
    try await Command.run("sh", "-c", "cd \(Shell.quote(scratch.path)) && \(change)")
    return try await RestoreFiles("\(scratch.path)/\(name)")
      .unpack(into: directory, passphrase: Self.passphrase, needsData: needsData).kind
  }

  @Test(arguments: [("a.db", ":"), ("a.state", ":"), ("a.db", "mv a.db b && ln -s b a.db")])
  func eitherFileBringsEverythingBack(name: String, change: String) async throws {
    #expect(try await unpack(name, after: change) == .pair)
    _ = try RestoreInput(backup: name, unpackedIn: directory, kind: .pair)
    #expect(try scratch.text(of: "unpacked/cluster.yaml") == Self.spec)
    _ = try SavedFiles(in: directory, besideSpec: "\(scratch.path)/new/c.yaml").bringBack()
    #expect(try scratch.text(of: "new/login") == "demo\n")
  }

  @Test func theStateNeedsACommand() {
    let text = Self.spec.replacing("copy: cp \"$1\" /mnt, ", with: "")
    let errors = SpecReader.read(text: text, file: "c").diagnostics.filter { $0.severity == .error }
    #expect(errors.map(\.keyPath) == ["spec.etcd.snapshots.copyState"])
  }

  @Test(arguments: [("/mnt", nil), ("/srv", true)] as [(String, Bool?)])
  func onlyAChangedCommandIsTried(place: String, isTried: Bool?) async throws {
    let previous = Self.spec.replacing(", copyState: true", with: "")
    let text = previous.replacing("/mnt", with: place) + "\n# edited\n"
    let state = StateDirectory(besideSpec: "\(scratch.path)/old/c.yaml", cluster: "demo")
    try state.update { $0.agreedSpec = previous }
    try await ClusterSession.with(
      try #require(SpecReader.read(text: text, file: "c.yaml").unchecked),
      text: text,
      state: state,
      artifacts: ArtifactStore(cache: scratch.path),
      needsRelease: false,
      fleet: { _ in Fleet(members: []) },
      events: { _ in },
      artifactEvents: { _ in },
      { try SpecHistory(session: $0).record() }
    )
    #expect(try state.read().triesCopy == isTried)
  }

  @Test func theKeysNeedNoSnapshot() async throws {
    _ = try await unpack("a.state", after: "rm a.db", needsData: false)
    #expect(StateDirectory(unpackedIn: directory).hasAuthorities)
  }

  @Test(arguments: [
    ("", ":", "is a directory"),
    ("no", ":", "cannot read"),
    ("a.db", "rm a.state", "--from HOST --snapshot"),
    ("a.state", "rm a.db", "download its snapshot"),
    ("a.db", "mv a.db b; mv a.state a.db; mv b a.state", "a.state is an etcd snapshot"),
    ("a.db", "cp a.state a.db", "does not have a snapshot header"),
    ("a.db", "head -c 40 a.db >b; mv b a.db", "cut off"),
    ("a.db", "head -c 900 a.state >b; mv b a.state", "a.state is damaged"),
  ])
  func aWrongFileIsNamed(name: String, change: String, error: String) async throws {
    let failure = await #expect(throws: Failure.self) { try await unpack(name, after: change) }
    #expect(failure?.description.contains(error) == true, "\(failure as Any)")
  }
}
