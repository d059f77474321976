// SPDX-License-Identifier: Apache-2.0

package import Values
import X509

extension PKIStore {
  /// Imports the CAs, the service account key and the encryption keys of a cluster that another
  /// installer created.
  ///
  /// It can be repeated after an interruption.
  /// - Throws: `Failure` (`state`) if a file is damaged, a key belongs to another certificate, or
  /// the directory has the CAs of another cluster.
  package func takeOver(
    authorities: [AuthorityName: Credential],
    serviceAccountKey: Sensitive,
    encryptionKeys: [EncryptionKey] = []
  ) throws {
    let account = try PKIParser.key(serviceAccountKey.reveal(), path: "the service account key")
    var new: [NewFile] = [.secret(PKIPath.serviceAccountKey, account.pem)]
    for (name, authority) in authorities.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
      let path = "the \(name.rawValue) CA"
      let certificate = try PKIParser.certificate(Array(authority.certificate.utf8), path: path)
      let present = try PKIParser(files: files).certificate(PKIPath.certificate(name))
      guard present == nil || present?.certificate == certificate.certificate else {
        throw Failure(
          .state,
          "\(files.root) has the keys of another cluster",
          remedy: "choose another name with --name, or another directory with --file"
        )
      }
      if let secret = authority.key {
        let key = try PKIParser.key(secret.reveal(), path: "the key of \(path)")
        guard key.publicKey == certificate.certificate.publicKey else {
          throw Failure(
            .state,
            "the key of \(path) belongs to another certificate",
            remedy: "put the matching key beside it"
          )
        }
        new.append(.secret(PKIPath.key(name), key.pem))
      }
      new.append(.open(PKIPath.certificate(name), certificate.pem))
    }
    try files.prepare()
    try files.commit(new + EncryptionKey.files(of: encryptionKeys))
  }
}
