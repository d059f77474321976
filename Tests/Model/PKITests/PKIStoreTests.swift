// SPDX-License-Identifier: Apache-2.0

import Essentials
import PKI
import Platform
import Spec
import TestSupport
import Testing
import Values

struct PKIStoreTests {
  let directory: Scratch
  let store: PKIStore

  init() throws {
    directory = try Scratch()
    store = PKIStore(directory: directory.store, issuance: .at(newYear))
  }

  @Test func `a second run changes nothing`() async throws {
    let first = try await store.ensure(cluster: .sample())
    // Three CAs, the service account's key, an encryption key, 12 leaves.
    #expect(first.changes.count == 17)
    let files = try directory.storedFiles()
    let second = try await store.ensure(cluster: .sample())
    #expect(second.changes == [])
    #expect(second.bundle == first.bundle)
    #expect(try directory.storedFiles() == files)
  }

  @Test func `load returns what ensure created`() async throws {
    let made = try await store.ensure(cluster: .sample())
    let files = try directory.storedFiles()
    let loaded = try await store.load(cluster: .sample())
    #expect(loaded.bundle == made.bundle)
    #expect(loaded.changes == [])
    #expect(try directory.storedFiles() == files)
  }

  @Test func `load creates nothing`() async throws {
    let failure = try await failure { _ = try await store.load(cluster: .sample()) }
    #expect(failure.kind == .state)
    #expect(failure.remedy?.contains("kubewright state recover") == true)
    #expect(!directory.exists("pki"))

    _ = try await store.ensure(cluster: .sample())
    try directory.remove("pki/keys/admin.key")
    try directory.remove("pki/certs/admin.crt")
    let loaded = try await store.load(cluster: .sample())
    #expect(loaded.bundle.leaves[.admin] == nil)
    #expect(!directory.exists("pki/keys/admin.key"))
  }

  @Test func `a dry run reports the same changes and writes nothing`() async throws {
    let dry = try await store.draft(cluster: .sample())
    #expect(!directory.exists("pki"))
    let wet = try await store.ensure(cluster: .sample())
    #expect(dry.changes == wet.changes)
    #expect(Set(dry.bundle.leaves.keys) == Set(wet.bundle.leaves.keys))
    #expect(dry.bundle.leaves.values.allSatisfy { $0.key != nil && !$0.certificate.isEmpty })

    let files = try directory.storedFiles()
    let grown = ClusterSpec.sample([
      ("one", [.etcd, .controlPlane, .worker]), ("two", [.worker]),
    ])
    let more = try await store.draft(cluster: grown)
    #expect(
      more.changes == [
        .newLeaf(.kubeletServer(host: "two"), .cluster),
        .newLeaf(.kubeletClient(host: "two"), .cluster),
      ]
    )
    #expect(more.bundle.leaves[.admin] == wet.bundle.leaves[.admin])
    #expect(try directory.storedFiles() == files)
  }

  @Test func `only the owner can read directories and keys`() async {
    // In a child process, because all tests share the mask.
    await #expect(processExitsWith: .success) {
      umask(0)
      try await PKIStoreTests().expectPrivateModes()
    }
  }

  func expectPrivateModes() async throws {
    _ = try await store.ensure(cluster: .sample())
    for name in ["", "/authorities", "/keys", "/certs", "/csr", "/encryption"] {
      #expect(try directory.mode("pki\(name)") == 0o700, "\(name)")
    }
    for name in try directory.storedFiles().keys {
      #expect(
        try directory.mode("pki/\(name)") == (name.hasSuffix(".key") ? 0o600 : 0o644),
        "\(name)"
      )
    }
    // As after a copy that lost the modes.
    chmod("\(directory.store)/keys/admin.key", 0o644)
    chmod(directory.store, 0o755)
    #expect(try await store.ensure(cluster: .sample()).changes == [])
    #expect(try directory.mode("pki/keys/admin.key") == 0o600)
    #expect(try directory.mode("pki") == 0o700)
  }

  @Test func `a changed name reissues only that leaf and keeps its key`() async throws {
    let before = try await store.ensure(cluster: .sample()).bundle
    let changed = ClusterSpec.sample(extraSANs: ["new.example.org"])
    let outcome = try await store.ensure(cluster: changed)
    let leaf = LeafName.apiServer(host: "one")
    #expect(
      outcome.changes == [.reissuedLeaf(leaf, faults: ["its names change: +new.example.org"])]
    )
    #expect(outcome.bundle.leaves[leaf]?.key == before.leaves[leaf]?.key)
    #expect(outcome.bundle.leaves[leaf]?.certificate != before.leaves[leaf]?.certificate)
    var expected = before
    expected.leaves[leaf] = outcome.bundle.leaves[leaf]
    #expect(outcome.bundle == expected)

    // Clients may still use the name.
    #expect(try await store.ensure(cluster: .sample()).changes == [])
  }

  @Test func `API servers keep the name of a previous endpoint until their renewal`() async throws {
    let leaf = LeafName.apiServer(host: "one")
    func names(hours: Double, _ endpoint: String) async throws -> [String] {
      let later = newYear.addingTimeInterval(hours * 3600)
      let store = PKIStore(directory: directory.store, issuance: .at(later))
      let made = try await store.ensure(cluster: .sample(endpoint: endpoint)).bundle.leaves[leaf]
      let facts = try #require(CertificateFacts(pem: Array((made?.certificate ?? "").utf8)))
      return facts.names.filter { $0.hasSuffix(".example.org") }.sorted()
    }
    #expect(try await names(hours: 0, "old.example.org") == ["old.example.org"])
    let both = ["new.example.org", "old.example.org"]
    // The endpoint changes when the certificate expires soon anyway.
    #expect(try await names(hours: 6000, "new.example.org") == both)
    #expect(try await names(hours: 6001, "new.example.org") == both)
    #expect(try await names(hours: 12_000, "new.example.org") == ["new.example.org"])
  }

  /// The API servers of members that leave still use the name.
  @Test func `the last member of etcd keeps the name that all shared`() async throws {
    let hosts: [(String, Set<Role>)] = ["one", "two", "three"].map { ($0, [.etcd, .controlPlane]) }
    _ = try await store.ensure(cluster: .sample(hosts))
    let bundle = try await store.ensure(cluster: .sample([hosts[0]])).bundle
    let leaf = try #require(bundle.leaves[.etcdServer(host: "one")])
    let facts = try #require(CertificateFacts(pem: Array(leaf.certificate.utf8)))
    #expect(facts.names.contains("etcd.kubewright.internal"))
  }

  @Test func `a leaf is renewed when a third of its lifetime is left`() async throws {
    let before = try await store.ensure(cluster: .sample()).bundle
    func outcome(hours: Double) async throws -> PKIOutcome {
      let later = newYear.addingTimeInterval(hours * 3600)
      return try await PKIStore(directory: directory.store, issuance: .at(later))
        .ensure(cluster: .sample())
    }
    #expect(try await outcome(hours: 5839).changes == [])
    let after = try await outcome(hours: 5840)
    #expect(after.changes.count == 12)
    #expect(
      after.changes.last
        == .reissuedLeaf(.admin, faults: ["it expires on 2027-01-01T00:00:00Z"])
    )
    #expect(try await outcome(hours: 5841).changes == [])
    #expect(after.bundle.leaves.mapValues(\.key) == before.leaves.mapValues(\.key))
    #expect(after.bundle.authorities == before.authorities)
    #expect(after.bundle.expiredLeaves == [])
    #expect(try await outcome(hours: 20_000).bundle.expiredLeaves.count == 12)
  }

  @Test func `an expired CA ends the run`() async throws {
    _ = try await store.ensure(cluster: .sample())
    let files = try directory.storedFiles()
    let later = PKIStore(
      directory: directory.store,
      issuance: .at(newYear.addingTimeInterval(87600 * 3600))
    )
    let failure = try await failure {
      _ = try await later.ensure(cluster: .sample())
    }
    #expect(failure.kind == .state)
    #expect(failure.description.contains("it expired on 2035-12-30T00:00:00Z"))
    #expect(try directory.storedFiles() == files)
  }

  @Test func `a changed algorithm applies only to new keys`() async throws {
    _ = try await store.ensure(cluster: .sample())
    let changed = ClusterSpec.sample(pki: PKISpec(algorithm: .ecdsaP384))
    #expect(try await store.ensure(cluster: changed).changes == [])
  }

  @Test func `encryption keys have 32 bytes and are kept, newest first`() async throws {
    let bundle = try await store.ensure(cluster: .sample()).bundle
    let first = try #require(bundle.encryptionKeys.first)
    #expect(bundle.encryptionKeys.map(\.name) == ["key1"])
    #expect(Data(base64Encoded: first.secret.revealText())?.count == 32)

    let newer = Data(repeating: 7, count: 32).base64EncodedString()
    for number in [2, 10] {
      try directory.write("\(newer)\n", to: "pki/encryption/key\(number).key")
    }
    var plain = ClusterSpec.sample()
    plain.secretsEncryption = SecretsEncryptionSpec(provider: .identity)
    let kept = try await store.ensure(cluster: plain).bundle.encryptionKeys
    #expect(kept.map(\.name) == ["key10", "key2", "key1"])
    #expect(kept.last == first)
  }

  @Test func `without encryption there is a key for later`() async throws {
    var cluster = ClusterSpec.sample()
    cluster.secretsEncryption = SecretsEncryptionSpec(provider: .identity)
    let bundle = try await store.ensure(cluster: cluster).bundle
    #expect(bundle.encryptionKeys.map(\.name) == ["key1"])
  }

  @Test func `an invalid name is reported with its certificate`() async throws {
    let cluster = ClusterSpec.sample(extraSANs: ["b\u{FC}cher.example"])
    let failure = try await failure { _ = try await store.draft(cluster: cluster) }
    #expect(failure.what == "cannot create the certificate apiserver@one")
  }

  @Test func `a directory that cannot be created is a failure`() async throws {
    try directory.write("a file", to: "pki")
    let failure = try await failure {
      _ = try await store.ensure(cluster: .sample())
    }
    #expect(failure.kind == .state)
  }
}
