// SPDX-License-Identifier: Apache-2.0

import Essentials
import Spec
import SwiftASN1
import Values
import X509

/// A leaf that needs a signature.
private struct PendingLeaf: Sendable {
  let request: LeafRequest
  let authority: Authority
  /// nil if the key must be generated.
  let key: SigningKey?
  /// Why the present certificate is not valid; empty if there is none.
  let faults: [String]
  /// The days until the current certificate expires.
  var daysLeft = 0
  var hasExpired = false
}

/// A pending leaf with its key.
private struct KeyedLeaf: Sendable {
  let pending: PendingLeaf
  let key: SigningKey

  var request: LeafRequest { pending.request }
}

private enum LeafState: Sendable {
  /// A valid certificate; `renewal` is set if an external CA must renew it soon.
  case valid(Credential, renewal: PendingLeaf?)
  case pending(PendingLeaf)
}

extension PKIDraftBuilder {
  /// Returns all leaf certificates, and issues those that are missing or not valid.
  mutating func completeLeaves(
    _ authorities: [AuthorityName: Authority]
  ) async throws -> [LeafName: Credential] {
    let requests = PKIProfile.leaves(for: cluster)
    let run = self
    let states = try await requests.concurrentMap { try run.inspect($0, authorities) }
    var leaves: [LeafName: Credential] = [:]
    var pending: [PendingLeaf] = []
    var renewals: [PendingLeaf] = []
    for (request, state) in zip(requests, states) {
      switch state {
      case .valid(let credential, let renewal):
        leaves[request.name] = credential
        if let renewal { renewals.append(renewal) }
      case .pending(let leaf):
        pending.append(leaf)
        if leaf.hasExpired { expired.insert(request.name) }
      }
    }
    let keyed = try await withKeys(pending)
    let here = keyed.filter { $0.pending.authority.key != nil }
    let elsewhere = keyed.filter { $0.pending.authority.key == nil }
    for (leaf, credential) in zip(here, try await sign(here)) {
      leaves[leaf.request.name] = credential
      changes.append(
        leaf.pending.faults.isEmpty
          ? .newLeaf(leaf.request.name, leaf.request.authority)
          : .reissuedLeaf(leaf.request.name, faults: leaf.pending.faults)
      )
    }
    for (leaf, credential) in zip(elsewhere, try await request(elsewhere)) {
      leaves[leaf.request.name] = credential
      changes.append(.awaitsSignature(leaf.request.name, leaf.request.authority))
    }
    if !elsewhere.isEmpty { unsigned = Self.unsigned(elsewhere.map(\.pending), files) }
    if !renewals.isEmpty {
      _ = try await request(try await withKeys(renewals))
      warnings.append(
        "\(renewals.count) certificates of an external CA expire soon, the first in "
          + "\(renewals.map(\.daysLeft).min() ?? 0) days: sign their requests in "
          + "\(files.absolute("csr")) again, and replace the certificates in \(files.absolute("certs"))"
      )
    }
    return leaves
  }

  private func inspect(
    _ request: LeafRequest,
    _ authorities: [AuthorityName: Authority]
  ) throws -> LeafState {
    guard let authority = authorities[request.authority] else {
      throw Failure(.internalError, "the \(request.authority.rawValue) CA is missing")
    }
    let key = try reading.key(PKIPath.key(request.name))
    let present = try reading.certificate(PKIPath.certificate(request.name))
    var request = request
    var faults: [String] = []
    var hasExpired = false
    var needsKey = false
    if let present {
      if let key {
        let path = files.absolute(PKIPath.certificate(request.name))
        let facts = try PKIParser.facts(of: present, path: path)
        hasExpired = facts.notAfter <= issuance.now()
        faults = LeafCheck.faults(
          of: present,
          saying: facts,
          for: request,
          publicKey: key.publicKey,
          authority: authority,
          signedHere: authority.key != nil,
          minutes: PKIProfile.minutes(of: request.name, cluster.pki),
          now: issuance.now()
        )
        if faults.isEmpty {
          var renewal: PendingLeaf?
          if authority.key == nil, LeafCheck.renewal(of: facts) <= issuance.now() {
            renewal = PendingLeaf(request: request, authority: authority, key: key, faults: [])
            renewal?.daysLeft = Int(facts.notAfter.timeIntervalSince(issuance.now()) / 86_400)
          }
          return .valid(Credential(certificate: present.pem, key: key.pem), renewal: renewal)
        }
        let previous = facts.names.map(SubjectName.init)
        if request.keepsNames, authority.key != nil, !Set(request.names).isSubset(of: previous) {
          request.names += previous.filter { !request.names.contains($0) }
        }
        // After a CA rotation, replace the leaf's key too: anyone who copied the previous CA's key
        // may also have copied this one.
        needsKey =
          authority.key != nil && present.certificate.publicKey == key.publicKey
          && !present.isSigned(by: authority.certificate.certificate)
      } else {
        faults = ["it has no key, so it also gets a new key"]
      }
    }
    return .pending(
      PendingLeaf(
        request: request,
        authority: authority,
        key: needsKey ? nil : key,
        faults: faults,
        hasExpired: hasExpired
      )
    )
  }

  /// Generates the missing keys.
  private mutating func withKeys(_ leaves: [PendingLeaf]) async throws -> [KeyedLeaf] {
    let algorithm = cluster.pki.algorithm
    let keyed = try await leaves.concurrentMap {
      KeyedLeaf(pending: $0, key: try $0.key ?? SigningKey.generate(algorithm))
    }
    newFiles += keyed.filter { $0.pending.key == nil }
      .map { .secret(PKIPath.key($0.request.name), $0.key.pem) }
    return keyed
  }

  private mutating func sign(_ leaves: [KeyedLeaf]) async throws -> [Credential] {
    let settings = cluster.pki
    let issuance = issuance
    let certificates = try await leaves.concurrentMap { leaf in
      try Self.making(leaf.request.name) {
        try leaf.pending.authority.sign(
          leaf.request,
          publicKey: leaf.key.publicKey,
          minutes: PKIProfile.minutes(of: leaf.request.name, settings),
          issuance: issuance
        )
      }
    }
    let signed = zip(leaves, certificates).compactMap { leaf, certificate in
      certificate.map { (leaf, $0) }
    }
    newFiles += signed.map { .open(PKIPath.certificate($0.0.request.name), $0.1.pem) }
    return signed.map { Credential(certificate: $0.1.pem, key: $0.0.key.pem) }
  }

  /// Creates signing requests, unless the directory already has an equivalent request.
  private mutating func request(_ leaves: [KeyedLeaf]) async throws -> [Credential] {
    let files = files
    let requests = try await leaves.concurrentMap { leaf -> NewFile? in
      let path = PKIPath.signingRequest(leaf.request.name)
      let wanted = try Self.making(leaf.request.name) {
        try leaf.request.signingRequest(key: leaf.key)
      }
      if let bytes = try files.read(path),
        let present = try? CertificateSigningRequest(
          pemEncoded: String(decoding: bytes, as: UTF8.self)
        ),
        present.publicKey == wanted.publicKey, present.subject == wanted.subject,
        present.attributes == wanted.attributes
      {
        return nil
      }
      return .open(path, try wanted.serializeAsPEM().pemString + "\n")
    }
    newFiles += requests.compactMap(\.self)
    return try leaves.map { leaf in
      let made = try Authority.placeholder(for: leaf.request, key: leaf.key, issuance: issuance)
      return Credential(certificate: made.pem, key: leaf.key.pem)
    }
  }

  /// - Throws: `Failure` (`state`), most likely for a name that certificates cannot contain.
  private static func making<Result>(
    _ name: LeafName,
    _ body: () throws -> Result
  ) throws -> Result {
    do {
      return try body()
    } catch {
      throw Failure(
        .state,
        "cannot create the certificate \(name)",
        why: String(describing: error),
        remedy: "use only ASCII names and IP addresses for it in the spec"
      )
    }
  }

  private static func unsigned(_ leaves: [PendingLeaf], _ files: PKIFiles) -> Failure {
    let shown = 20
    var lines = leaves.prefix(shown).map { leaf in
      "\(leaf.request.name) by the \(leaf.request.authority.rawValue) CA"
        + (leaf.faults.isEmpty ? "" : ": \(leaf.faults.joined(separator: "; "))")
    }
    if leaves.count > shown { lines.append("and \(leaves.count - shown) more") }
    return Failure(
      .state,
      "\(leaves.count) certificates need a signature by an external CA",
      why: lines.joined(separator: "\n"),
      remedy: "sign each \(files.absolute("csr"))/NAME.csr with its subject, names and usages, "
        + "save the certificate as \(files.absolute("certs"))/NAME.crt, and run the command again"
    )
  }
}
