// SPDX-License-Identifier: Apache-2.0

import Essentials
import PKI
import Spec
import TestSupport
import Testing
import Values

@Suite("Replacing CAs and keys") struct RotationTests {
  let directory: Scratch
  let store: PKIStore

  init() throws {
    directory = try Scratch()
    store = PKIStore(directory: directory.store, issuance: .at(newYear))
  }

  private static func certificates(in text: String) -> Int {
    text.split(separator: "\n").count { $0.contains("BEGIN CERTIFICATE") }
  }

  @Test(arguments: AuthorityName.allCases) func `a CA is replaced in three steps`(
    name: AuthorityName
  )
    async throws
  {
    let first = try await store.ensure(cluster: .sample()).bundle
    #expect(try store.rotation(of: name) == .none)

    try store.trustNew(name, in: .sample())
    #expect(try store.rotation(of: name) == .trusted)
    let trusting = try await store.ensure(cluster: .sample())
    #expect(trusting.changes == [] && trusting.bundle.leaves == first.leaves)
    #expect(Self.certificates(in: trusting.bundle.authority(name)) == 2)
    #expect(trusting.bundle.owner == first.owner)

    // An interrupted step is repeated.
    for _ in 0..<2 where try store.rotation(of: name) == .trusted { try store.signWithNew(name) }
    #expect(try store.rotation(of: name) == .signing)
    let signing = try await store.ensure(cluster: .sample())
    #expect(
      signing.changes.allSatisfy { "\($0)".contains("the \(name.rawValue) CA did not sign it") }
    )
    #expect(!signing.changes.isEmpty)
    #expect(Self.certificates(in: signing.bundle.authority(name)) == 2)
    #expect(signing.bundle.authorities[name] != first.authorities[name])
    // The new certificates must be useless to anyone who copied the old keys.
    for leaf in PKIProfile.leaves(for: .sample()) {
      let isNew = signing.bundle.leaves[leaf.name]?.key != first.leaves[leaf.name]?.key
      #expect(isNew == (leaf.authority == name), "\(leaf.name)")
    }

    try store.distrustOld(name)
    let last = try await store.ensure(cluster: .sample())
    #expect(last.changes == [] && last.bundle.leaves == signing.bundle.leaves)
    #expect(Self.certificates(in: last.bundle.authority(name)) == 1)
    #expect(last.bundle.owner == first.owner, "hosts still know their cluster")
    #expect(try store.owner() == first.owner)
    #expect(try await store.load(cluster: .sample()).bundle == last.bundle)
  }

  @Test func `expired CAs are replaced together, and nothing trusts them`() async throws {
    let first = try await store.ensure(cluster: .sample()).bundle
    let later = PKIStore(
      directory: directory.store,
      issuance: .at(newYear.addingTimeInterval(87_601 * 3600))
    )
    let all = AuthorityName.allCases
    #expect(try store.expiredAuthorities(isReplaced: false) == [])
    #expect(try later.expiredAuthorities(isReplaced: false) == all)
    let refusal = await #expect(throws: Failure.self) { try await later.draft(cluster: .sample()) }
    #expect(refusal?.remedy?.contains("kubewright certs rotate-ca cluster") == true)

    for name in all {
      try later.trustNew(name, in: .sample())
      try later.signWithNew(name)
    }
    let new = try await later.ensure(cluster: .sample()).bundle
    #expect(all.allSatisfy { Self.certificates(in: new.authority($0)) == 1 })
    #expect(new.owner == first.owner)
    #expect(try later.expiredAuthorities(isReplaced: false) == [])
    #expect(try later.expiredAuthorities(isReplaced: true) == all)
    for name in all { try later.distrustOld(name) }
    #expect(try later.expiredAuthorities(isReplaced: true) == [])
    #expect(try await later.ensure(cluster: .sample()).changes == [])
  }

  @Test func `servers read with a new key before one writes with it`() async throws {
    func names() async throws -> [String] {
      try await store.ensure(cluster: .sample()).bundle.encryptionKeys.map {
        String($0.name.prefix(4))
      }
    }
    #expect(try await names() == ["key1"])
    try store.addEncryptionKey()
    #expect(try await names() == ["key1", "key2"])
    #expect(try store.encryptionKeyRotation() == .trusted)
    try store.useNewEncryptionKey()
    #expect(try await names() == ["key2", "key1"])
    #expect(try store.encryptionKeyRotation() == .signing)
    #expect(try directory.mode("pki/encryption/key2.key") == 0o600)

    let backup = directory.path + "/backup"
    try FileManager.default.createDirectory(atPath: backup, withIntermediateDirectories: true)
    try FileManager.default.copyItem(atPath: directory.path + "/pki", toPath: backup + "/pki")
    try store.removeOldEncryptionKeys()
    #expect(try await names() == ["key2"])
    #expect(try directory.mode("pki/encryption/key1.retired") == 0o600)
    let held = try #require(try store.heldKeys(withBackup: nil))
    #expect(
      held.active.map(\.count) == [13] && held.retired == ["key1"] && held.authorities.count == 3
    )
    try store.recallEncryptionKeys(named: held.active.union(["key1"]), withBackup: nil)
    #expect(try await names() == ["key2", "key1"], "a snapshot needs no backup")

    // Earlier versions of Kubewright deleted the key.
    try store.removeOldEncryptionKeys()
    try FileManager.default.removeItem(atPath: directory.path + "/pki/encryption/key1.retired")
    #expect(try store.heldKeys(withBackup: nil)?.retired == [])
    #expect(try store.heldKeys(withBackup: backup)?.retired == ["key1"])
    try store.recallEncryptionKeys(named: ["key1"], withBackup: backup)
    #expect(try await names() == ["key2", "key1"], "an old copy of etcd needs its key")
    #expect(try store.encryptionKeyRotation() == .none, "the next replacement makes a new key")

    try FileManager.default.createDirectory(
      atPath: directory.path + "/other",
      withIntermediateDirectories: true
    )
    let other = PKIStore(directory: directory.path + "/other/pki", issuance: .at(newYear))
    _ = try await other.ensure(cluster: .sample())
    #expect(try store.heldKeys(withBackup: directory.path + "/other") == nil, "another cluster")
  }

  @Test func `servers accept tokens of a new key before one signs with it`() async throws {
    func keys() async throws -> (signs: Sensitive, valid: [String]) {
      let bundle = try await store.ensure(cluster: .sample()).bundle
      #expect(try await store.load(cluster: .sample()).bundle.tokenKeys == bundle.tokenKeys)
      return (bundle.serviceAccountKey, bundle.tokenKeys)
    }
    let first = try await keys()
    #expect(first.valid.count == 1)
    #expect(try store.tokenKeyRotation() == .none)

    try store.addTokenKey(in: .sample())
    let trusting = try await keys()
    #expect(try store.tokenKeyRotation() == .trusted)
    #expect(trusting.signs == first.signs && trusting.valid.first == first.valid.first)
    #expect(trusting.valid.count == 2)
    #expect(try directory.mode("pki/service-account.next.key") == 0o600)

    // An interrupted step is repeated.
    for _ in 0..<2 { try store.signWithNewTokenKey() }
    let signing = try await keys()
    #expect(try store.tokenKeyRotation() == .signing)
    #expect(signing.signs != first.signs && signing.valid == trusting.valid.reversed())

    try store.removeOldTokenKey()
    let last = try await keys()
    #expect(try store.tokenKeyRotation() == .none)
    #expect(last.signs == signing.signs && last.valid == [signing.valid[0]])
  }
}
