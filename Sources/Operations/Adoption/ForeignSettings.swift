// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values

/// The settings that somebody added to a program's configuration file.
struct ForeignSettings {
  /// Those for the program's `config` in the spec.
  private(set) var kept: JSONValue = [:]
  private(set) var gates: [String: Bool] = [:]
  /// Those that a spec cannot have, and whose loss would stop pods or open the cluster to others.
  private(set) var needed: [String] = []
  /// Those that a spec cannot have, and that a cluster can do without.
  private(set) var others: [String] = []

  init(_ program: String, _ file: JSONValue?, _ spec: ClusterSpec) {
    for (name, value) in (file?.object ?? [:]).sorted(by: { $0.key < $1.key }) {
      guard !Self.isDefault(value), Self.usual[program]?.contains(name) != true else { continue }
      for (path, value) in Self.parts(name, value) where !Self.isDefault(value) {
        let loss = Self.rules["\(program) \(path)"]?(value, spec.network) ?? .bearable
        if loss == .none { continue }
        if path == "featureGates" {
          gates = value.object.compactMapValues(\.bool)
        } else if Self.canKeep(path, value, of: program, file, at: spec.kubernetes.version.minor) {
          let levels = path.split(separator: ".").reversed()
          kept = kept.merging(levels.reduce(value) { .object([String($1): $0]) })
        } else if loss == .harmful {
          needed.append(Self.text(path, value))
        } else {
          others.append(Self.text(path, value))
        }
      }
    }
  }

  private static func canKeep(
    _ path: String,
    _ value: JSONValue,
    of program: String,
    _ file: JSONValue?,
    at minor: Minor
  ) -> Bool {
    let kind: ConfigKind = ["kubelet": .kubelet, "kube-proxy": .kubeProxy][program] ?? .scheduler
    // The plugins of the scheduler differ between the versions of its file.
    let version = Catalog.standard.fact(.schedulerConfigAPIVersion, at: minor)
    guard kind != .scheduler || file?["apiVersion"]?.string == version else { return false }
    // The spec is no secret.
    let mayBeSecret =
      path.hasPrefix("staticPodURL") || value.array.contains { $0["tlsConfig"] != nil }
    return !mayBeSecret && OwnedSettings.advice(for: path, among: .fields(kind)) == nil
      && SettingNames.fields(kind).absence(of: path, at: minor) == nil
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
    case .number, .largeInteger: "\(name): \(value.integer.map(String.init) ?? "…")"
    default: name
    }
  }

  /// What it means for a cluster to lose a setting.
  private enum Loss {
    case none, bearable, harmful
  }

  private typealias Rule = @Sendable (JSONValue, NetworkSpec) -> Loss

  /// The settings that change nothing with some values, or that matter if the spec cannot have them.
  private static let rules: [String: Rule] = [
    "kubelet cpuManagerPolicy": only("none"), "kubelet featureGates": gates,
    "kubelet maxPods": only(110), "kubelet memoryManagerPolicy": only("None"),
    "kubelet memorySwap.swapBehavior": only("NoSwap"),
    "kubelet staticPodPath": only("/etc/kubernetes/manifests"), "kubelet staticPodURL": always,
    "kubelet topologyManagerPolicy": only("none"), "kube-proxy featureGates": gates,
    "kube-proxy iptables.masqueradeAll": only(false), "kube-proxy ipvs.strictARP": only(false),
    "kube-proxy linux.masqueradeAll": only(false), "kube-proxy nftables.masqueradeAll": only(false),
    "kube-scheduler algorithmSource": { value, _ in
      value["policy"] == nil ? .none : .harmful
    },
    "kube-scheduler extenders": always,
    "kube-scheduler profiles": only([["schedulerName": "default-scheduler"]]),
    "kube-scheduler schedulerName": only("default-scheduler"),
  ]

  private static let always: Rule = { _, _ in .harmful }

  /// Kubewright sets this gate itself where a cluster with IPv4 and IPv6 needs it.
  private static let gates: Rule = { value, network in
    network.isDualStack && value == .object(["IPv6DualStack": .bool(true)]) ? .none : .harmful
  }

  private static func only(_ usual: JSONValue) -> Rule {
    { value, _ in value == usual ? .none : .harmful }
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
