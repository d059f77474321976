// SPDX-License-Identifier: Apache-2.0

import Components
import Conversion
import Facts
import PKI
import Spec
import Values

/// Finds problems that prevent previous and new control planes from working together while `up`
/// replaces one host after the other.
struct ControlPlaneBlockers {
  let cluster: ExistingCluster

  func all(_ spec: ClusterSpec) -> [Failure] {
    let hasEtcdService: Bool = cluster.hosts.contains { $0.isService("etcd") }
    let pairs = zip(cluster.hosts, spec.hosts)
    var faults: [Failure] = hasEtcdService ? etcdServiceFaults(spec) : []
    faults += cluster.hosts.flatMap(differences)
    faults += pairs.compactMap(memberFault)
    return faults + pairs.compactMap { balancerFault($0, $1, spec) }
  }

  /// Returns an error for each difference between the hosts of a hand-built cluster that would
  /// cause an outage while `up` replaces them.
  private func etcdServiceFaults(_ spec: ClusterSpec) -> [Failure] {
    let members = zip(cluster.hosts, spec.hosts).filter { $1.roles.contains(.etcd) }
    var faults = members.count > 1 ? members.compactMap { peerFault($0, $1) } : []
    guard spec.hosts(with: .controlPlane).count > 1 else { return faults }
    for (host, _) in members
    where host.files["etcd-peers.crt"] != cluster.first.files["etcd/ca.crt"] {
      faults.append(
        Failure.blocker(
          host,
          "its etcd accepts peers from a CA other than that of the API servers' --etcd-cafile",
          "let one CA sign the certificates of all members, for clients and peers"
        )
      )
    }
    for host in cluster.hosts where host.flags(of: "kube-apiserver") != nil {
      faults += storeFaults(host, spec)
    }
    return faults
  }

  /// Returns an error if the peer URL, by which etcd members know each other, would change.
  private func peerFault(_ host: ExistingHost, _ spec: HostSpec) -> Failure? {
    let url = Etcd.peerURL(of: spec)
    let present = host.flags(of: "etcd")?["initial-advertise-peer-urls"] ?? "http://localhost:2380"
    guard present != url else { return nil }
    return Failure.blocker(
      host,
      "its etcd advertises \(TerminalText.words([present])) to its peers, not \(url)",
      "change it with `etcdctl member update ID --peer-urls=\(url)`, and in etcd.service"
    )
  }

  /// Returns an error if an existing API server could not connect to Kubewright's etcd.
  ///
  /// `up` replaces etcd first, and the old API server must keep working until it is replaced too.
  private func storeFaults(_ host: ExistingHost, _ spec: ClusterSpec) -> [Failure] {
    let flags = host.flags(of: "kube-apiserver")
    let names = PKIProfile.leaves(for: spec).filter { request in
      if case .etcdServer = request.name { true } else { false }
    }.flatMap(\.names).map(\.description)
    let lost = (flags?["etcd-servers"] ?? "").split(separator: ",").map(String.init)
      .filter { url in
        let server = HostAndPort(String(url.trimmingPrefix("https://")))
        return server?.port != "2379" || !names.contains(server?.host ?? "")
      }
    guard !lost.isEmpty || flags?["etcd-certfile"] == nil else { return [] }
    return [
      Failure.blocker(
        host,
        "its API server would lose etcd before `up` replaces it: "
          + (lost.isEmpty ? "it has no certificate for etcd" : TerminalText.words(lost)),
        "etcd will listen only on https://ADDRESS:2379, for clients with certificates: set "
          + "--etcd-servers, --etcd-certfile and --etcd-keyfile accordingly first"
      )
    ]
  }

  /// Returns an error if a control plane's flags or keys differ from those of the first one.
  ///
  /// The spec has one value for all control planes. The check also catches impostors: root on any
  /// node can claim to be a control plane, and `up` would then give it the service account key.
  /// Only a real control plane has that key already.
  private func differences(_ host: ExistingHost) -> [Failure] {
    guard host.flags(of: "kube-apiserver") != nil else { return [] }
    var others: [String] = []
    for (component, flags) in Self.shared {
      others += flags.filter {
        host.flags(of: component)?.flags[$0] != cluster.first.flags(of: component)?.flags[$0]
      }
      .map { "--\($0) of \(component)" }
    }
    for (file, noun) in [
      ("ca.crt", "the cluster's CA"), ("etcd/ca.crt", "etcd's CA"),
      ("front-proxy-ca.crt", "the CA of extension API servers"),
      ("sa.key", "the service account key"),
    ] where host.files[file] != cluster.first.files[file] { others.append(noun) }
    let encryption = AdoptedEncryption(host.files["encryption"])
    if encryption.provider != cluster.encryption.provider
      || encryption.keys != cluster.encryption.keys
    {
      others.append("the Secret encryption settings")
    }
    guard !others.isEmpty else { return [] }
    return [
      Failure.blocker(
        host,
        "its control plane differs from that of \(cluster.first.facts.hostname): "
          + others.joined(separator: ", "),
        "use the same files and flags on all control planes first; give keys only to hosts that you "
          + "know as control planes, because somebody may have put an API server there"
      )
    ]
  }

  /// Returns an error for an etcd member that no API server uses.
  ///
  /// Root on any node can start a member, and `up` would give it the cluster's data.
  private func memberFault(_ host: ExistingHost, _ node: HostSpec) -> Failure? {
    guard host.flags(of: "etcd") != nil, host.flags(of: "kube-apiserver") == nil else { return nil }
    let servers = cluster.hosts.flatMap { host in
      (host.flags(of: "kube-apiserver")?["etcd-servers"] ?? "").split(separator: ",")
        .compactMap { $0.split(separator: "/").last.flatMap { HostAndPort(String($0))?.host } }
    }
    let names = [node.name] + node.nodeIPs.all.map(\.description)
    guard !servers.contains(where: { names.contains($0) || $0.hasPrefix(node.name + ".") }) else {
      return nil
    }
    return Failure.blocker(
      host,
      "runs an etcd that is not among the --etcd-servers of the API servers",
      "add https://\(node.nodeIP.host):2379 there if it is a member of the cluster's etcd; otherwise "
        + "find out who started it, and remove it"
    )
  }

  private static let shared = [
    (
      "kube-apiserver",
      [
        "admission-control", "authorization-mode", "disable-admission-plugins",
        "enable-admission-plugins", "secure-port", "service-account-issuer",
        "service-cluster-ip-range", "service-node-port-range",
      ]
    ), ("kube-controller-manager", ["cluster-cidr"]),
  ]

  /// Returns an error if another process uses the port of the haproxy that workers will get.
  private func balancerFault(_ host: ExistingHost, _ node: HostSpec, _ spec: ClusterSpec)
    -> Failure?
  {
    let ports = spec.services(on: node).filter { $0.binary == LocalLoadBalancer.name }
      .flatMap(\.ports)
    guard !host.hasLocalProxy,
      let holder = host.facts.listening.first(where: { ports.contains($0.port) })
    else {
      return nil
    }
    let component = holder.binary.isEmpty ? "a program" : TerminalText.escape(holder.binary)
    return Failure.blocker(
      host,
      "\(component) listens on port \(holder.port), on which Kubewright's haproxy will forward "
        + "to the API servers",
      "let it use another port, also in the kubeconfigs of kubelet and kube-proxy, and remove it "
        + "after `kubewright up`"
    )
  }
}
