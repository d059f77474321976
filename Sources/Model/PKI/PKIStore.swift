// SPDX-License-Identifier: Apache-2.0

package import Spec
import Values
import X509

/// The directory with a cluster's keys and certificates; existing keys are never replaced silently.
///
/// A key is written before its certificate, so the next run can resume an interrupted run and reuse
/// every existing key and certificate.
package struct PKIStore: Sendable {
  let files: PKIFiles
  let issuance: Issuance

  /// - Parameters:
  ///   - directory: the directory, `SPEC-DIRECTORY/.kubewright/NAME/pki`, whose parent must exist.
  ///   - issuance: the clock and the random numbers.
  package init(directory: String, issuance: Issuance = .system) {
    files = PKIFiles(root: directory)
    self.issuance = issuance
  }

  /// Creates missing keys and certificates, and reissues those that expire soon or no longer match.
  ///
  /// Nothing is written: a plan shows what `save` writes later. Existing keys stay, except those of
  /// leaves that a previous CA signed. The spec's algorithm applies only to new keys, and its CA
  /// lifetime only to new CAs. Certificates that an external CA has to sign are placeholders.
  /// - Throws: `Failure` (`state`) if a file is damaged or a CA is not valid.
  package func draft(cluster: ClusterSpec) async throws -> PKIOutcome {
    var run = PKIDraftBuilder(cluster: cluster, files: files, issuance: issuance)
    return try await run.complete()
  }

  /// Writes the files that `draft` created.
  /// - Throws: `Failure` (`state`) if a file cannot be written, or if an external CA has to sign
  ///   certificates, whose requests are then in the directory.
  package func save(_ outcome: PKIOutcome) throws {
    try files.prepare()
    try files.commit(outcome.newFiles)
    if let unsigned = outcome.unsigned { throw unsigned }
  }

  /// Removes certificates, so that `draft` issues new ones for the same keys.
  ///
  /// Expired certificates are kept: `draft` replaces them too, and reports that they had expired.
  package func removeCertificates(_ leaves: [LeafName]) throws {
    let reading = PKIParser(files: files)
    let paths = leaves.map { PKIPath.certificate($0) }.filter { path in
      let present = try? reading.certificate(path)
      return present.map { $0.certificate.notValidAfter > issuance.now() } ?? true
    }
    try files.remove(paths)
  }

  /// Deletes the keys and certificates of all kubelets but those of `hosts`.
  package func removeKubeletKeys(except hosts: Set<String>) throws {
    for directory in ["certs", "keys"] {
      let paths: [String] = try files.names(in: directory).filter { file in
        let host: String = String(file.drop { $0 != "@" }.dropFirst().dropLast(".key".count))
        let leaves: [LeafName] = [.kubeletClient(host: host), .kubeletServer(host: host)]
        return !hosts.contains(host)
          && leaves.flatMap { [PKIPath.key($0), PKIPath.certificate($0)] }
            .contains("\(directory)/\(file)")
      }
      try files.remove(paths.map { "\(directory)/\($0)" })
    }
  }

  /// Creates and writes missing keys and certificates.
  /// - Throws: as `draft` and `save`.
  package func ensure(cluster: ClusterSpec) async throws -> PKIOutcome {
    let outcome = try await draft(cluster: cluster)
    try save(outcome)
    return outcome
  }

  /// Reads the keys and certificates that `cluster` needs.
  ///
  /// It creates nothing, and only checks that keys match their certificates. The bundle lacks
  /// missing leaves and the key of the user's CA.
  /// - Throws: `Failure` (`state`) if the directory has no keys, or a file is damaged.
  package func load(cluster: ClusterSpec) async throws -> PKIOutcome {
    let reading = PKIParser(files: files)
    var authorities: [AuthorityName: Credential] = [:]
    for name in AuthorityName.allCases {
      guard let certificate = try reading.certificate(PKIPath.certificate(name)) else { continue }
      authorities[name] = Credential(
        certificate: certificate.pem,
        key: try reading.key(PKIPath.key(name))?.pem
      )
    }
    let serviceAccount = try reading.key(PKIPath.serviceAccountKey)
    guard serviceAccount != nil || !authorities.isEmpty else {
      throw Failure(
        .state,
        "no credentials in \(files.root)",
        remedy: MissingKeys.remedy
      )
    }
    let leaves = try await PKIProfile.leaves(for: cluster).map(\.name).concurrentMap {
      name -> (LeafName, Credential)? in
      guard let certificate = try reading.certificate(PKIPath.certificate(name)) else {
        return nil
      }
      let key = try reading.key(PKIPath.key(name))
      if let key, key.publicKey != certificate.certificate.publicKey {
        throw Failure(
          .state,
          "\(files.absolute(PKIPath.certificate(name))) belongs to another key",
          remedy: "run `kubewright up` to issue it again"
        )
      }
      return (name, Credential(certificate: certificate.pem, key: key?.pem))
    }
    return PKIOutcome(
      bundle: PKIBundle(
        authorities: authorities,
        leaves: Dictionary(uniqueKeysWithValues: leaves.compactMap(\.self)),
        serviceAccountPublicKey: try serviceAccount?.publicKeyPEM ?? "",
        serviceAccountKey: serviceAccount?.pem ?? Sensitive(""),
        otherTokenKeys: try reading.otherTokenKeys(),
        encryptionKeys: try reading.encryptionKeys(),
        otherAuthorities: try reading.otherAuthorities(at: issuance.now()),
        serviceKey: try reading.serviceKey(of: cluster),
        offsiteKey: try reading.offsiteKey(),
        identity: try reading.identity()
      ),
      changes: []
    )
  }
}
