// SPDX-License-Identifier: Apache-2.0

import PKI
import TestSupport
import Testing
import Values

/// The keys of a cluster that somebody else made.
@Suite struct AdoptionTests {
  @Test func `an interrupted adoption can be repeated, but not with another cluster`() async throws
  {
    let directory = try Scratch()
    let adopted = PKIStore(directory: "\(directory.path)/adopted", issuance: .at(newYear))
    var clusters: [PKIBundle] = []
    for name in ["one", "two"] {
      let store = PKIStore(directory: "\(directory.path)/\(name)", issuance: .at(newYear))
      clusters.append(try await store.ensure(cluster: .sample()).bundle)
    }
    func takeOver(_ cluster: PKIBundle) throws {
      try adopted.takeOver(
        authorities: cluster.authorities,
        serviceAccountKey: cluster.serviceAccountKey
      )
    }
    try takeOver(clusters[0])
    try takeOver(clusters[0])
    let failure = try await failure { try takeOver(clusters[1]) }
    #expect(failure.what.contains("has the keys of another cluster"))
    let kept = try await adopted.ensure(cluster: .sample()).bundle
    #expect(kept.authorities == clusters[0].authorities)
  }

  @Test func `etcd gets a CA of its own if one has signed everything`() async throws {
    let directory = try Scratch()
    let cluster = try await PKIStore(directory: "\(directory.path)/one", issuance: .at(newYear))
      .ensure(cluster: .sample()).bundle
    let shared = try #require(cluster.authorities[.cluster])
    let store = PKIStore(directory: "\(directory.path)/adopted", issuance: .at(newYear))
    try store.takeOver(
      authorities: [.cluster: shared, .etcd: shared],
      serviceAccountKey: cluster.serviceAccountKey
    )
    let before = try await store.ensure(cluster: .sample()).bundle
    #expect(before.authority(.etcd) == before.authority(.cluster))
    try store.trustNew(.etcd, in: .sample())
    try store.signWithNew(.etcd)
    _ = try await store.ensure(cluster: .sample())
    try store.distrustOld(.etcd)
    let after = try await store.ensure(cluster: .sample()).bundle
    #expect(after.authorities[.cluster] == shared)
    #expect(!after.authority(.etcd).contains(shared.certificate))
    let node = LeafName.kubeletClient(host: "one")
    #expect(after.leaves[node] == before.leaves[node], "nodes keep the CA that etcd trusted")
  }

  /// etcd has the name of the key beside each secret.
  @Test(arguments: [["key"], ["new", "key7", "key2"], ["key1"]])
  func `encryption keys keep their names and their order`(_ names: [String]) async throws {
    let directory = try Scratch()
    let cluster = try await PKIStore(directory: "\(directory.path)/one", issuance: .at(newYear))
      .ensure(cluster: .sample()).bundle
    let keys = names.enumerated().map { index, name in
      EncryptionKey(name: name, secret: Sensitive(String(repeating: "\(index)", count: 42) + "A="))
    }
    let adopted = PKIStore(directory: "\(directory.path)/adopted", issuance: .at(newYear))
    for _ in 1...2 {
      try adopted.takeOver(
        authorities: cluster.authorities,
        serviceAccountKey: cluster.serviceAccountKey,
        encryptionKeys: keys
      )
    }
    #expect(try await adopted.ensure(cluster: .sample()).bundle.encryptionKeys == keys)
    try adopted.addEncryptionKey()
    try adopted.useNewEncryptionKey()
    let found = try await adopted.ensure(cluster: .sample()).bundle.encryptionKeys.map(\.name)
    #expect(Array(found.dropFirst()) == names)
    #expect(Set(found).count == names.count + 1)
  }
}
