// SPDX-License-Identifier: Apache-2.0

package import Values

/// Configuration by the host's owner and other software that can conflict with a cluster.
package struct HostSetup: Sendable, Equatable, Codable {
  /// A setting in a file that Kubewright does not write.
  package struct Setting: Sendable, Equatable, Codable {
    package var key: String
    /// The value without whitespace and quotes.
    package var value: String
    package var file: String
  }

  /// The host's addresses, and its routes until Kubewright has changed the host.
  package var networks: [AddressOrRoute] = []
  /// The name servers in /etc/resolv.conf.
  package var hostResolvers: [IPAddress] = []
  /// The name servers in the file that the kubelet gives to the DNS pods.
  package var podResolvers: [IPAddress] = []
  /// The names of other pod networks' files in /etc/cni/net.d.
  package var cniFiles: [String] = []
  /// The paths of drop-ins that replace the command of a Kubernetes service.
  package var dropIns: [String] = []
  /// The settings `root` and `state` of containerd, by key.
  package var containerdFolders: [String: String] = [:]
  /// The keys that differ from the defaults in a config.toml that Kubewright did not write.
  package var containerdKeys: [String] = []
  /// Settings of the kernel and of CRI-O that Kubewright's files may override.
  package var settings: [Setting] = []
  /// Running pods whose hostPort rules are missing, as `NAMESPACE/NAME`.
  package var closedPorts: [String] = []
  /// Whether the policy of the iptables chain FORWARD is DROP.
  package var dropsForwarded = false
  /// The UUID in the machine's firmware; nil in a container.
  package var productUUID: String?
  /// The yum repository files that use the CentOS mirrors, which shut down in July 2024.
  package var deadRepositories: [String]?
  /// The manager policies in the kubelet's state, such as `cpu=static` and `memory=None`.
  package var managerPolicies: [String]?

  package init() {}

  /// Whether the host uses a name server; systemd-resolved counts only if it has an upstream
  /// server.
  package var resolvesNames: Bool {
    (hostResolvers + podResolvers).contains { $0 != Self.resolvedStub }
  }

  /// A name server for the DNS pods whose local address would point to the pod itself.
  package var localResolver: IPAddress? { podResolvers.first(where: Self.isLocal) }

  static func isLocal(_ server: IPAddress) -> Bool { server.isLoopback || server == .unspecified }

  /// 127.0.0.53.
  private static let resolvedStub = IPAddress(raw: 0x7F00_0035)

  /// Reads a line of setup.sh, and ignores other lines.
  mutating func read(_ key: String, _ value: String) {
    switch key {
    case "uses":
      let words = AddressOrRoute.words(value)
      let rest = Array(words.dropFirst())
      let use =
        words.first == "address" ? AddressOrRoute(address: rest) : AddressOrRoute(route: rest)
      // Each address implies a route to its subnet.
      guard let use,
        words.first == "address"
          || !networks.contains(where: {
            $0.network == use.network && $0.interface == use.interface
          })
      else { return }
      ProbeReader.append(use, to: &networks)
    case "host-resolver":
      if let server = IPAddress(value) { ProbeReader.append(server, to: &hostResolvers) }
    case "pod-resolver":
      if let server = IPAddress(value) { ProbeReader.append(server, to: &podResolvers) }
    case "cni-file": ProbeReader.append(value, to: &cniFiles)
    case "drop-in": ProbeReader.append(value, to: &dropIns)
    case "containerd-root", "containerd-state":
      guard !value.isEmpty else { return }
      containerdFolders[String(key.dropFirst("containerd-".count))] = value
    case "containerd-key": ProbeReader.append(value, to: &containerdKeys)
    case "setting":
      let words = value.split(separator: " ", maxSplits: 1).map(String.init)
      let parts = words.first?.split(separator: "=", maxSplits: 1).map(String.init) ?? []
      // Debian has a symlink to sysctl.conf in sysctl.d.
      guard words.count == 2, parts.count == 2,
        !settings.contains(where: { [$0.key, $0.value] == parts })
      else { return }
      ProbeReader.append(Setting(key: parts[0], value: parts[1], file: words[1]), to: &settings)
    case "dead-repository":
      var files = deadRepositories ?? []
      ProbeReader.append(value, to: &files)
      deadRepositories = files
    case "manager-policy":
      var policies = managerPolicies ?? []
      ProbeReader.append(value, to: &policies)
      managerPolicies = policies
    case "closed-port": ProbeReader.append(value, to: &closedPorts)
    case "drops-forwarded": dropsForwarded = true
    case "product-uuid": productUUID = value.isEmpty ? nil : value.lowercased()
    default: return
    }
  }
}
