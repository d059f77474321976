// SPDX-License-Identifier: Apache-2.0

package import Catalog
package import Values

/// The values of owned settings: the constants of `settings.txt`, and those that depend on the spec.
///
/// A spec may repeat these values. Some are the components' defaults, which Kubewright does not write.
package struct OwnedSettingValues {
  private typealias Table = [String: JSONValue]

  private let spec: ClusterSpec
  private let host: HostSpec?

  /// Kubelet values are available only if `host` is given.
  package init(_ spec: ClusterSpec, on host: HostSpec? = nil) {
    self.spec = spec
    self.host = host
  }

  /// Returns the values by name; field names are dotted paths.
  package func all(among names: SettingNames) -> [String: JSONValue] {
    guard var values = computed(among: names) else { return [:] }
    for row in names.settings where row.value != nil { values[row.name] = row.value }
    return values
  }

  private func computed(among names: SettingNames) -> Table? {
    switch names {
    case .flags(.apiServer): apiServer
    case .flags(.controllerManager), .flags(.scheduler):
      spec.showsMetrics ? [:] : ["bind-address": "127.0.0.1"]
    case .flags(.kubelet): host.map(kubeletFlags)
    case .fields(.kubelet): host.map(kubeletFields)
    case .fields(.kubeProxy): proxyFields
    case .fields(.scheduler):
      ["apiVersion": .string(Catalog.standard.fact(.schedulerConfigAPIVersion, at: minor))]
    case .etcdFlags, .flags(.proxy), .fields(.crio), .featureGates: [:]
    }
  }

  /// Whether Kubewright gives a setting this value; a flag's value may be a string.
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
    return names.setting(name)?.advice != nil
  }

  private static func text(of value: JSONValue) -> String {
    value.string ?? value.scalarText
  }

  private var minor: Minor { spec.kubernetes.version.minor }
  private var anyAddress: JSONValue { spec.network.hasIPv6 ? "::" : "0.0.0.0" }

  // MARK: Control plane

  private var apiServer: Table {
    let ports = spec.network.nodePorts
    var values: Table = [
      "bind-address": anyAddress, "secure-port": .integer(spec.controlPlane.port),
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

  // MARK: Nodes

  private func kubeletFlags(_ host: HostSpec) -> Table {
    let fields = kubeletFields(host)
    var values: Table = ["rotate-server-certificates": .bool(spec.isEKS)]
    for row in SettingNames.flags(.kubelet).settings {
      if let field = row.field { values[row.name] = fields[field] }
    }
    if !spec.isEKS {
      values["hostname-override"] = .string(host.name)
      values["node-ip"] = .string(host.nodeIPs.description)
    }
    return values
  }

  private func kubeletFields(_ host: HostSpec) -> Table {
    var values: Table = [
      "apiVersion": .string(Catalog.standard.fact(.kubeletConfigAPIVersion, at: minor)),
      "clusterDomain": .string(spec.network.dnsDomain),
      "address": anyAddress, "serverTLSBootstrap": .bool(spec.isEKS),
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
      "mode": .string(spec.network.proxyMode.rawValue),
      "clusterCIDR": .string(spec.network.podCIDRs.description),
    ]
    if !spec.showsMetrics { values["metricsBindAddress"] = .string("127.0.0.1:10249") }
    return values
  }
}

extension HostSpec {
  /// Whether the kubelet's or containerd's settings specify the systemd cgroup driver.
  package var namesCgroupDriver: Bool {
    kubelet.config["cgroupDriver"] != nil || kubelet.flags["cgroup-driver"] != nil
      || runtime.containerd.settings.contains { $0.keys == OwnedContainerdSettings.systemdCgroup }
  }
}
