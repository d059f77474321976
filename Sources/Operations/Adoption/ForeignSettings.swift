// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// The settings in a program's configuration file that no key of the spec sets.
struct ForeignSettings {
  /// Those whose loss would stop pods, or open the cluster to others.
  private(set) var needed: [String] = []
  /// Those that a cluster can do without.
  private(set) var others: [String] = []

  init(_ program: String, _ file: JSONValue?, _ network: NetworkSpec) {
    for (name, value) in (file?.object ?? [:]).sorted(by: { $0.key < $1.key }) {
      guard !Self.isDefault(value), Self.usual[program]?.contains(name) != true else { continue }
      for (path, value) in Self.parts(name, value) where !Self.isDefault(value) {
        switch Self.rules["\(program) \(path)"]?(value, network) ?? .bearable {
        case .none: continue
        case .bearable: others.append(Self.text(path, value))
        case .harmful: needed.append(Self.text(path, value))
        }
      }
    }
  }

  /// kubeadm writes all fields, most of them without a value.
  private static func isDefault(_ value: JSONValue) -> Bool {
    switch value {
    case .null, .number(0), .string(""), .string("0s"): true
    case .array(let items): items.isEmpty
    case .object(let members, _): members.values.allSatisfy(isDefault)
    default: false
    }
  }

  /// The members of a group, or the value itself.
  private static func parts(_ name: String, _ value: JSONValue) -> [(String, JSONValue)] {
    guard ["iptables", "ipvs", "linux", "memorySwap", "nftables"].contains(name) else {
      return [(name, value)]
    }
    return value.object.sorted { $0.key < $1.key }.map { ("\(name).\($0.key)", $0.value) }
  }

  private static func text(_ name: String, _ value: JSONValue) -> String {
    switch value {
    // A URL may have a password.
    case .string(let text) where !text.contains("://"): "\(name): \(text)"
    case .bool(let flag): "\(name): \(flag)"
    case .number: "\(name): \(value.integer.map(String.init) ?? "…")"
    default: name
    }
  }

  /// What it means for a cluster to lose a setting.
  private enum Loss {
    case none, bearable, harmful
  }

  private typealias Rule = @Sendable (JSONValue, NetworkSpec) -> Loss

  /// The settings that can matter.
  private static let rules: [String: Rule] = [
    "kubelet allowedUnsafeSysctls": always, "kubelet cpuManagerPolicy": only("none"),
    "kubelet featureGates": gates, "kubelet maxPods": pods,
    "kubelet memoryManagerPolicy": only("None"), "kubelet memorySwap.swapBehavior": only("NoSwap"),
    "kubelet staticPodPath": only("/etc/kubernetes/manifests"), "kubelet staticPodURL": always,
    "kubelet topologyManagerPolicy": only("none"), "kube-proxy featureGates": gates,
    "kube-proxy iptables.masqueradeAll": on, "kube-proxy ipvs.strictARP": on,
    "kube-proxy linux.masqueradeAll": on, "kube-proxy nftables.masqueradeAll": on,
    "kube-proxy nodePortAddresses": always,
    "kube-scheduler algorithmSource": { value, _ in
      value["policy"] == nil ? .none : .harmful
    },
    "kube-scheduler extenders": always, "kube-scheduler featureGates": gates,
    "kube-scheduler profiles": { value, _ in
      value == .array([.object(["schedulerName": .string("default-scheduler")])]) ? .none : .harmful
    }, "kube-scheduler schedulerName": only("default-scheduler"),
  ]

  private static let always: Rule = { _, _ in .harmful }
  private static let on: Rule = { value, _ in value == .bool(false) ? .none : .harmful }

  /// A node with more pods than the new kubelet allows would lose some.
  private static let pods: Rule = { value, _ in
    let usual = 110
    return value.integer == usual ? .none : (value.integer ?? .max) > usual ? .harmful : .bearable
  }

  /// Kubewright sets this gate itself where a cluster with IPv4 and IPv6 needs it.
  private static let gates: Rule = { value, network in
    network.isDualStack && value == .object(["IPv6DualStack": .bool(true)]) ? .none : .harmful
  }

  private static func only(_ usual: String) -> Rule {
    { value, _ in value.string == usual ? .none : .harmful }
  }

  /// What the spec or Kubewright sets, and what makes no difference to a cluster.
  private static let usual: [String: Set<String>] = [
    "kubelet": [
      "address", "apiVersion", "authentication", "authorization", "cgroupDriver", "clusterDNS",
      "clusterDomain", "containerRuntimeEndpoint", "enableServer", "failSwapOn",
      "healthzBindAddress", "healthzPort", "kind", "logging", "podCIDR", "port", "registerNode",
      "resolvConf", "rotateCertificates", "serverTLSBootstrap", "tlsCertFile", "tlsPrivateKeyFile",
    ],
    "kube-proxy": [
      "apiVersion", "bindAddress", "bindAddressHardFail", "clientConnection", "clusterCIDR",
      "conntrack", "enableProfiling", "healthzBindAddress", "hostnameOverride", "kind", "logging",
      "metricsBindAddress", "mode", "windowsRunAsService", "winkernel",
    ],
    "kube-scheduler": [
      "apiVersion", "clientConnection", "enableContentionProfiling", "enableProfiling",
      "healthzBindAddress", "kind", "leaderElection", "logging", "metricsBindAddress",
    ],
  ]
}
