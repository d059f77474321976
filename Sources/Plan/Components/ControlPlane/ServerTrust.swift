// SPDX-License-Identifier: Apache-2.0

package import PKI
package import Resources

/// The minimal resources that etcd and the API server need to accept certificates of new CAs.
package enum ServerTrust {
  package static let authorityFiles: [AuthorityName: String] = [
    .cluster: "\(Layout.pki)/ca.crt", .etcd: "\(Layout.pki)/etcd/ca.crt",
    .frontProxy: "\(Layout.pki)/front-proxy-ca.crt",
  ]

  /// Whether this is one of the cluster's CA files, including their paths on a switch's flash.
  package static func isAuthority(_ id: ResourceID) -> Bool {
    let paths: [String] = authorityFiles.values + ["\(Layout.etcdPKI)/ca.crt"]
    return id.kind == File.kind && paths.contains { id.name.hasSuffix($0) }
  }

  static func resources(_ context: HostContext) throws -> [StagedResource] {
    var resources: [StagedResource] = []
    if context.isEtcd {
      let member = Credentials(
        read: [Etcd.authority(context).asCredential],
        followed: try Etcd.keys(context)
      )
      resources += member.renewable(for: "etcd", in: .etcd)
    }
    if context.isControlPlane {
      var server: Credentials = try CertificateFiles.apiServer(context)
      server.read.append(CertificateFiles.clusterCA(context).asCredential)
      server.read += CertificateFiles.otherAuthorities(context).map(\.asCredential)
      resources += server.renewable(for: APIServer.name, in: .controlPlane)
    }
    return resources
  }
}
