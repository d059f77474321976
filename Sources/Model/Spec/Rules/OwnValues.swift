// SPDX-License-Identifier: Apache-2.0

package import Catalog
package import Values

/// The values that Kubewright gives its own settings, as far as they follow from the spec.
///
/// A spec may repeat them. Some are the programs' defaults, which Kubewright does not write.
package struct OwnValues {
  private typealias Table = [String: JSONValue]

  private let spec: ClusterSpec
  private let host: HostSpec?

  /// The kubelet has values only with a `host`.
  package init(_ spec: ClusterSpec, on host: HostSpec? = nil) {
    self.spec = spec
    self.host = host
  }

  /// Returns the values by name; the name of a field has dots between its levels.
  package func all(among names: SettingNames) -> [String: JSONValue] {
    switch names {
    case .flags(.apiServer): apiServer
    case .flags(.controllerManager): elected(port: 10257).merging(Self.controllers) { $1 }
    case .flags(.scheduler): elected(port: 10259)
    case .flags(.kubelet): host.map(kubeletFlags) ?? [:]
    case .etcdFlags: Self.etcd
    case .fields(.kubelet): host.map(kubeletFields) ?? [:]
    case .fields(.kubeProxy): proxyFields
    case .fields(.scheduler): schedulerFields
    case .flags(.proxy), .fields(.crio), .featureGates: [:]
    }
  }

  /// Whether a setting of Kubewright has this value; that of a flag may be text.
  package func has(_ value: JSONValue, for name: String, among names: SettingNames) -> Bool {
    guard let own = all(among: names)[name] else { return false }
    // The rules run again when the host has its address.
    if name == "node-ip", host?.nodeIP == IPAddress.unspecified { return true }
    if case .fields = names { return value == own }
    if let truth = own.bool { return GoSyntax.boolean(Self.text(of: value)) == truth }
    return Self.text(of: value) == Self.text(of: own)
  }

  /// Whether Kubewright decides the setting, so that hosts do not get it from the spec.
  package func owns(_ name: String, among names: SettingNames) -> Bool {
    if name == "memorySwap.swapBehavior", host?.system.swap == .keep { return false }
    return OwnedSettings.advice(for: name, among: names) != nil
  }

  private static func text(of value: JSONValue) -> String {
    value.string ?? value.scalarText
  }

  private var minor: Minor { spec.kubernetes.version.minor }
  private var anyAddress: JSONValue { spec.network.hasIPv6 ? "::" : "0.0.0.0" }
  private static let authority: JSONValue = "/etc/kubernetes/pki/ca.crt"

  // MARK: Control plane

  private var apiServer: Table {
    let ports = spec.network.nodePorts
    var values: Table = [
      "authorization-mode": "Node,RBAC", "allow-privileged": true, "insecure-port": 0,
      "bind-address": anyAddress, "secure-port": .integer(spec.controlPlane.port),
      "endpoint-reconciler-type": "lease", "storage-backend": "etcd3", "etcd-prefix": "/registry",
      "client-ca-file": Self.authority, "kubelet-certificate-authority": Self.authority,
      "requestheader-allowed-names": "front-proxy-client",
      "service-account-issuer": .string(spec.tokenIssuer),
      "audit-log-maxage": .integer(spec.audit.maxAge),
      "audit-log-maxbackup": .integer(spec.audit.maxBackup),
      "audit-log-maxsize": .integer(spec.audit.maxSize),
      "service-cluster-ip-range": .string(spec.network.serviceCIDRs.description),
      "service-node-port-range": .string("\(ports.lowerBound)-\(ports.upperBound)"),
    ]
    if !Catalog.standard.has(.anonymousPaths, at: minor) { values["anonymous-auth"] = .bool(false) }
    return values
  }

  private func elected(port: Int) -> Table {
    var values: Table = ["leader-elect": true, "port": 0, "secure-port": .integer(port)]
    if !spec.showsMetrics { values["bind-address"] = .string("127.0.0.1") }
    return values
  }

  private static let controllers: Table = [
    "use-service-account-credentials": true, "allocate-node-cidrs": false,
    "root-ca-file": authority,
  ]

  private var schedulerFields: Table {
    [
      "apiVersion": .string(Catalog.standard.fact(.schedulerConfigAPIVersion, at: minor)),
      "kind": "KubeSchedulerConfiguration", "leaderElection.leaderElect": true,
      "clientConnection.kubeconfig": "/etc/kubernetes/scheduler.conf",
    ]
  }

  private static let etcd: Table = [
    "data-dir": "/var/lib/etcd", "client-cert-auth": true, "peer-client-cert-auth": true,
    "auto-tls": false, "peer-auto-tls": false,
  ]

  // MARK: Nodes

  /// The flags of the kubelet that Kubewright sets as fields.
  package static let kubeletFieldsByFlag = [
    "address": "address", "authentication-token-webhook": "authentication.webhook.enabled",
    "anonymous-auth": "authentication.anonymous.enabled",
    "authorization-mode": "authorization.mode", "cgroup-driver": "cgroupDriver",
    "client-ca-file": "authentication.x509.clientCAFile", "cluster-domain": "clusterDomain",
    "container-runtime-endpoint": "containerRuntimeEndpoint", "enable-server": "enableServer",
    "pod-manifest-path": "staticPodPath", "port": "port", "register-node": "registerNode",
    "rotate-certificates": "rotateCertificates", "rotate-server-certificates": "serverTLSBootstrap",
  ]

  private func kubeletFlags(_ host: HostSpec) -> Table {
    let fields = kubeletFields(host)
    var values = Self.kubeletFieldsByFlag.compactMapValues { fields[$0] }
    values["root-dir"] = .string("/var/lib/kubelet")
    if !spec.isEKS {
      values["hostname-override"] = .string(host.name)
      values["node-ip"] = .string(host.nodeIPs.description)
    }
    return values
  }

  /// Hosts with cgroup version 1 get another driver than systemd, and `plan` then warns.
  private func kubeletFields(_ host: HostSpec) -> Table {
    var values: Table = [
      "apiVersion": .string(Catalog.standard.fact(.kubeletConfigAPIVersion, at: minor)),
      "kind": "KubeletConfiguration", "cgroupDriver": "systemd",
      "clusterDomain": .string(spec.network.dnsDomain),
      "authentication.anonymous.enabled": false, "authentication.webhook.enabled": true,
      "authentication.x509.clientCAFile": Self.authority, "authorization.mode": "Webhook",
      "address": anyAddress, "port": 10250, "enableServer": true, "registerNode": true,
      "rotateCertificates": false, "serverTLSBootstrap": .bool(spec.isEKS),
      "memorySwap.swapBehavior": "NoSwap",
    ]
    values["containerRuntimeEndpoint"] = Self.sockets[host.runtime.engine]
    if host.roles.contains(.controlPlane) {
      values["staticPodPath"] = spec.controlPlane.staticPodPath.map(JSONValue.string)
    }
    return values
  }

  private static let sockets: [RuntimeEngine: JSONValue] = [
    .containerd: "unix:///run/containerd/containerd.sock", .crio: "unix:///var/run/crio/crio.sock",
  ]

  private var proxyFields: Table {
    var values: Table = [
      "apiVersion": .string(Catalog.standard.fact(.kubeProxyConfigAPIVersion, at: minor)),
      "kind": "KubeProxyConfiguration", "mode": .string(spec.network.proxyMode.rawValue),
      "clusterCIDR": .string(spec.network.podCIDRs.description),
    ]
    if !spec.showsMetrics { values["metricsBindAddress"] = .string("127.0.0.1:10249") }
    return values
  }

  /// The setting of containerd that names the directory with the settings of registries.
  package static let registryFolder = OwnedSettings.cri + ["registry", "config_path"]

  package static let containerd: [[String]: JSONValue] = [
    ["version"]: 2, registryFolder: "/etc/containerd/certs.d",
    OwnedSettings.cri + ["cni", "bin_dir"]: "/opt/cni/bin",
    OwnedSettings.cri + ["cni", "conf_dir"]: "/etc/cni/net.d",
    OwnedSettings.systemdCgroup: true,
  ]
}

extension HostSpec {
  /// Whether the settings of the kubelet or of containerd name the cgroup driver systemd.
  package var namesCgroupDriver: Bool {
    kubelet.config["cgroupDriver"] != nil || kubelet.flags["cgroup-driver"] != nil
      || runtime.containerd.settings.contains { $0.keys == OwnedSettings.systemdCgroup }
  }
}
