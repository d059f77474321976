// SPDX-License-Identifier: Apache-2.0

import Conversion
import Facts
import PKI
package import Spec
import Values

/// A control plane that runs as services, which a person set up by hand.
extension ExistingCluster {
  /// The names in the API server's certificate that Kubewright would not give it by itself.
  func otherNames(_ spec: ClusterSpec) -> [String] {
    let usual = PKIProfile.leaves(for: spec).filter { request in
      if case .apiServer = request.name { true } else { false }
    }.flatMap(\.names).map(\.description)
    var names: [String] = []
    for certificate in hosts.compactMap({ $0.files["apiserver.crt"] }) {
      names += (CertificateFacts(pem: certificate.reveal())?.names ?? [])
        .filter { !usual.contains($0) && !names.contains($0) }
    }
    return names
  }

  /// The API servers that kubelets use, without those on their own host.
  var servers: [String] {
    hosts.compactMap { host in
      let text = host.files["server"]?.revealText() ?? ""
      let server = text.split(separator: "/").dropFirst().first
        .map { $0.filter { !$0.isWhitespace && $0 != "\"" } }
      guard let server, let name = HostAndPort(server),
        !["127.0.0.1", "::1", "localhost"].contains(name.host)
      else { return nil }
      // A name of a single server is not a load balancer.
      let addresses = (host.files["server-addresses"]?.revealText() ?? "").split(separator: " ")
        .compactMap { IPAddress(String($0)) }
      guard addresses.count == 1 else { return server }
      return addresses[0].host + (name.port.map { ":\($0)" } ?? "")
    }
  }

  /// The folders with the data of etcd services, by the names of `spec`; nil if there are none.
  func etcdData(_ spec: ClusterSpec) -> [String: String]? {
    let folders = zip(hosts, spec.hosts).compactMap { host, spec in
      host.facts.etcdData.map { (spec.name, $0) }
    }
    return folders.isEmpty ? nil : Dictionary(folders) { $1 }
  }

  /// What the cluster and its clients have now, and will not have any more; and what stays unsafe.
  package func losses(_ spec: ClusterSpec) -> [String] {
    var losses: [String] = expiringPods + networkLosses(spec)
    if let authority = first.files["etcd/ca.crt"], authority == first.files["ca.crt"] {
      losses.append(
        "every node can read and change all data in etcd, because one CA signs all certificates; "
          + "`kubewright certs rotate-ca etcd` gives etcd a CA of its own"
      )
    }
    if apiServer["insecure-port"] != "0", controllers["master"]?.hasPrefix("http:") == true {
      losses.append("clients need credentials: port 8080 closes")
    }
    if first.files["sa.pub"]?.revealText().matches(of: /BEGIN [A-Z ]*(KEY|CERTIFICATE)/).count ?? 0
      > 1
    {
      losses.append(
        "API servers accept only tokens of the signing key, and not of the other keys in --service-account-key-file"
      )
    }
    let members: [IPAddress] = hosts.filter { $0.flags(of: "etcd") != nil }.flatMap(
      \.facts.addresses
    )
    let unnamed: [String] = apiServer.list("etcd-servers")
      .compactMap { $0.split(separator: "/").last.flatMap { HostAndPort(String($0))?.host } }
      .filter {
        !["127.0.0.1", "::1"].contains($0) && IPAddress($0).map(members.contains) == false
      }
    if !unnamed.isEmpty {
      losses.append(
        "the cluster no longer uses etcd on \(Self.shown(unnamed)); to keep these members, delete the "
          + "spec, and name their hosts too"
      )
    }
    return losses
  }

  /// What a service that somebody wrote by hand has, and Kubewright's would not have.
  func serviceFaults(_ host: Host) -> [Failure] {
    var faults: [Failure] = []
    for program in Self.programs + ["kubelet", "kube-proxy"] {
      guard let files = host.files["drop-in:\(program)"]?.revealText() else { continue }
      faults.append(
        fault(
          host,
          "has files that would change Kubewright's \(program).service too: \(Self.shown([files]))",
          "move their settings into /etc/systemd/system/\(program).service, and remove them"
        )
      )
    }
    if isByHand, host.facts.clusterCA == nil,
      host.isService("kubelet") || host.isService("kube-apiserver")
    {
      let unit = host.flags(of: "kubelet") == nil ? "kube-apiserver.service" : "kubelet.service"
      faults.append(
        fault(
          host,
          "its \(unit) does not name the cluster's CA",
          "set --client-ca-file in /etc/systemd/system/\(unit), by which Kubewright knows the host"
        )
      )
    }
    // Its lines may have a token among the flags.
    if host.files["boot"] != nil {
      faults.append(
        fault(
          host,
          "its /mnt/flash/rc.eos starts the former services after a reload",
          "remove its lines with `etcd` and `kube`, and run `kubewright up` soon, which adds its own"
        )
      )
    }
    guard host.isService("etcd"), let etcd = host.flags(of: "etcd") else { return faults }
    if etcd["data-dir"] == nil || etcd["data-dir"] != host.facts.etcdData {
      faults.append(
        fault(
          host,
          "its etcd.service does not name the folder of its data",
          "set --data-dir in /etc/systemd/system/etcd.service"
        )
      )
    }
    // Kubewright's etcd.service is not root, and does not see all folders.
    let folder = "\(host.facts.etcdData ?? "")/"
    let hidden = ["/home/", "/root/", "/run/", "/tmp/", "/var/tmp/", "/etc/", "/usr/", "/boot/"]
      .first { folder.hasPrefix($0) }
    if let closed = host.files["closed"]?.revealText() ?? hidden {
      faults.append(
        fault(
          host,
          "its etcd has its data below \(Self.shown([closed])), where only root may write",
          host.facts.isEOS
            ? "run `chmod o+x` for that folder"
            : "move the data to /var/lib/etcd while etcd is stopped, and change --data-dir"
        )
      )
    }
    return faults
  }

  var encryptionFaults: [Failure] {
    let flag: String = "encryption-provider-config"
    if let path = apiServer[flag] ?? apiServer["experimental-\(flag)"], !path.isEmpty,
      first.files["encryption"] == nil
    {
      return [
        fault(
          first,
          "its API server has its keys for Secrets from \(Self.shown([path])), which is missing or empty",
          "restore the file before the API server restarts: nothing else can decrypt the Secrets"
        )
      ]
    }
    guard !encryption.faults.isEmpty else { return [] }
    return [
      fault(
        first,
        "its API server encrypts what Kubewright's could not read: \(Self.shown(encryption.faults))",
        "keep the flag and all keys; put a key of 32 bytes with a name of its own first for secrets, "
          + "and `identity` first for other resources; write all of them again, and only then remove "
          + "the former entries"
      )
    ]
  }
}
