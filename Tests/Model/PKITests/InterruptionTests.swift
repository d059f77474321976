// SPDX-License-Identifier: Apache-2.0

import Essentials
import PKI
import Spec
import TestSupport
import Testing
import Values

/// The store after an interrupted run, with missing and temporary files, and with damaged files.
struct InterruptionTests {
  let directory: Scratch
  let store: PKIStore
  let cluster = ClusterSpec.sample([
    ("one", [.etcd, .controlPlane, .worker]), ("two", [.etcd, .worker]),
  ])

  init() throws {
    directory = try Scratch()
    store = PKIStore(directory: directory.store, issuance: .at(newYear))
  }

  /// A key is written before its certificate, so without the key there is no certificate.
  @Test(arguments: 0..<10) func `the next run keeps the existing files`(_ seed: Int) async throws {
    _ = try await store.ensure(cluster: cluster)
    let whole = try directory.storedFiles()
    var chance = SeededGenerator(seed: UInt64(seed))
    var lost: Set<String> = []
    for name in whole.keys.sorted() where Int.random(in: 0..<3, using: &chance) == 0 {
      // An interrupted run never has leaves without their CA's key.
      if name.hasPrefix("authorities/"), name.hasSuffix(".key") { continue }
      lost.insert(name)
      if name.hasPrefix("keys/") {
        lost.insert("certs/" + name.dropFirst(5).dropLast(4) + ".crt")
      }
    }
    for name in lost { try directory.remove("pki/\(name)") }
    let outcome = try await store.ensure(cluster: cluster)
    let after = try directory.storedFiles()
    #expect(Set(after.keys) == Set(whole.keys))
    // A CA's new certificate has the old key and name, so its leaves stay valid.
    for (name, content) in whole where !lost.contains(name) {
      #expect(after[name] == content, "\(name)")
    }
    #expect(!outcome.changes.isEmpty)
    let report = try CertificateReport(
      outcome.bundle,
      requests: PKIProfile.leaves(for: cluster),
      now: newYear
    )
    #expect(report.rows.allSatisfy { $0.isSignedByItsAuthority == true })
    #expect(try await store.ensure(cluster: cluster).changes == [])
  }

  @Test func `interrupted between a CA's key and certificate`() async throws {
    _ = try await store.ensure(cluster: cluster)
    let key = try directory.text(of: "pki/authorities/cluster.key")
    try directory.remove("pki/authorities/cluster.crt")
    let outcome = try await store.ensure(cluster: cluster)
    #expect(outcome.changes == [.certifiedAuthority(.cluster)])
    #expect(try directory.text(of: "pki/authorities/cluster.key") == key)
  }

  @Test func `incomplete temporary files are removed`() async throws {
    _ = try await store.ensure(cluster: cluster)
    let whole = try directory.storedFiles()
    for name in ["authorities/.cluster.key.tmp", "keys/.admin.key.tmp", "certs/.x.crt.tmp"] {
      try directory.write("-----BEGIN PRIV", to: "pki/\(name)")
    }
    try directory.remove("pki/keys/admin.key")
    try directory.remove("pki/certs/admin.crt")
    let outcome = try await store.ensure(cluster: cluster)
    #expect(outcome.changes == [.newLeaf(.admin, .cluster)])
    #expect(try Set(directory.storedFiles().keys) == Set(whole.keys))
  }

  @Test(
    arguments: [
      "authorities/etcd.key", "authorities/etcd.crt", "keys/apiserver@one.key",
      "certs/apiserver@one.crt", "service-account.key", "encryption/key1.key",
    ],
    [0, 1, 60, 100]
  )
  func `a truncated file is never replaced, and its error shows no secret`(
    _ name: String,
    _ length: Int
  ) async throws {
    _ = try await store.ensure(cluster: cluster)
    let content = try directory.text(of: "pki/\(name)")
    let cut = String(content.prefix(min(length, content.count / 2)))
    try directory.write(cut, to: "pki/\(name)")
    let before = try directory.storedFiles()
    let store = store
    let cluster = cluster
    let attempts: [() async throws -> Void] = [
      { _ = try await store.ensure(cluster: cluster) },
      { _ = try await store.draft(cluster: cluster) },
      { _ = try await store.load(cluster: cluster) },
    ]
    for attempt in attempts {
      let failure = try await failure(attempt)
      #expect(failure.kind == .state)
      #expect(failure.what == "\(directory.store)/\(name) is damaged")
      for line in content.split(separator: "\n") where line.count > 30 {
        #expect(!failure.description.contains(line.prefix(20)))
      }
    }
    #expect(try directory.storedFiles() == before)
  }

  @Test func `a lost CA key is not replaced`() async throws {
    _ = try await store.ensure(cluster: cluster)
    try directory.remove("pki/authorities/cluster.key")
    let files = try directory.storedFiles()
    #expect(try await store.ensure(cluster: cluster).changes == [])
    #expect(try directory.storedFiles() == files)
  }

  @Test func `a leaf without a key gets a new key and certificate`() async throws {
    _ = try await store.ensure(cluster: cluster)
    try directory.remove("pki/keys/admin.key")
    let changes = try await store.ensure(cluster: cluster).changes
    #expect(
      changes.map(\.description) == [
        "admin: certificate issued again: it has no key, so it also gets a new key"
      ]
    )
  }

  @Test func `a leaf with the key of another leaf is issued again`() async throws {
    let before = try await store.ensure(cluster: cluster).bundle
    try directory.write(
      try directory.text(of: "pki/keys/etcd-healthcheck-client.key"),
      to: "pki/keys/admin.key"
    )
    let failure = try await failure { _ = try await store.load(cluster: cluster) }
    #expect(failure.what.hasSuffix("admin.crt belongs to another key"))
    let outcome = try await store.ensure(cluster: cluster)
    #expect(outcome.changes == [.reissuedLeaf(.admin, faults: ["it belongs to another key"])])
    #expect(outcome.bundle.leaves[.admin]?.key == before.leaves[.etcdHealthcheckClient]?.key)
  }

  @Test func `pipes and huge files are rejected`() async throws {
    _ = try await store.ensure(cluster: cluster)
    try directory.remove("pki/keys/admin.key")
    try await tool("mkfifo", "\(directory.store)/keys/admin.key")
    let pipe = try await failure { _ = try await store.load(cluster: cluster) }
    #expect(pipe.why == "it is not a regular file")
    try directory.remove("pki/keys/admin.key")
    try directory.write(String(repeating: "x", count: 70_000), to: "pki/keys/admin.key")
    let huge = try await failure { _ = try await store.load(cluster: cluster) }
    #expect(huge.why == "it is larger than 65536 bytes")
  }
}
