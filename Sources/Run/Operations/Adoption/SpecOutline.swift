// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Conversion
import Engine
import Facts
import Manifests
import PKI
import Spec
import Values

/// The spec of an existing cluster, without the settings of its components.
struct SpecOutline {
  let cluster: ExistingCluster

  /// Returns the hosts, the networks, and the other parts that are not derived from a single
  /// setting.
  func spec() throws -> ClusterSpec {
    guard let version = cluster.version else { throw cluster.silent() }
    let configuration = cluster.configMap("kubeadm-config", "ClusterConfiguration")
    var spec = ClusterSpec(
      name: cluster.name,
      kubernetes: KubernetesSpec(version: version),
      controlPlane: ControlPlaneSpec(),
      // Keep the current provider: enabling encryption would need new keys on all API servers
      // first.
      secretsEncryption: SecretsEncryptionSpec(provider: cluster.encryption.provider),
      hosts: []
    )
    spec.network = ExistingNetwork(cluster: cluster).spec(configuration)
    spec.hosts = try AdoptedHosts(cluster: cluster).specs(spec.network)
    spec.controlPlane.endpoint = endpoint(configuration, spec)
    if spec.controlPlane.port != apiPort { spec.controlPlane.apiPort = apiPort }
    spec.etcd.version = etcdVersion(version.minor)
    if let issuers = cluster.apiServer.flags["service-account-issuer"],
      issuers != [spec.tokenIssuer]
    {
      spec.controlPlane.tokenIssuer = issuers.first
      spec.controlPlane.previousTokenIssuers = Array(issuers.dropFirst())
    }
    if hasOtherDNS(than: spec.network) { spec.addons.dns.type = DNSType.none }
    spec.controlPlane.extraSANs = otherNames(spec)
    let usual = Catalog.standard.defaultAdmissionPlugins(at: version.minor)
    let ours = Admission.plugins(at: version.minor)
    let enabled =
      cluster.apiServer.list("enable-admission-plugins")
      + cluster.apiServer.list("admission-control")
    spec.controlPlane.admissionPlugins = enabled.filter {
      !ours.contains($0) && !usual.contains($0)
    }
    // Disable Kubewright's admission plugins that the cluster does not use. They could reject
    // existing pods when these are recreated.
    spec.controlPlane.disabledAdmissionPlugins =
      (ours.filter { !enabled.contains($0) } + cluster.apiServer.list("disable-admission-plugins"))
      .distinct
    if cluster.hosts.contains(where: { !$0.otherPods.isEmpty }) {
      spec.controlPlane.staticPodPath = "/etc/kubernetes/manifests"
    }
    return spec
  }

  /// Returns the etcd release to pin in the spec; nil if `up` may install the default release.
  ///
  /// Pinning keeps the running minor: an older minor would not start with the data, and a newer one
  /// can wait for the next upgrade.
  private func etcdVersion(_ minor: Minor) -> KubernetesVersion? {
    let versions = cluster.hosts.compactMap { $0.files["etcd-version"]?.revealText() }
      .compactMap { KubernetesVersion.reported($0.filter { !$0.isWhitespace }) }
    guard let newest = versions.max(), newest >= Catalog.standard.release(.etcdMinimum, at: minor)
    else { return nil }
    let usual = Catalog.standard.release(.etcdVersion, at: minor)
    return newest > usual || newest.minor != usual.minor ? newest : nil
  }

  private var apiPort: Int {
    cluster.apiServer["secure-port"].flatMap { Int($0) } ?? Endpoint.defaultPort
  }

  /// The load balancer in front of the API servers; nil if clients use the servers directly.
  private func endpoint(_ configuration: JSONValue?, _ spec: ClusterSpec) -> Endpoint? {
    let own = spec.hosts(with: .controlPlane).map(\.nodeIP.description)
    // If a node cannot run the local haproxy, keep the server in use as the endpoint.
    let cannotBalance = zip(cluster.hosts, spec.hosts).contains { host, node in
      LocalLoadBalancer.fault(of: node, in: spec, facts: host.facts) != nil
    }
    let used = (configuration?["controlPlaneEndpoint"]?.string).map { [$0] } ?? servers
    if let other = used.compactMap(HostAndPort.init)
      .first(where: { !$0.host.isEmpty && (cannotBalance || !own.contains($0.host)) })
    {
      return Endpoint(host: other.host, port: other.port.flatMap { Int($0) } ?? apiPort)
    }
    return nil
  }

  /// The API servers that kubelets use, excluding servers on the kubelet's own host.
  private var servers: [String] {
    cluster.hosts.compactMap { host in
      let text = host.files["server"]?.revealText() ?? ""
      let server = text.split(separator: "/").dropFirst().first
        .map { $0.filter { !$0.isWhitespace && $0 != "\"" } }
      guard let server, let name = HostAndPort(server),
        !["127.0.0.1", "::1", "localhost"].contains(name.host)
      else { return nil }
      // Replace a name that has a single address by that address, so that the name of one API
      // server is not mistaken for a load balancer.
      let addresses = (host.files["server-addresses"]?.revealText() ?? "").split(separator: " ")
        .compactMap { IPAddress(String($0)) }
      guard addresses.count == 1 else { return server }
      return addresses[0].host + (name.port.map { ":\($0)" } ?? "")
    }
  }

  /// The names in the API server's certificate that Kubewright would not add by default.
  private func otherNames(_ spec: ClusterSpec) -> [String] {
    let usual = PKIProfile.leaves(for: spec).filter { request in
      if case .apiServer = request.name { true } else { false }
    }.flatMap(\.names).map(\.description)
    var names: [String] = []
    for certificate in cluster.hosts.compactMap({ $0.files["apiserver.crt"] }) {
      names += (CertificateFacts(pem: certificate.reveal())?.names ?? [])
        .filter { !usual.contains($0) && !names.contains($0) }
    }
    return names
  }

  /// Whether the cluster's DNS address differs from the address that Kubewright would assign.
  private func hasOtherDNS(than network: NetworkSpec) -> Bool {
    let address: String = network.dnsServiceAddress.description
    let servers: [ServiceView] = (cluster.answer("services")?["items"]?.array ?? [])
      .map(ServiceView.init).filter { $0.ports.contains { $0["port"] == 53 } }
    return !servers.contains { $0.clusterIP == address }
      && (!servers.isEmpty
        || cluster.hosts.contains {
          ($0.kubelet("cluster-dns", or: "clusterDNS") ?? address) != address
        })
  }
}
