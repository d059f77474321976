// SPDX-License-Identifier: Apache-2.0

import Essentials
import PKI
import Platform
import Spec
import Synchronization
import Values

/// Keys and certificates without cryptography; CAs are numbers.
final class SimulatedCredentials: CredentialStore {
  struct Authority: Equatable {
    var present: Int
    /// The one that will sign next.
    var next: Int?
    /// The one that signed before.
    var old: Int?

    var all: [Int] { [present, next, old].compactMap(\.self) }
  }

  struct State: Equatable {
    var authorities: [AuthorityName: Authority] = [:]
    /// The cluster's first CA, by which hosts know it.
    var identity = 0
    var leaves: [LeafName: SimulatedCertificates] = [:]
    /// The hours at which a third of each one's lifetime is left.
    var renewals: [LeafName: Int] = [:]
    /// The keys that encrypt secrets, oldest first.
    var keys = [1]
    var retiredKeys: [Int] = []
    var keyRotation = RotationPhase.none
    /// The numbers of the keys that sign tokens; `identity` is a part of their names.
    var tokens = Authority(present: 1)
    /// The hours at which CAs expire.
    var ends: [Int: Int] = [:]
    /// The CAs that are trusted although their keys are lost, and the certificates that hosts keep.
    var lost: [AuthorityName: [Int]] = [:]
    var borrowed: [LeafName: Credential] = [:]

    /// The numbers of all CAs and keys; empty before the first run.
    var secrets: [[Int]] {
      authorities.isEmpty
        ? [] : AuthorityName.allCases.map { authorities[$0]?.all ?? [] } + [keys, tokens.all]
    }

    mutating func newAuthority(_ clock: SimulatedClock) -> Int {
      let number = clock.newAuthority()
      ends[number] = clock.hour + SimulatedCredentials.authorityLifetime
      return number
    }

    func expired(at hour: Int, isReplaced: Bool) -> [AuthorityName] {
      AuthorityName.allCases.filter { name in
        let authority = authorities[name]
        let number = isReplaced ? authority?.old : authority?.present
        return number.map { ends[$0, default: .max] <= hour } == true
      }
    }
  }

  let directory: String
  private let clock: SimulatedClock
  private let memory: Mutex<State>
  /// With shared state, it has the keys instead of `memory`.
  let keyring: SimulatedKeyring?
  /// The leaves of the last draft, whose bundle may have borrowed ones in their place.
  private let drafted = Mutex<[LeafName: SimulatedCertificates]>([:])
  /// The keys in the operator's backup.
  private let backup: State?

  private static let authorityLifetime = 3 * 8760

  init(
    directory: String,
    clock: SimulatedClock,
    state: State,
    backup: State?,
    keyring: SimulatedKeyring?
  ) {
    self.directory = directory
    self.backup = backup
    self.clock = clock
    self.keyring = keyring
    memory = Mutex(state)
  }

  var present: State { keyring?.read(in: directory) ?? memory.withLock { $0 } }

  func change(_ body: (inout State) -> Void) throws {
    try CrashInjector.pass()
    var state = present
    body(&state)
    guard let keyring else { return memory.withLock { $0 = state } }
    try keyring.write(state, in: directory)
  }

  func owner() -> Digest? {
    let identity = present.identity
    return identity == 0 ? nil : Digest(of: "cluster \(identity)")
  }

  func draft(cluster: ClusterSpec) async throws -> PKIOutcome {
    let now = clock.hour
    let state = present
    if let name = state.authorities.first(where: {
      state.ends[$0.value.present, default: .max] <= now
    })?.key {
      throw Failure(
        .state,
        "the \(name.rawValue) CA has expired",
        remedy: Remedy("run \(.replaceAuthority(name.rawValue)), which replaces it")
      )
    }
    var changes: [PKIChange] = []
    var next = state
    if next.authorities.isEmpty {
      for name in AuthorityName.allCases {
        next.authorities[name] = Authority(present: next.newAuthority(clock))
        changes.append(.newAuthority(name, .ecdsaP256))
      }
      if next.identity == 0 { next.identity = next.authorities[.cluster]?.present ?? 0 }
    }
    for leaf in PKIProfile.leaves(for: cluster) {
      let signer = next.authorities[leaf.authority]?.present ?? 0
      let present = next.leaves[leaf.name]
      let end = min(now + cluster.pki.leafHours, next.ends[signer, default: .max])
      if let present, now < next.renewals[leaf.name, default: 0] || present.expiry == end,
        present.signers == [signer]
      {
        continue
      }
      next.leaves[leaf.name] = SimulatedCertificates(
        SimulatedCertificates.text(signer: signer, expiry: end, name: "leaf")
      )
      changes.append(
        present == nil
          ? .newLeaf(leaf.name, leaf.authority) : .reissuedLeaf(leaf.name, faults: ["it expires"])
      )
    }
    var bundle = Self.bundle(next, at: now)
    bundle.borrow(next.usableLeaves(at: now))
    drafted.withLock { $0 = next.leaves }
    return PKIOutcome(bundle: bundle, changes: changes)
  }

  func save(_ outcome: PKIOutcome) throws {
    guard !outcome.changes.isEmpty else { return }
    let now = clock.hour
    let drafts = drafted.withLock { $0 }
    try change { state in
      for path in [directory, directory + "/authorities"] { mkdir(path, 0o700) }
      if state.authorities.isEmpty {
        for (name, credential) in outcome.bundle.authorities {
          let authority = SimulatedCertificates(credential.certificate)
          let signer = authority.signers.first ?? 0
          state.authorities[name] = Authority(present: signer)
          state.ends[signer] = authority.expiry
        }
        if state.identity == 0 { state.identity = state.authorities[.cluster]?.present ?? 0 }
      }
      for (name, credential) in outcome.bundle.leaves {
        let own = outcome.bundle.borrowedLeaves.isEmpty ? nil : drafts[name]
        let leaf = own ?? SimulatedCertificates(credential.certificate)
        guard state.leaves.updateValue(leaf, forKey: name) != leaf else { continue }
        state.renewals[name] = leaf.expiry - (leaf.expiry - now) / 3
      }
    }
  }

  func removeKubeletKeys(except hosts: Set<String>) throws {
    let gone: [LeafName] = present.leaves.keys.filter {
      switch $0 {
      case .kubeletClient(let host), .kubeletServer(let host): !hosts.contains(host)
      default: false
      }
    }
    guard !gone.isEmpty else { return }
    try change { state in
      for name in gone { (state.leaves[name], state.renewals[name]) = (nil, nil) }
    }
  }

  func load(cluster: ClusterSpec) async throws -> PKIOutcome {
    PKIOutcome(bundle: Self.bundle(present, at: clock.hour), changes: [])
  }

  private static func bundle(_ state: State, at now: Int) -> PKIBundle {
    func certificate(_ number: Int) -> String {
      let end = state.ends[number, default: .max]
      let text = SimulatedCertificates.text(signer: number, expiry: end, name: "CA")
      return "-----BEGIN CERTIFICATE-----\n\(text)-----END CERTIFICATE-----\n"
    }
    // Servers write with the first key, and read with all.
    let keys = state.keyRotation == .trusted ? state.keys : state.keys.reversed()
    return PKIBundle(
      authorities: state.authorities.mapValues {
        Credential(certificate: certificate($0.present), key: Sensitive("key of \($0.present)"))
      },
      leaves: Dictionary(
        uniqueKeysWithValues: state.leaves.map { name, leaf in
          let signer = leaf.signers.first ?? 0
          let text = SimulatedCertificates.text(
            signer: signer,
            expiry: leaf.expiry,
            name: "\(name)"
          )
          // A new CA signs for new keys.
          return (name, Credential(certificate: text, key: Sensitive("key of \(name) \(signer)")))
        }
      ),
      serviceAccountPublicKey: "public \(state.identity)-\(state.tokens.present)\n",
      serviceAccountKey: Sensitive("private \(state.identity)-\(state.tokens.present)\n"),
      otherTokenKeys: state.tokens.all.dropFirst().map { "public \(state.identity)-\($0)\n" },
      encryptionKeys: keys.map {
        EncryptionKey(
          name: "key\($0)",
          secret: Sensitive(
            Data(repeating: UInt8(truncatingIfNeeded: $0), count: 32).base64EncodedString()
          )
        )
      },
      otherAuthorities: state.authorities.reduce(into: [:]) { all, entry in
        let lost = state.lost[entry.key, default: []].filter { $0 != entry.value.present }
        let others = (entry.value.all.dropFirst() + lost)
          .filter { state.ends[$0, default: .max] > now }.map(certificate)
        all[entry.key] = others.isEmpty ? nil : others
      },
      identity: Digest(of: "cluster \(state.identity)")
    )
  }

  // MARK: Replacement of CAs

  func rotation(of name: AuthorityName) -> RotationPhase {
    guard let authority = present.authorities[name] else { return .none }
    if authority.next != nil { return .trusted }
    return authority.old == nil ? .none : .signing
  }

  func trustNew(_ name: AuthorityName, in cluster: ClusterSpec) throws {
    try change { state in
      let next = state.newAuthority(clock)
      state.authorities[name]?.next = next
    }
  }

  func signWithNew(_ name: AuthorityName) throws {
    try change { state in
      guard let authority = state.authorities[name], let next = authority.next else { return }
      state.authorities[name] = Authority(present: next, old: authority.old ?? authority.present)
    }
  }

  func distrustOld(_ name: AuthorityName) throws {
    try change { $0.authorities[name]?.old = nil }
  }

  func expiredAuthorities(isReplaced: Bool) -> [AuthorityName] {
    present.expired(at: clock.hour, isReplaced: isReplaced)
  }

  func hasExpired(authority: String) -> Bool {
    SimulatedCertificates(authority).expiry <= clock.hour
  }

  // MARK: Replacement of the key for secrets

  func encryptionKeyRotation() -> RotationPhase { present.keyRotation }

  func addEncryptionKey() throws {
    try change { state in
      state.keys.append((state.keys.last ?? 0) + 1)
      state.keyRotation = .trusted
    }
  }

  func useNewEncryptionKey() throws { try change { $0.keyRotation = .signing } }

  private func allKeys(withBackup: Bool) -> [Int] {
    [present, withBackup ? backup : nil].compactMap(\.self).flatMap { $0.keys + $0.retiredKeys }
  }

  func heldKeys(withBackup directory: String?) -> AvailableKeys? {
    guard directory == nil || backup?.identity == present.identity else { return nil }
    let active = Set(present.keys.map { "key\($0)" })
    let all = Set(allKeys(withBackup: directory != nil).map { "key\($0)" })
    return AvailableKeys(active: active, retired: all.subtracting(active))
  }

  func recallEncryptionKeys(named names: Set<String>, withBackup directory: String?) throws {
    let keys = allKeys(withBackup: directory != nil).filter { names.contains("key\($0)") }
    try change { $0.keys = Set($0.keys + keys).sorted() }
  }

  func removeOldEncryptionKeys() throws {
    try change { state in
      state.retiredKeys += state.keys.dropLast()
      state.keys = state.keys.suffix(1)
      state.keyRotation = .none
    }
  }
}

/// Replacement of the key for tokens.
extension SimulatedCredentials {
  func tokenKeyRotation() -> RotationPhase {
    let tokens = present.tokens
    if tokens.next != nil { return .trusted }
    return tokens.old == nil ? .none : .signing
  }

  func addTokenKey(in cluster: ClusterSpec) throws {
    let number = clock.newAuthority() + 1
    try change { $0.tokens.next = number }
  }

  func signWithNewTokenKey() throws {
    try change { state in
      guard let next = state.tokens.next else { return }
      state.tokens = Authority(present: next, old: state.tokens.old ?? state.tokens.present)
    }
  }

  func removeOldTokenKey() throws { try change { $0.tokens.old = nil } }
}

/// The time in the simulated world, in hours.
final class SimulatedClock: Sendable {
  private let time: Mutex<(hour: Int, authorities: Int)>

  init(_ other: SimulatedClock? = nil) {
    let now = other?.time.withLock { $0 } ?? (hour: 0, authorities: 0)
    time = Mutex(now)
  }

  var hour: Int { time.withLock { $0.hour } }

  func pass(hours: Int) { time.withLock { $0.hour += hours } }

  func newAuthority() -> Int {
    time.withLock {
      $0.authorities += 1
      return $0.authorities
    }
  }
}
