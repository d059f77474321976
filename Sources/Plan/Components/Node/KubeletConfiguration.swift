// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Spec
import Values

/// The kubelet's configuration file.
///
/// With our own control plane, `rotateCertificates` and `serverTLSBootstrap` are not set: the
/// operator issues all certificates, and nothing in the cluster could sign new ones. EKS signs
/// them.
enum KubeletConfiguration {
  static func has(_ field: String, at minor: Minor) -> Bool {
    Catalog.standard.has(field: field, of: .kubelet, at: minor)
  }

  /// The prefix of a YAML comment that records a setting which the kubelet gets from the runtime.
  ///
  /// `probe.sh` reads such comments too.
  static let fromRuntime = "# from the runtime: "

  /// Returns the text of the configuration file.
  ///
  /// If the kubelet rejects the field `cgroupDriver`, the driver is written as a comment. That way
  /// a change of driver still drains the node and restarts the kubelet, and an adopted node keeps
  /// its driver.
  static func text(_ context: HostContext) throws -> String {
    let comment = "\(fromRuntime)cgroupDriver: \(cgroupDriver(context))\n"
    return try document(context).yaml + (setsCgroupDriver(context) ? "" : comment)
  }

  static func document(_ context: HostContext) throws -> JSONValue {
    let node = context.eks == nil ? nil : try context.eksNode()
    return JSONValue.ordered(
      header(context) + access + certificate(context) + names(context, node)
        + limits(context, node) + kernel(context) + shutdown(context) + newer(context, node)
    ).merging(SwitchLimits.kubeletFields(context)).merging(withoutPIDs(context))
      .merging(UserSettings(context).patch(for: .kubelet))
  }

  /// Turns off the feature gates with which the kubelet exits on a kernel without the cgroup `pids`.
  private static func withoutPIDs(_ context: HostContext) -> JSONValue {
    let catalog = Catalog.standard
    let gates: [String] = catalog.gatesThatNeedPIDs(at: context.minor)
    guard context.facts.lacks(.pidsCgroup), !catalog.needs(.pidsCgroup, at: context.minor),
      !gates.isEmpty
    else { return [:] }
    return ["featureGates": .ordered(gates.map { ($0, .bool(false)) })]
  }

  /// Returns the cluster domain from a host's kubelet configuration.
  static func domain(in text: [UInt8]) -> String? {
    String(decoding: text, as: UTF8.self).split(separator: "\n")
      .first { $0.hasPrefix("clusterDomain:") }
      .map { $0.dropFirst("clusterDomain:".count).filter { !" \"'".contains($0) } }
  }

  private static func header(_ context: HostContext) -> [JSONValue.Entry] {
    [
      ("apiVersion", .string(Catalog.standard.fact(.kubeletConfigAPIVersion, at: context.minor))),
      ("kind", "KubeletConfiguration"),
    ]
  }

  /// Authentication, authorization and TLS.
  private static let access: [JSONValue.Entry] = [
    (
      "authentication",
      [
        "anonymous": ["enabled": false], "webhook": ["enabled": true],
        "x509": ["clientCAFile": .string("\(Layout.pki)/ca.crt")],
      ]
    ),
    ("authorization", ["mode": "Webhook"]),
    ("readOnlyPort", 0), ("tlsMinVersion", .string(TLSPolicy.minimumVersion)),
    ("tlsCipherSuites", .strings(TLSPolicy.cipherSuites)),
  ]

  private static func certificate(_ context: HostContext) -> [JSONValue.Entry] {
    if context.eks != nil { return EKSPodSettings.kubeletFields(at: context.minor) }
    return [
      ("tlsCertFile", .string("\(Layout.kubeletPKI)/kubelet.crt")),
      ("tlsPrivateKeyFile", .string("\(Layout.kubeletPKI)/kubelet.key")),
    ]
  }

  private static func names(
    _ context: HostContext,
    _ node: EKSNode?
  ) -> [JSONValue.Entry] {
    let network = context.cluster.network
    let resolved = "/run/systemd/resolve/resolv.conf"
    // By default the kubelet listens on IPv4 addresses only.
    let listens: [JSONValue.Entry] = network.hasIPv6 ? [("address", "::")] : []
    return listens + [
      (
        "clusterDNS",
        [
          node.map { JSONValue.string($0.clusterDNS) }
            ?? .string(network.dnsServiceAddress.description)
        ]
      ),
      ("clusterDomain", .string(network.dnsDomain)),
      // systemd-resolved's stub listens on the host's loopback, which no pod can reach.
      (
        "resolvConf",
        .string(context.facts.paths.contains(resolved) ? resolved : "/etc/resolv.conf")
      ),
    ]
  }

  private static func limits(
    _ context: HostContext,
    _ node: EKSNode?
  ) -> [JSONValue.Entry] {
    let pods = node?.maxPods ?? min(110, context.cluster.network.podsPerNode)
    // EKS workers match AWS's own nodes, whose pods have no PID limit and no default seccomp
    // profile. Pods of CRI-O always have a limit; from 1.24 on, CRI-O leaves that to the kubelet.
    let limitsProcesses: Bool =
      (node == nil || context.host.runtime.engine == .crio) && !context.facts.lacks(.pidsCgroup)
    let processes: [JSONValue.Entry] = limitsProcesses ? [("podPidsLimit", 4096)] : []
    let others: [JSONValue.Entry] = [
      ("eventRecordQPS", 50),
      (
        "evictionHard",
        [
          "memory.available": "100Mi", "nodefs.available": "5%", "nodefs.inodesFree": "3%",
          "imagefs.available": "5%",
        ]
      ),
    ]
    return [("maxPods", .integer(pods))] + processes + others
  }

  private static func cgroupDriver(_ context: HostContext) -> String {
    CgroupDriver.name(on: context.host, facts: context.facts)
  }

  private static func setsCgroupDriver(_ context: HostContext) -> Bool {
    Catalog.standard.recommends(field: "cgroupDriver", of: .kubelet, at: context.minor)
  }

  private static func kernel(_ context: HostContext) -> [JSONValue.Entry] {
    let driver: [JSONValue.Entry] =
      setsCgroupDriver(context) ? [("cgroupDriver", .string(cgroupDriver(context)))] : []
    return driver + [
      ("failSwapOn", .bool(context.host.system.swap == .disable)),
      // Kubewright sets the kernel settings that the kubelet would otherwise write.
      ("protectKernelDefaults", true),
      ("makeIPTablesUtilChains", true),
    ]
  }

  /// Lets pods terminate gracefully when the host shuts down, while the network still works.
  ///
  /// With unattended-upgrades, logind allows no more than 30 s (kubernetes/kubernetes#102818). It
  /// is off by default on switches, whose reload must not be delayed.
  private static func shutdown(_ context: HostContext) -> [JSONValue.Entry] {
    let config = context.host.kubelet.config
    let periods = ShutdownPeriods(of: context.host.kubelet)
    let isUsual =
      context.minor >= Catalog.firstWithGracefulShutdown && context.facts.delaysShutdown == true
      && !context.isEOS
    let lacksTotal =
      config[ShutdownPeriods.totalField] == nil && config[ShutdownPeriods.criticalField] != nil
      && periods.critical > 0
    let hasGate = context.cluster.kubernetes.featureGates["GracefulNodeShutdown"] != false
    // The kubelet rejects periods above 0 without the feature gate, or combined with per-priority
    // periods.
    guard isUsual || lacksTotal, hasGate || periods.total == 0,
      config["shutdownGracePeriodByPodPriority"] == nil
    else { return [] }
    return [
      (ShutdownPeriods.totalField, .string("\(Int64(periods.total))s")),
      (ShutdownPeriods.criticalField, .string("\(Int64(periods.critical))s")),
    ]
  }

  /// Fields that only some minors have.
  private static func newer(
    _ context: HostContext,
    _ node: EKSNode?
  ) -> [JSONValue.Entry] {
    var fields: [JSONValue.Entry] = []
    func add(_ field: String, _ value: JSONValue) {
      if has(field, at: context.minor) { fields.append((field, value)) }
    }
    if let socket = KubeletRuntime(context).socket {
      add("containerRuntimeEndpoint", .string(socket))
    }
    // CRI-O recommends it, because it answers some requests only after it has pulled an image.
    if context.host.runtime.engine == .crio { add("runtimeRequestTimeout", "10m0s") }
    if node == nil, Catalog.standard.has(.seccompDefault, at: context.minor) {
      add("seccompDefault", true)
    }
    // From 1.35 on, the kubelet does not start with cgroup version 1 by default.
    if context.facts.cgroup != .v2 { add("failCgroupV1", false) }
    if let node {
      fields.append(("kubeReserved", node.reserved))
      if context.eks?.cloudProvider(at: context.minor) != .inTree {
        add("providerID", .string(node.providerID))
      }
    }
    if let directory = context.staticPods { fields.append(("staticPodPath", .string(directory))) }
    if !context.host.taints.isEmpty {
      add("registerWithTaints", .array(context.host.taints.map(document)))
    }
    return fields + DualStack.fields(context)
  }

  private static func document(_ taint: Taint) -> JSONValue {
    [
      "key": .string(taint.key), "value": .string(taint.value),
      "effect": .string(taint.effect.rawValue),
    ]
  }
}
