// SPDX-License-Identifier: Apache-2.0

import Essentials
import Spec
import TestSupport
import TestTraits
import Testing
import Values

@testable import PKI

/// The user's own CAs, created with OpenSSL.
@Suite(.needsPackages) struct UserAuthorityTests {
  let directory: Scratch
  let store: PKIStore
  let cluster: ClusterSpec

  init() throws {
    directory = try Scratch()
    store = PKIStore(directory: directory.store)
    cluster = .sample(pki: PKISpec(userAuthorities: directory.path + "/own"))
    try FileManager.default.createDirectory(
      atPath: directory.path + "/own/etcd",
      withIntermediateDirectories: true
    )
  }

  private func makeAuthority(_ base: String, key: [String] = ["ec:", "P-256"]) async throws {
    let path = "\(directory.path)/own/\(base)"
    let option = key[0] == "ec:" ? "ec_paramgen_curve:\(key[1])" : "rsa_keygen_bits:\(key[1])"
    try await tool(
      "openssl",
      "req",
      "-x509",
      "-newkey",
      key[0] == "ec:" ? "ec" : "rsa",
      "-pkeyopt",
      option,
      "-nodes",
      "-keyout",
      "\(path).key",
      "-out",
      "\(path).crt",
      "-days",
      "30",
      "-subj",
      "/O=Example Org/CN=Example Root",
      "-addext",
      "keyUsage=critical,keyCertSign"
    )
  }

  @Test(arguments: [["ec:", "P-256"], ["ec:", "P-384"], ["ec:", "P-521"], ["rsa:", "2048"]])
  func `a CA with its key signs the leaves`(_ key: [String]) async throws {
    try await makeAuthority("ca", key: key)
    try await makeAuthority("etcd/ca", key: key)
    let outcome = try await store.ensure(cluster: cluster)
    #expect(
      outcome.changes.prefix(3) == [
        .adoptedAuthority(.cluster, path: "\(directory.path)/own/ca.crt"),
        .adoptedAuthority(.etcd, path: "\(directory.path)/own/etcd/ca.crt"),
        .newAuthority(.frontProxy, .ecdsaP256),
      ]
    )
    #expect(!directory.exists("pki/authorities/cluster.key"))
    #expect(!directory.exists("pki/authorities/etcd.key"))
    try directory.unpack(outcome.bundle)
    for (leaf, authority) in [("apiserver@one", "ca"), ("etcd-peer@one", "etcd/ca")] {
      try await tool(
        "openssl",
        "verify",
        "-purpose",
        "sslserver",
        "-CAfile",
        "\(directory.path)/own/\(authority).crt",
        "\(directory.path)/\(leaf).crt"
      )
    }
    let report = try CertificateReport(
      outcome.bundle,
      requests: PKIProfile.leaves(for: cluster),
      now: Date()
    )
    // The CA expires after 30 days.
    #expect(report.rows.first { $0.name == "admin" }?.daysLeft == 29)
    #expect(report.rows.allSatisfy { $0.isSignedByItsAuthority == true })
    #expect(try await store.ensure(cluster: cluster).changes == [])
    #expect(try await store.load(cluster: cluster).bundle.leaves == outcome.bundle.leaves)
  }

  @Test func `older key formats are converted to PKCS 8`() async throws {
    try await makeAuthority("ca")
    let key = directory.path + "/own/ca.key"
    let sec1 = try await tool("openssl", "ec", "-in", key)
    try directory.write(
      "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n" + sec1,
      to: "own/ca.key"
    )
    let bundle = try await store.ensure(cluster: cluster).bundle
    let kept = try #require(bundle.authorities[.cluster]?.key)
    #expect(kept.revealText().hasPrefix("-----BEGIN PRIVATE KEY-----"))
  }

  @Test func `a CA without its key gets signing requests`() async throws {
    try await makeAuthority("ca")
    let hidden = directory.path + "/hidden.key"
    try FileManager.default.moveItem(atPath: directory.path + "/own/ca.key", toPath: hidden)
    let dry = try await store.draft(cluster: cluster)
    #expect(dry.changes.contains(.awaitsSignature(.admin, .cluster)))
    #expect(dry.bundle.leaves[.admin]?.certificate.isEmpty == false)
    #expect(!directory.exists("pki"))

    let asked = try await failure { _ = try await store.ensure(cluster: cluster) }
    #expect(asked.kind == .state)
    #expect(asked.what.hasPrefix("7 certificates need a signature"))
    #expect(asked.why?.contains("admin by the cluster CA") == true)
    #expect(asked.remedy?.contains("\(directory.store)/certs/NAME.crt") == true)
    let before = try directory.storedFiles()
    _ = try await failure { _ = try await store.ensure(cluster: cluster) }
    #expect(try directory.storedFiles() == before)

    for request in PKIProfile.leaves(for: cluster) where request.authority == .cluster {
      try await sign(request.name, authorityKey: hidden)
    }
    let outcome = try await store.ensure(cluster: cluster)
    #expect(outcome.changes == [])
    #expect(outcome.bundle.authorities[.cluster]?.key == nil)
    for (name, content) in before where name.hasPrefix("keys/") {
      #expect(try directory.text(of: "pki/\(name)") == content)
    }
    let report = try CertificateReport(
      outcome.bundle,
      requests: PKIProfile.leaves(for: cluster),
      now: Date()
    )
    #expect(report.rows.allSatisfy { $0.isSignedByItsAuthority == true })

    // They are valid for 20 days, and nobody else will renew them.
    let later = PKIStore(
      directory: directory.store,
      issuance: Issuance(now: { Date() + 15 * 86_400 }, random: Issuance.system.random)
    )
    let plan = try await later.draft(cluster: cluster)
    #expect(plan.changes == [])
    #expect(plan.warnings.contains { $0.hasPrefix("7 certificates of an external CA expire soon") })
  }

  private func sign(
    _ request: LeafName,
    as name: LeafName? = nil,
    authorityKey: String,
    copy: String = "copyall"
  ) async throws {
    try await tool(
      "openssl",
      "x509",
      "-req",
      "-in",
      "\(directory.store)/csr/\(request).csr",
      "-CA",
      "\(directory.path)/own/ca.crt",
      "-CAkey",
      authorityKey,
      "-days",
      "20",
      "-copy_extensions",
      copy,
      "-out",
      "\(directory.store)/certs/\(name ?? request).crt"
    )
  }

  @Test func `a wrong certificate is rejected with the reason`() async throws {
    try await makeAuthority("ca")
    let hidden = directory.path + "/hidden.key"
    try FileManager.default.moveItem(atPath: directory.path + "/own/ca.key", toPath: hidden)
    _ = try await failure { _ = try await store.ensure(cluster: cluster) }
    func reason() async throws -> String? {
      try await failure { _ = try await store.ensure(cluster: cluster) }.why?
        .split(separator: "\n").first { $0.hasPrefix("apiserver@one ") }.map(String.init)
    }
    let leaf = LeafName.apiServer(host: "one")
    try await sign(.admin, as: leaf, authorityKey: hidden)
    #expect(
      try await reason()?.contains("it belongs to another key; its subject is O=system") == true
    )
    try await sign(leaf, authorityKey: hidden, copy: "none")
    #expect(try await reason()?.contains("its names change: +10.0.0.1") == true)
    #expect(try await reason()?.contains("its usages change") == true)
    try await makeAuthority("other")
    try await tool(
      "openssl",
      "x509",
      "-req",
      "-in",
      "\(directory.store)/csr/\(leaf).csr",
      "-CA",
      "\(directory.path)/own/other.crt",
      "-CAkey",
      "\(directory.path)/own/other.key",
      "-copy_extensions",
      "copyall",
      "-out",
      "\(directory.store)/certs/\(leaf).crt"
    )
    #expect(try await reason()?.hasSuffix("the cluster CA did not sign it") == true)
    try await sign(leaf, authorityKey: hidden)
    #expect(try await reason() == nil)
  }

  @Test func `the user's next CA replaces the old one`() async throws {
    try await makeAuthority("ca")
    let first = try await store.ensure(cluster: cluster)
    #expect(first.warnings.map { $0.prefix(33) } == ["the cluster CA expires in 29 days"])
    let refusal = try await failure { try store.trustNew(.cluster, in: cluster) }
    #expect(refusal.remedy?.contains("ca.next.crt") == true)

    try await makeAuthority("ca.next")
    try store.trustNew(.cluster, in: cluster)
    let trusting = try await store.ensure(cluster: cluster)
    #expect(trusting.changes == [] && trusting.bundle.otherAuthorities[.cluster]?.count == 1)

    try store.signWithNew(.cluster)
    let signing = try await store.ensure(cluster: cluster)
    try directory.unpack(signing.bundle)
    try await tool(
      "openssl",
      "verify",
      "-CAfile",
      "\(directory.path)/own/ca.next.crt",
      "\(directory.path)/apiserver@one.crt"
    )
    try store.distrustOld(.cluster)
    #expect(!directory.exists("pki/authorities/cluster.key"), "the keys stay with the user")
    #expect(try store.rotation(of: .cluster) == .none)

    // The new CA may get the old one's name.
    for type in ["crt", "key"] {
      try directory.write(try directory.text(of: "own/ca.next.\(type)"), to: "own/ca.\(type)")
      try directory.remove("own/ca.next.\(type)")
    }
    #expect(try await store.ensure(cluster: cluster).changes == [])
  }

  @Test func `the user's CA replaces one that Kubewright made`() async throws {
    _ = try await store.ensure(cluster: .sample())
    try await makeAuthority("ca.next")
    try store.trustNew(.cluster, in: cluster)
    #expect(try await store.ensure(cluster: cluster).changes == [])
    try store.signWithNew(.cluster)
    #expect(try await !store.ensure(cluster: cluster).changes.isEmpty)
    #expect(!directory.exists("pki/authorities/cluster.key"))
    try store.distrustOld(.cluster)
    #expect(try await store.ensure(cluster: cluster).changes == [])
  }

  @Test func `the CA of an existing cluster cannot be replaced`() async throws {
    try await makeAuthority("ca")
    _ = try await store.ensure(cluster: cluster)
    try await makeAuthority("ca")
    let failure = try await failure { _ = try await store.ensure(cluster: cluster) }
    #expect(failure.what.hasSuffix("own/ca.crt is not this cluster's CA"))
  }

  @Test func `wrong directories, keys and certificates are rejected`() async throws {
    func refusal() async throws -> String {
      try await failure { _ = try await store.draft(cluster: cluster) }.description
    }
    #expect(try await refusal().contains("own has no CA certificate"))
    try await makeAuthority("ca")
    try await makeAuthority("etcd-ca")
    let key = try directory.text(of: "own/ca.key")
    try directory.write(try directory.text(of: "own/etcd-ca.key"), to: "own/ca.key")
    #expect(try await refusal().contains("its key does not match"))
    let encrypted = try await tool(
      "openssl",
      "pkcs8",
      "-topk8",
      "-passout",
      "pass:secret",
      "-in",
      "\(directory.path)/own/etcd-ca.key"
    )
    try directory.write(encrypted, to: "own/ca.key")
    #expect(try await refusal().contains("it is not one unencrypted private key in PEM"))
    try directory.write(key, to: "own/ca.key")
    let path = "\(directory.path)/own/leaf"
    try await tool(
      "openssl",
      "req",
      "-x509",
      "-key",
      "\(directory.path)/own/ca.key",
      "-out",
      "\(path).crt",
      "-subj",
      "/CN=leaf",
      "-addext",
      "basicConstraints=critical,CA:FALSE"
    )
    try directory.write(try directory.text(of: "own/leaf.crt"), to: "own/ca.crt")
    #expect(try await refusal().contains("it may not sign certificates"))
    try directory.remove("own/ca.crt")
    #expect(try await refusal().contains("own/ca.crt is missing: its key"))
  }
}
