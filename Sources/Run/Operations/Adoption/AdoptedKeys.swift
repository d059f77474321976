// SPDX-License-Identifier: Apache-2.0

import Facts
import PKI
import Spec
import Values

/// An existing cluster's credentials, to import into the state directory.
struct AdoptedKeys {
  let cluster: ExistingCluster

  /// The CAs, and the service account key.
  ///
  /// Hand-built clusters may have one CA for everything, and no separate CA for etcd or for
  /// extension API servers. `up` then creates the missing CA.
  /// - Throws: `Failure` (`preflight`) if a key is not on the first control plane.
  func read() throws -> (authorities: [AuthorityName: Credential], serviceAccount: Sensitive) {
    func file(_ name: String) throws -> Sensitive {
      if let found = cluster.first.files[name] { return found }
      // kubespray may have the key of etcd's CA only on etcd's own hosts.
      let member: ExistingHost? = cluster.hosts.first {
        $0.files["etcd-member/ca.crt"] == cluster.first.files["etcd/ca.crt"]
          && $0.files["etcd-member/ca.key"] != nil
      }
      if name == "etcd/ca.key", let found = member?.files["etcd-member/ca.key"] { return found }
      throw Failure(
        .preflight,
        host: cluster.first.facts.hostname,
        cluster.isByHand ? "has no file \(name)" : "/etc/kubernetes/pki/\(name) is missing",
        why: "without it, Kubewright cannot renew the cluster's certificates",
        remedy: cluster.isByHand
          ? "put a CA's key beside its certificate while you run this command: ca-key.pem beside ca.pem, "
            + "or ca.key beside ca.crt"
          : "put it there while you run this command"
      )
    }
    func credential(_ base: String) throws -> Credential {
      Credential(
        certificate: try file("\(base).crt").revealText(),
        key: try file("\(base).key")
      )
    }
    var authorities = [AuthorityName.cluster: try credential("ca")]
    // Without an etcd CA, etcd has no TLS yet.
    if !cluster.isByHand || cluster.first.files["etcd/ca.crt"] != nil {
      authorities[.etcd] =
        cluster.first.files["etcd/ca.crt"] == cluster.first.files["ca.crt"]
        ? authorities[.cluster] : try credential("etcd/ca")
    }
    if !cluster.isByHand || cluster.first.files["front-proxy-ca.crt"] != nil {
      authorities[.frontProxy] = try credential("front-proxy-ca")
    }
    return (authorities, try file("sa.key"))
  }
}
