// SPDX-License-Identifier: Apache-2.0

import Catalog
import PKI
import Resources
import Spec
import Values

/// The certificates and keys of the Kubernetes components, with kubeadm's file names.
///
/// Each host has only those that its roles need. They never include the key of a CA, which
/// `RequestSigning` installs separately if the spec asks for it.
enum CertificateFiles {
  static func directories(_ context: HostContext) -> [Resource] {
    var directories: [Resource] = [
      .directory(Directory(path: Layout.kubernetes, reason: "Kubernetes' files on this host.")),
      .directory(
        Directory(path: Layout.pki, reason: "Certificates and keys of this host (CIS 1.1.19).")
      ),
    ]
    if context.isControlPlane {
      directories.append(
        .directory(
          Directory(
            path: "\(Layout.pki)/etcd",
            reason: "Contains the CA of etcd."
          )
        )
      )
    }
    return directories
  }

  static func clusterCA(_ context: HostContext) -> Resource {
    if let eks = context.eks {
      return .file(
        File(
          path: "\(Layout.pki)/ca.crt",
          text: eks.authority,
          reason: "The cluster's CA, which this host's servers and clients trust."
        )
      )
    }
    return context.caCertificate(
      .cluster,
      at: "\(Layout.pki)/ca.crt",
      reason: "The cluster's CA, which this host's servers and clients trust."
    )
  }

  /// The certificates of the API server and their keys.
  static func apiServer(_ context: HostContext) throws -> Credentials {
    let host = context.host.name
    let files =
      try context.files(
        of: .apiServer(host: host),
        at: "\(Layout.pki)/apiserver",
        reason: "The serving certificate of the API server."
      )
      + context.files(
        of: .apiServerKubeletClient(host: host),
        at: "\(Layout.pki)/apiserver-kubelet-client",
        reason: "The client certificate of the API server for kubelets (logs and exec)."
      )
      + context.files(
        of: .apiServerEtcdClient(host: host),
        at: "\(Layout.pki)/apiserver-etcd-client",
        reason: "The client certificate of the API server for etcd."
      )
      + context.files(
        of: .frontProxyClient(host: host),
        at: "\(Layout.pki)/front-proxy-client",
        reason: "The client certificate of the API server for extension API servers."
      )
    return context.credentials(
      files,
      of: [
        .apiServer(host: host), .apiServerKubeletClient(host: host),
        .apiServerEtcdClient(host: host), .frontProxyClient(host: host),
      ],
      rereadSince: .apiServerRereadsCertificates
    )
  }

  /// The CAs that the API server trusts besides the cluster's, and the keys of its tokens.
  static func trustedByAPIServer(_ context: HostContext) -> [Resource] {
    otherAuthorities(context) + [tokenKeys(context), serviceAccountKey(context)]
  }

  static func otherAuthorities(_ context: HostContext) -> [Resource] {
    [
      context.caCertificate(
        .frontProxy,
        at: "\(Layout.pki)/front-proxy-ca.crt",
        reason: "The CA of clients that may name users in request headers."
      ),
      context.caCertificate(
        .etcd,
        at: "\(Layout.pki)/etcd/ca.crt",
        reason: "The CA of the etcd members."
      ),
    ]
  }

  /// The keys with which API servers verify tokens; there are several during a key rotation.
  static func tokenKeys(_ context: HostContext) -> Resource {
    .file(
      File(
        path: APIServer.tokenKeysPath,
        text: context.pki.tokenKeys.joined(),
        reason: "Verifies service account tokens."
      )
    )
  }

  /// A separate key pair, so that components that sign tokens cannot sign certificates.
  static func serviceAccountKey(_ context: HostContext) -> Resource {
    .file(
      File(
        path: "\(Layout.pki)/sa.key",
        content: .secret(context.pki.serviceAccountKey),
        mode: 0o600,
        reason: "Signs service account tokens."
      )
    )
  }
}
