// SPDX-License-Identifier: Apache-2.0

import PKI
import Spec
import TestSupport
import Testing
import Values

/// A field in which our certificates differ from kubeadm's.
private struct Difference: Hashable {
  var certificate: String
  var field: String
  var kubeadm: String?
  var ours: String?
}

/// Compares our certificates with kubeadm's, field by field.
struct KubeadmComparisonTests {
  @Test(.enabled(if: binaries != nil, "KUBEWRIGHT_PROGRAMS names no directory with kubeadm"))
  func `certificates equal kubeadm's except for deliberate differences`() async throws {
    let directory = try Scratch()
    let cluster = ClusterSpec.sample(pki: PKISpec(algorithm: .rsa2048))
    try await runKubeadm(cluster, directory)
    let bundle = try await PKIStore(directory: directory.store).draft(cluster: cluster).bundle
    try directory.unpack(bundle)

    var found: Set<Difference> = []
    for (kubeadm, ours) in Self.pairs {
      let theirs = try await fields("kubeadm/\(kubeadm)", directory)
      let own = try await fields(ours, directory)
      #expect(theirs.keys.contains("subject"))
      for field in Set(theirs.keys).union(own.keys) where theirs[field] != own[field] {
        found.insert(
          Difference(certificate: ours, field: field, kubeadm: theirs[field], ours: own[field])
        )
      }
    }
    #expect(found.subtracting(Self.deliberate) == [])
    #expect(Self.deliberate.subtracting(found) == [])
    // The public keys have the same format.
    #expect(
      try directory.text(of: "kubeadm/sa.pub").hasPrefix("-----BEGIN PUBLIC KEY-----\n")
        && bundle.serviceAccountPublicKey.hasPrefix("-----BEGIN PUBLIC KEY-----\n")
    )
  }

  private static let authorities = ["cluster-ca", "etcd-ca", "front-proxy-ca"]

  private static let pairs = [
    ("ca", "cluster-ca"), ("etcd/ca", "etcd-ca"),
    ("front-proxy-ca", "front-proxy-ca"), ("apiserver", "apiserver@one"),
    ("apiserver-kubelet-client", "apiserver-kubelet-client@one"),
    ("apiserver-etcd-client", "apiserver-etcd-client@one"),
    ("front-proxy-client", "front-proxy-client@one"), ("etcd/server", "etcd-server@one"),
    ("etcd/peer", "etcd-peer@one"), ("etcd/healthcheck-client", "etcd-healthcheck-client"),
  ]

  private static let deliberate: Set<Difference> = {
    var all: Set<Difference> = []
    func differ(_ name: String, _ field: String, _ kubeadm: String?, _ ours: String?) {
      all.insert(Difference(certificate: name, field: field, kubeadm: kubeadm, ours: ours))
    }
    for authority in authorities {
      // No intermediate may follow, so a leaf with keyCertSign could still issue nothing.
      differ(authority, "Basic Constraints", "critical CA:TRUE", "critical CA:TRUE, pathlen:0")
      // A CA's key encrypts nothing, but signs revocation lists.
      differ(
        authority,
        "Key Usage",
        "critical Digital Signature, Key Encipherment, Certificate Sign",
        "critical Digital Signature, Certificate Sign, CRL Sign"
      )
    }
    for (_, leaf) in pairs where !authorities.contains(leaf) {
      // Strict verifiers expect the constraint, and RFC 5280 4.2.1.2 the identifier.
      differ(leaf, "Basic Constraints", nil, "critical CA:FALSE")
      differ(leaf, "Subject Key Identifier", nil, "present")
    }
    // Clients on the host, and the operator's through a port forward, connect to localhost.
    differ(
      "apiserver@one",
      "Subject Alternative Name",
      "DNS:api.example.org, DNS:kubernetes, DNS:kubernetes.default, DNS:kubernetes.default.svc, "
        + "DNS:kubernetes.default.svc.cluster.local, DNS:one, IP Address:10.0.0.1, "
        + "IP Address:10.96.0.1",
      "DNS:api.example.org, DNS:kubernetes, DNS:kubernetes.default, DNS:kubernetes.default.svc, "
        + "DNS:kubernetes.default.svc.cluster.local, DNS:localhost, DNS:one, IP Address:10.0.0.1, "
        + "IP Address:10.96.0.1, IP Address:127.0.0.1"
    )
    // Our clusters have only IPv4 addresses.
    for leaf in ["etcd-server@one", "etcd-peer@one"] {
      differ(
        leaf,
        "Subject Alternative Name",
        "DNS:localhost, DNS:one, IP Address:0:0:0:0:0:0:0:1, IP Address:10.0.0.1, "
          + "IP Address:127.0.0.1",
        "DNS:localhost, DNS:one, IP Address:10.0.0.1, IP Address:127.0.0.1"
      )
    }
    // RBAC grants the user the kubelets' API, and etcd has no groups. system:masters bypasses RBAC.
    for (leaf, user) in [
      ("apiserver-kubelet-client@one", "kube-apiserver-kubelet-client"),
      ("apiserver-etcd-client@one", "kube-apiserver-etcd-client"),
      ("etcd-healthcheck-client", "kube-etcd-healthcheck-client"),
    ] {
      differ(leaf, "subject", "O=system:masters,CN=\(user)", "CN=\(user)")
    }
    return all
  }()

  private func runKubeadm(_ cluster: ClusterSpec, _ directory: Scratch) async throws {
    try directory.write(
      """
      apiVersion: kubeadm.k8s.io/v1beta2
      kind: InitConfiguration
      localAPIEndpoint: {advertiseAddress: \(cluster.hosts[0].nodeIP)}
      nodeRegistration: {name: \(cluster.hosts[0].name), criSocket: /run/none.sock}
      ---
      apiVersion: kubeadm.k8s.io/v1beta2
      kind: ClusterConfiguration
      kubernetesVersion: \(cluster.kubernetes.version)
      certificatesDir: \(directory.path)/kubeadm
      controlPlaneEndpoint: \(cluster.apiAddress)
      networking: {serviceSubnet: \(cluster.network.serviceCIDR)}

      """,
      to: "kubeadm.yaml"
    )
    try await tool(
      "env",
      "\(binaries ?? "")/kubeadm",
      "init",
      "phase",
      "certs",
      "all",
      "--config",
      "\(directory.path)/kubeadm.yaml"
    )
  }

  /// Returns the fields of a certificate that do not depend on time or random numbers.
  private func fields(
    _ name: String,
    _ directory: Scratch
  ) async throws -> [String: String] {
    let path = "\(directory.path)/\(name).crt"
    let text = try await tool(
      "openssl",
      "x509",
      "-in",
      path,
      "-noout",
      "-text",
      "-nameopt",
      "sep_comma_plus,sname",
      "-certopt",
      "no_serial,no_validity,no_sigdump"
    )
    var fields: [String: String] = [:]
    var heading: String?
    for line in text.split(separator: "\n") {
      let words = line.split(separator: " ").joined(separator: " ")
      if let extended = heading {
        fields[extended, default: ""] +=
          extended == "Subject Alternative Name"
          ? words.split(separator: ", ").sorted().joined(separator: ", ") : words
        heading = nil
      } else if words.hasPrefix("X509v3 ") || words.hasPrefix("Subject:")
        || words.hasPrefix("Issuer:") || words.hasPrefix("Signature Algorithm:")
        || words.hasPrefix("Public-Key:") || words.hasPrefix("Version:")
      {
        let parts = words.replacing("X509v3 ", with: "").split(separator: ":", maxSplits: 1)
        let value = parts.count > 1 ? parts[1].drop { $0 == " " } : ""
        if !words.hasPrefix("X509v3 ") {
          fields[parts[0].lowercased()] = String(value)
        } else if parts[0].hasSuffix("Key Identifier") {
          fields[String(parts[0])] = "present"
        } else if words.hasSuffix("extensions:") {
          continue
        } else {
          let name = String(parts[0])
          fields[name] = value.isEmpty ? "" : "\(value) "
          heading = name
        }
      }
    }
    return fields
  }
}
