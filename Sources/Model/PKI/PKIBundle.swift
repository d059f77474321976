// SPDX-License-Identifier: Apache-2.0

package import Values

/// The three certificate authorities (CAs) of a cluster.
///
/// They are separate so that, for example, etcd rejects the client certificates of kubelets.
package enum AuthorityName: String, Sendable, CaseIterable, Codable {
  /// Signs the certificates of API servers, their clients and kubelets.
  case cluster
  case etcd
  case frontProxy = "front-proxy"

  /// A CA with fewer days left should be replaced.
  package static let leastDays = 183
}

/// A leaf certificate of a cluster.
package enum LeafName: Sendable, Hashable, Codable, CustomStringConvertible {
  case apiServer(host: String)
  case apiServerKubeletClient(host: String)
  case apiServerEtcdClient(host: String)
  case frontProxyClient(host: String)
  case etcdServer(host: String)
  case etcdPeer(host: String)
  case etcdHealthcheckClient
  case controllerManager(host: String)
  case scheduler(host: String)
  case kubeletServer(host: String)
  /// The node's identity, which the node's other services also use.
  case kubeletClient(host: String)
  case admin
  case metricsServer

  /// The name of its files: `apiserver@master-1`.
  package var description: String {
    switch self {
    case .apiServer(let host): "apiserver@\(host)"
    case .apiServerKubeletClient(let host): "apiserver-kubelet-client@\(host)"
    case .apiServerEtcdClient(let host): "apiserver-etcd-client@\(host)"
    case .frontProxyClient(let host): "front-proxy-client@\(host)"
    case .etcdServer(let host): "etcd-server@\(host)"
    case .etcdPeer(let host): "etcd-peer@\(host)"
    case .etcdHealthcheckClient: "etcd-healthcheck-client"
    case .controllerManager(let host): "controller-manager@\(host)"
    case .scheduler(let host): "scheduler@\(host)"
    case .kubeletServer(let host): "kubelet-server@\(host)"
    case .kubeletClient(let host): "kubelet-client@\(host)"
    case .admin: "admin"
    case .metricsServer: "metrics-server"
    }
  }
}

/// A certificate in PEM with its private key.
package struct Credential: Sendable, Equatable {
  /// One PEM block.
  package var certificate: String
  /// PKCS#8 in PEM; nil for an external CA, which signs requests.
  package var key: Sensitive?

  package init(certificate: String, key: Sensitive?) {
    self.certificate = certificate
    self.key = key
  }
}

/// All keys and certificates of a cluster.
package struct PKIBundle: Sendable, Equatable {
  package var authorities: [AuthorityName: Credential]
  package var leaves: [LeafName: Credential]
  /// The key pair that signs service account tokens; it belongs to no CA.
  package var serviceAccountPublicKey: String
  package var serviceAccountKey: Sensitive
  /// Additional public keys whose tokens are valid during a key rotation.
  package var otherTokenKeys: [String]
  /// The keys of the secrets encryption configuration, newest first.
  package var encryptionKeys: [EncryptionKey]
  /// CA certificates that are trusted in addition to `authorities` during a CA rotation.
  package var otherAuthorities: [AuthorityName: [String]]
  /// The SSH key of the maintenance service; nil unless the spec needs a generated one.
  package var serviceKey: ServiceKey?
  package var offsiteKey: OffsiteKey?
  /// The leaves that had expired before this run renewed them.
  package var expiredLeaves: Set<LeafName> = []
  /// The leaf certificates that are still signed by a lost CA.
  package internal(set) var borrowedLeaves: Set<LeafName> = []
  /// The digest of the cluster's first CA; nil if that is the current CA.
  private let identity: Digest?

  /// Creates a bundle, which is empty by default, as for EKS workers, whose cluster keys AWS holds.
  package init(
    authorities: [AuthorityName: Credential] = [:],
    leaves: [LeafName: Credential] = [:],
    serviceAccountPublicKey: String = "",
    serviceAccountKey: Sensitive = Sensitive(""),
    otherTokenKeys: [String] = [],
    encryptionKeys: [EncryptionKey] = [],
    otherAuthorities: [AuthorityName: [String]] = [:],
    serviceKey: ServiceKey? = nil,
    offsiteKey: OffsiteKey? = nil,
    identity: Digest? = nil
  ) {
    self.authorities = authorities
    self.leaves = leaves
    self.serviceAccountPublicKey = serviceAccountPublicKey
    self.serviceAccountKey = serviceAccountKey
    self.otherTokenKeys = otherTokenKeys
    self.encryptionKeys = encryptionKeys
    self.otherAuthorities = otherAuthorities
    self.serviceKey = serviceKey
    self.offsiteKey = offsiteKey
    self.identity = identity
  }

  /// Returns the trusted CA certificates in PEM; empty if there are none, which the renderer
  /// reports.
  package func authority(_ name: AuthorityName) -> String {
    (authorities[name]?.certificate ?? "") + (otherAuthorities[name] ?? []).joined()
  }

  /// Returns the certificate and the key with which the cluster's CA signs.
  /// - Throws: `Failure` (`state`) if it is an external CA.
  package func clusterSigner() throws -> (certificate: String, key: Sensitive) {
    guard let credential = authorities[.cluster], let key = credential.key else {
      throw Failure(
        .state,
        "cannot sign certificates: Kubewright has no key of the cluster's CA",
        remedy:
          "put ca.key into the directory of spec.pki.userAuthorities, or sign with your own CA "
          + "and leave spec.pki.requestSigner out"
      )
    }
    return (credential.certificate, key)
  }

  /// The public keys that verify service account tokens, starting with the current signing key.
  package var tokenKeys: [String] { [serviceAccountPublicKey] + otherTokenKeys }

  /// The digest that identifies the cluster to its hosts; it survives CA rotations.
  package var owner: Digest { identity ?? Digest(of: authority(.cluster)) }
}

/// A key of the secrets encryption configuration.
package struct EncryptionKey: Sendable, Equatable {
  package var name: String
  /// 32 random bytes in base64.
  package var secret: Sensitive
  package init(name: String, secret: Sensitive) {
    self.name = name
    self.secret = secret
  }
}
