// SPDX-License-Identifier: Apache-2.0

package import Spec
import Values

/// The keys and certificates of a cluster, and the changes that this run made to them.
package struct PKIOutcome: Sendable, Equatable {
  package var bundle: PKIBundle
  /// Empty when everything was there already.
  package var changes: [PKIChange]
  /// Warnings about problems that will break the cluster unless the operator acts.
  package var warnings: [String] = []
  /// The files that `PKIStore.save` writes, in this order.
  var newFiles: [NewFile] = []
  /// The error for certificates that an external CA must sign before the cluster can be created.
  var unsigned: Failure?

  package init(bundle: PKIBundle, changes: [PKIChange]) {
    self.bundle = bundle
    self.changes = changes
  }
}

/// A change that `PKIStore` makes in the state directory; its description is a line of the plan.
package enum PKIChange: Sendable, Equatable, CustomStringConvertible {
  case newAuthority(AuthorityName, KeyAlgorithm)
  /// A CA certificate was created for a key left by an interrupted run.
  case certifiedAuthority(AuthorityName)
  /// The user's CA, from this file.
  case adoptedAuthority(AuthorityName, path: String)
  case newServiceAccountKey(KeyAlgorithm)
  case newEncryptionKey(String)
  case newServiceKey
  case newOffsiteKey
  case newLeaf(LeafName, AuthorityName)
  case reissuedLeaf(LeafName, faults: [String])
  /// An external CA has to sign the certificate.
  case awaitsSignature(LeafName, AuthorityName)

  package var description: String {
    switch self {
    case .newAuthority(let name, let algorithm):
      "\(name.rawValue) CA: new key (\(algorithm.rawValue)) and certificate"
    case .certifiedAuthority(let name):
      "\(name.rawValue) CA: new certificate for the existing key"
    case .adoptedAuthority(let name, let path): "\(name.rawValue) CA: yours, from \(path)"
    case .newServiceAccountKey(let algorithm):
      "service account key: new (\(algorithm.rawValue))"
    case .newEncryptionKey(let name): "secrets encryption key \(name): new"
    case .newServiceKey: "SSH key of the maintenance service: new (ed25519)"
    case .newOffsiteKey: "key of the copies off the hosts: new"
    case .newLeaf(let name, let authority):
      "\(name): new certificate, signed by the \(authority.rawValue) CA"
    case .reissuedLeaf(let name, let faults):
      "\(name): certificate issued again: \(faults.joined(separator: "; "))"
    case .awaitsSignature(let name, let authority):
      "\(name): signing request for the external \(authority.rawValue) CA"
    }
  }
}
