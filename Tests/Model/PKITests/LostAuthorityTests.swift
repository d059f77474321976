// SPDX-License-Identifier: Apache-2.0

import Essentials
import PKI
import Spec
import TestSupport
import Testing
import Values

@Suite struct LostAuthorityTests {
  private let directory: Scratch
  private let lost: PKIBundle
  private let server = LeafName.apiServer(host: "one")

  init() async throws {
    directory = try Scratch()
    lost = try await PKIStore(directory: directory.path + "/lost", issuance: .at(newYear))
      .ensure(cluster: .sample()).bundle
  }

  private func takeOver(_ leaf: Credential?, days: Double = 1, others: [String] = []) throws
    -> PKIStore
  {
    let store = PKIStore(directory: directory.store, issuance: .at(newYear + days * 86_400))
    try store.takeOver(
      RecoveredKeys(
        owner: lost.owner,
        authorities: lost.authorities.mapValues { [$0.certificate] },
        tokenKey: lost.serviceAccountKey,
        acceptedTokenKeys: lost.tokenKeys + others,
        encryptionKeys: lost.encryptionKeys,
        leaves: [server: try #require(leaf)]
      )
    )
    return store
  }

  @Test func newAuthoritiesTakeOverInThreeSteps() async throws {
    let previous = lost.authority(.cluster)
    let trusting = try await takeOver(lost.leaves[server]).ensure(cluster: .sample()).bundle
    let new = try #require(trusting.authorities[.cluster]).certificate
    #expect(trusting.authority(.cluster) == new + previous && trusting.owner == lost.owner)
    #expect(trusting.leaves[server] == lost.leaves[server])
    #expect(trusting.servesOldPods(on: ["one"], of: .sample()))
    #expect(trusting.encryptionKeys == lost.encryptionKeys && trusting.tokenKeys == lost.tokenKeys)
    #expect(try directory.mode("pki/keys/borrowed.apiserver@one.key") == 0o600)
    let store = try takeOver(lost.leaves[server])
    #expect(try await store.ensure(cluster: .sample()).bundle == trusting)

    try store.removeBorrowedLeaves()
    let signing = try await store.ensure(cluster: .sample()).bundle
    #expect(signing.leaves[server]?.key != lost.leaves[server]?.key)
    #expect(signing.authority(.cluster) == new + previous)

    try store.distrustLostAuthorities()
    let done = try await store.ensure(cluster: .sample()).bundle
    #expect(done.authority(.cluster) == new && done.leaves == signing.leaves)
    let held = try #require(try store.heldKeys(withBackup: nil))
    #expect(held.authorities.contains(Digest(of: lost.authority(.etcd))))
  }

  @Test func tokensOfAnInterruptedRotationStayValidUntilTheNext() async throws {
    let previous = try await PKIStore(directory: directory.path + "/other", issuance: .at(newYear))
      .ensure(cluster: .sample()).bundle.tokenKeys
    let store = try takeOver(lost.leaves[server], others: previous + ["damaged"])
    #expect(
      try await store.ensure(cluster: .sample()).bundle.tokenKeys == lost.tokenKeys + previous
    )
    #expect(try store.tokenKeyRotation() == .none)
    try store.removeOldTokenKey()
    #expect(try store.tokenKeys() == lost.tokenKeys)
  }

  @Test(arguments: [(1.0, false), (400, false), (4000, true)])
  func anAuthorityExpiresByTheClockOfTheStore(days: Double, expired: Bool) {
    let store = PKIStore(directory: directory.store, issuance: .at(newYear + days * 86_400))
    #expect(store.hasExpired(authority: lost.authority(.cluster)) == expired)
    #expect(!store.hasExpired(authority: "damaged"))
  }

  enum Flaw: CaseIterable { case expired, expiredAuthority, foreign, otherName, otherKey, damaged }

  @Test(arguments: Flaw.allCases) func aHostKeepsNoBadCertificate(flaw: Flaw) async throws {
    var leaf = lost.leaves[flaw == .otherName ? .admin : server]
    if flaw == .otherKey { leaf?.key = lost.serviceAccountKey }
    if flaw == .damaged { leaf?.certificate = "text" }
    if flaw == .foreign {
      leaf = try await PKIStore(directory: directory.path + "/other", issuance: .at(newYear))
        .ensure(cluster: .sample()).bundle.leaves[server]
    }
    let days: Double = flaw == .expired ? 400 : flaw == .expiredAuthority ? 4000 : 1
    let bundle = try await takeOver(leaf, days: days).ensure(cluster: .sample()).bundle
    #expect(bundle.borrowedLeaves.isEmpty && bundle.leaves[server] != leaf)
    #expect(!bundle.servesOldPods(on: ["one"], of: .sample()))
    #expect(bundle.otherAuthorities.isEmpty == (flaw == .expiredAuthority))
  }
}
