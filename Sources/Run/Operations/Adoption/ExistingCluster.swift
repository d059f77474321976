// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
package import Conversion
import Engine
import Facts
import Manifests
import PKI
package import Spec
import Values

/// A cluster of kubeadm, or one made by hand, as its hosts and its API describe it.
package struct ExistingCluster: Sendable {
  package typealias Host = ExistingHost

  /// The programs of a control plane.
  static let programs = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"]

  private let name: String
  let hosts: [Host]
  /// The first control plane, which knows the whole cluster.
  let first: Host
  let apiServer: RunningProgram
  let controllers: RunningProgram
  /// Whether its control plane runs as services, and not as static pods of kubeadm.
  let isByHand: Bool
  let encryption: AdoptedEncryption

  /// - Throws: `Failure` (`preflight`) if none of the hosts runs a control plane.
  package init(name: String, hosts: [Host]) throws {
    self.name = name
    self.hosts = hosts
    guard let first = hosts.first(where: { $0.flags(of: "kube-apiserver") != nil }),
      let apiServer = first.flags(of: "kube-apiserver")
    else {
      throw Failure(
        .preflight,
        "none of these hosts runs a control plane of kubeadm, or one as systemd services",
        remedy: "name the cluster's control-plane hosts too"
      )
    }
    guard let controllers = first.flags(of: "kube-controller-manager") else {
      throw Failure(
        .preflight,
        host: first.facts.hostname,
        "runs an API server, and no kube-controller-manager",
        remedy: "start it, and run this command again"
      )
    }
    self.first = first
    self.apiServer = apiServer
    self.controllers = controllers
    isByHand = first.isService("kube-apiserver")
    encryption = AdoptedEncryption(first.files["encryption"])
  }

  /// The CAs, and the key of the service accounts.
  ///
  /// Clusters made by hand may have one CA for everything, and none for etcd and for extension API
  /// servers. `up` then makes one.
  /// - Throws: `Failure` (`preflight`) if a key is not on the first control plane.
  func keys() throws -> (authorities: [AuthorityName: Credential], serviceAccount: Sensitive) {
    func file(_ name: String) throws -> Sensitive {
      if let found = first.files[name] { return found }
      // kubespray may have the key of etcd's CA only on etcd's own hosts.
      let member: Host? = hosts.first {
        $0.files["etcd-member/ca.crt"] == first.files["etcd/ca.crt"]
          && $0.files["etcd-member/ca.key"] != nil
      }
      if name == "etcd/ca.key", let found = member?.files["etcd-member/ca.key"] { return found }
      throw Failure(
        .preflight,
        host: first.facts.hostname,
        isByHand ? "has no file \(name)" : "/etc/kubernetes/pki/\(name) is missing",
        why: "without it, Kubewright cannot renew the cluster's certificates",
        remedy: isByHand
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
    // Without one, etcd has no TLS yet.
    if !isByHand || first.files["etcd/ca.crt"] != nil {
      authorities[.etcd] =
        first.files["etcd/ca.crt"] == first.files["ca.crt"]
        ? authorities[.cluster] : try credential("etcd/ca")
    }
    if !isByHand || first.files["front-proxy-ca.crt"] != nil {
      authorities[.frontProxy] = try credential("front-proxy-ca")
    }
    return (authorities, try file("sa.key"))
  }

  /// Describes the cluster as it is.
  /// - Throws: `Failures` (`preflight`) with everything that a spec cannot express.
  package func takeover() throws -> (spec: ClusterSpec, settings: Takeover) {
    let stopped: [Failure] = hosts.flatMap(\.stoppedServices)
    guard stopped.isEmpty else { throw Failures(stopped) }
    guard first.failedRequest == nil else { throw silent() }
    let outline: ClusterSpec = try outline()
    let settings: Takeover = Takeover(of: running(in: outline), outline: outline)
    let faults: [Failure] = faults(outline) + settings.faults
    guard faults.isEmpty else { throw Failures(faults) }
    let read = SpecReader.read(text: settings.text, file: "cluster.yaml")
    guard let spec = read.spec else {
      throw Failure(
        .preflight,
        "the cluster does not fit a valid spec",
        why: read.diagnostics.filter { $0.severity == .error }.map(\.explanation)
          .joined(separator: "\n"),
        remedy: "change the cluster first, or choose another --name"
      )
    }
    return (spec, settings)
  }

  /// Returns the hosts, the networks, and what else does not follow from a single setting.
  private func outline() throws -> ClusterSpec {
    guard let version = answer("version")?["gitVersion"]?.string.flatMap(KubernetesVersion.reported)
    else { throw silent() }
    let configuration = configMap("kubeadm-config", "ClusterConfiguration")
    var spec = ClusterSpec(
      name: name,
      kubernetes: KubernetesSpec(version: version),
      controlPlane: ControlPlaneSpec(),
      // Turning it on would need new keys on all API servers first.
      secretsEncryption: SecretsEncryptionSpec(provider: encryption.provider),
      hosts: []
    )
    spec.network = network(configuration)
    spec.hosts = try hostSpecs(spec.network)
    spec.controlPlane.endpoint = endpoint(configuration, spec)
    if spec.controlPlane.port != apiPort { spec.controlPlane.apiPort = apiPort }
    spec.etcd.version = etcdVersion(version.minor)
    if let issuers = apiServer.flags["service-account-issuer"], issuers != [spec.tokenIssuer] {
      spec.controlPlane.tokenIssuer = issuers.first
      spec.controlPlane.formerTokenIssuers = Array(issuers.dropFirst())
    }
    if hasOtherDNS(than: spec.network) { spec.addons.dns.type = DNSType.none }
    spec.controlPlane.extraSANs = otherNames(spec)
    let usual = Catalog.standard.defaultAdmissionPlugins(at: version.minor)
    let ours = Admission.plugins(at: version.minor)
    let enabled = apiServer.list("enable-admission-plugins") + apiServer.list("admission-control")
    spec.controlPlane.admissionPlugins = enabled.filter {
      !ours.contains($0) && !usual.contains($0)
    }
    // Pods that ran until now must not be rejected when they start again.
    spec.controlPlane.disabledAdmissionPlugins =
      (ours.filter { !enabled.contains($0) } + apiServer.list("disable-admission-plugins")).distinct
    if hosts.contains(where: { !$0.otherPods.isEmpty }) {
      spec.controlPlane.staticPodPath = "/etc/kubernetes/manifests"
    }
    return spec
  }

  /// The release of etcd that stays; nil if `up` may replace it by the usual one.
  ///
  /// An older minor would not start with the data, and a newer one can wait for the next upgrade.
  private func etcdVersion(_ minor: Minor) -> KubernetesVersion? {
    let versions = hosts.compactMap { $0.files["etcd-version"]?.revealText() }
      .compactMap { KubernetesVersion.reported($0.filter { !$0.isWhitespace }) }
    guard let newest = versions.max(), newest >= Catalog.standard.release(.etcdMinimum, at: minor)
    else { return nil }
    let usual = Catalog.standard.release(.etcdVersion, at: minor)
    return newest > usual || newest.minor != usual.minor ? newest : nil
  }

  /// Whether load balancers may ask the API servers for their health without credentials.
  var answersHealthChecks: Bool {
    let version = answer("version")?["gitVersion"]?.string.flatMap(KubernetesVersion.reported)
    return version.map { Catalog.standard.has(.anonymousPaths, at: $0.minor) } ?? false
  }

  func silent() -> Failure {
    Failure(
      .preflight,
      host: first.facts.hostname,
      "the cluster's API does not answer",
      why: first.failedRequest,
      remedy: isByHand
        ? "check that kubectl is there, in the API server's folder or in PATH, and that "
          + "kube-controller-manager reaches the API, for which its certificate must be valid"
        : "check that `kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes` works there, and run this "
          + "command again; `kubeadm certs renew all` renews expired certificates"
    )
  }

  // MARK: What the API says

  var nodeNames: [String] {
    (answer("nodes")?["items"]?.array ?? []).compactMap { $0["metadata"]?["name"]?.string }
  }

  func answer(_ name: String) -> JSONValue? {
    first.files[name].flatMap { JSONValue.parse($0.reveal()) }
  }

  func configMap(_ name: String, _ key: String) -> JSONValue? {
    answer(name)?["data"]?[key]?.string.flatMap(ManifestReader.document)
  }
}
