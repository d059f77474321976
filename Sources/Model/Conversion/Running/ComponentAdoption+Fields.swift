// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values
import YAML

/// The configuration files of the kubelet, kube-proxy and the scheduler.
extension ComponentAdoption {
  private var kind: ConfigKind? { server?.configKind }

  private var configPath: SpecPath {
    switch kind {
    case .kubelet: hostPath["kubelet"]["config"]
    case .kubeProxy: SpecDraft.network["proxy"]["config"]
    default: SpecDraft.controlPlane["scheduler"]["config"]
    }
  }

  /// The kubelet fields that Kubewright sets, with Kubewright's values.
  private var ownKubeletFields: JSONValue {
    var own: JSONValue = [
      "podPidsLimit": 4096, "protectKernelDefaults": true, "eventRecordQPS": 50,
      "maxPods": .integer(min(110, cluster.network.podsPerNode)),
      "clusterDNS": [.string(cluster.network.dnsServiceAddress.description)],
      "resolvConf": .string(running.resolvers),
      "volumePluginDir": "/var/lib/kubelet/volume-plugins",
      "evictionHard": Self.thresholds,
    ]
    if Catalog.standard.has(.seccompDefault, at: minor) {
      own = own.merging(["seccompDefault": true])
    }
    if minor >= Catalog.firstWithGracefulShutdown {
      own = own.merging(["shutdownGracePeriod": "30s"])
    }
    return host.runtime.engine == .crio ? own.merging(["runtimeRequestTimeout": "10m0s"]) : own
  }

  private static let thresholds: JSONValue = [
    "memory.available": "100Mi", "nodefs.available": "5%", "nodefs.inodesFree": "3%",
    "imagefs.available": "5%",
  ]

  /// The component's effective configuration; a kubelet's includes each field that Kubewright would
  /// set.
  var configuration: JSONValue? {
    guard kind == .kubelet else { return kind == nil ? nil : component.config }
    var fields: [String: JSONValue] = (component.effective ?? component.config ?? [:]).object
    let flags: Set<String> = Set(component.flags.keys.map(Self.field))
    if component.effective == nil {
      fields = fields.filter { !flags.contains($0.key.lowercased()) }
    }
    for key in ownKubeletFields.object.keys where fields[key] == nil && key != "eventRecordQPS" {
      guard component.effective != nil || !flags.contains(key.lowercased()) else { continue }
      fields[key] = Catalog.standard.kubeletDefaults[key]
    }
    return .object(fields)
  }

  /// Returns the lower-case name of the field that a kubelet flag sets.
  private static func field(_ flag: String) -> String {
    let others: [String: String] = [
      "pod-max-pids": "podPidsLimit", "reserved-cpus": "reservedSystemCPUs",
      "event-qps": "eventRecordQPS", "registry-qps": "registryPullQPS",
    ]
    return (others[flag] ?? flag.replacing("-", with: "")).lowercased()
  }

  /// Whether the configuration that the kubelet reports has the value of this flag.
  func isField(_ flag: String) -> Bool {
    guard let fields = component.effective?.object.keys else { return false }
    return flag == "config-dir" || fields.contains { $0.lowercased() == Self.field(flag) }
  }

  /// Returns the fields that the spec gets, by name.
  func convertFields(_ config: Source?, _ adoptionDraft: inout AdoptionDraft) -> [String: JSONValue]
  {
    guard let kind, let config else { return [:] }
    var carried: [String: JSONValue] = [:]
    let usual: JSONValue =
      switch kind {
      case .kubelet: KubeadmDefaults.kubelet
      case .kubeProxy: KubeadmDefaults.proxy
      default: Self.idleSchedulerFields
      }
    /// Returns the parts that need no further handling.
    func walk(_ source: Source, _ levels: [String]) -> JSONValue {
      .ordered(
        source.members.compactMap { key, field -> JSONValue.Entry? in
          let levels: [String] = levels + [key]
          let value: JSONValue = field.node.value
          let isWhole: Bool = field.members.isEmpty || key == "featureGates"
          guard isWhole else { return (key, walk(field, levels)) }
          let hasAdoption: Bool =
            SettingNames.fields(kind).setting(levels.joined(separator: "."))?.adoption != nil
          if value.isNull || !hasAdoption && Self.value(in: usual, at: levels) == value
            || settles(field: levels, value, kind, &adoptionDraft)
          {
            return (key, value)
          }
          carried[levels.joined(separator: ".")] = value
          return nil
        }
      )
    }
    let settled: JSONValue = walk(config, [])
    FieldConverter.set(fields: config, at: configPath, usual: settled, in: &adoptionDraft.draft)
    adoptionDraft.draft.same(config, as: [:])
    return carried
  }

  private static let idleSchedulerFields: JSONValue = [
    "profiles": [["schedulerName": "default-scheduler"]], "schedulerName": "default-scheduler",
  ]

  private static func value(in tree: JSONValue?, at levels: [String]) -> JSONValue? {
    levels.reduce(tree) { $0?[$1] }
  }

  private func settles(
    field levels: [String],
    _ value: JSONValue,
    _ kind: ConfigKind,
    _ adoptionDraft: inout AdoptionDraft
  ) -> Bool {
    let name: String = levels.joined(separator: ".")
    let names: SettingNames = .fields(kind)
    let own: OwnedSettingValues = OwnedSettingValues(cluster, on: host)
    let isPlain: Bool = value.array.isEmpty && value.object.isEmpty
    let isSecret: Bool =
      Secrets.isSecret(value, at: levels.reduce(configPath) { $0[$1] })
      || value.array.contains { $0["tlsConfig"] != nil }
    let shown: String = isPlain && !isSecret ? "\(name): \(value.string ?? value.flow)" : name
    if name == "featureGates" {
      for (gate, state) in value.entries {
        adoptionDraft.add(gate: gate, state == true, of: component.name)
      }
    } else if let adoption = names.setting(name)?.adoption {
      apply(adoption, to: name, value.string ?? value.flow, shown: shown, &adoptionDraft)
    } else if name == "metricsBindAddress" || name == "apiVersion" || name == "kind" {
      // `FieldConverter` handles these fields.
      return own.has(value, for: name, among: names)
    } else if own.has(value, for: name, among: names) || name == "failSwapOn"
      || isIdle(levels, value)
    {
      return true
    } else if isSecret || own.owns(name, among: names) && value != "" || needsOtherFile(name, kind)
    {
      refuse(shown, &adoptionDraft)
    } else {
      return kind == .kubelet && settles(kubeletField: levels, value, &adoptionDraft)
    }
    return true
  }

  /// The scheduler's plugins differ between configuration file versions.
  private func needsOtherFile(_ name: String, _ kind: ConfigKind) -> Bool {
    let version: String = Catalog.standard.fact(.schedulerConfigAPIVersion, at: minor)
    return kind == .scheduler && component.config?["apiVersion"]?.string != version
      && NamePatterns.matches(name, "profiles extenders schedulerName algorithmSource.policy*")
  }

  private func settles(
    kubeletField levels: [String],
    _ value: JSONValue,
    _ adoptionDraft: inout AdoptionDraft
  )
    -> Bool
  {
    guard let ours = Self.value(in: ownKubeletFields, at: levels) else {
      // A default may differ between releases, so keep values that the file or a flag sets
      // explicitly.
      let isWritten: Bool =
        Self.value(in: component.config, at: levels) == value
        || component.flags.keys.contains { Self.field($0) == levels[0].lowercased() }
        // In a file, the status update frequency becomes the default for the status report
        // frequency.
        || levels == ["nodeStatusReportFrequency"]
          && component["node-status-update-frequency"] != nil
      let isUsual: Bool = Self.value(in: Catalog.standard.kubeletDefaults, at: levels) == value
      return isUsual && !isWritten && levels[0] != "evictionHard"
    }
    guard value != ours else { return true }
    let offer: String = "Kubewright's default: \(ours.flow)"
    guard levels == ["volumePluginDir"] else {
      adoptionDraft.offers[(["config"] + levels).joined(separator: ".")] = offer
      return false
    }
    // Kubewright sets the flag, which would override the field.
    adoptionDraft.draft.set(hostPath["kubelet"]["flags"]["volume-plugin-dir"], value)
    adoptionDraft.offers["flags.volume-plugin-dir"] = offer
    adoptionDraft.keep("--volume-plugin-dir", of: component.name)
    return true
  }

  func completeKubelet(_ adoptionDraft: inout AdoptionDraft) {
    if host.system.swap == .keep { adoptionDraft.draft.set(hostPath["system"]["swap"], "keep") }
    adoptionDraft.replace("tlsMinVersion", of: component.name)
    for field in ["tlsCertFile", "tlsPrivateKeyFile", "registerWithTaints", "staticPodPath"] {
      adoptionDraft.replace(field, of: component.name)
    }
    for row in SettingNames.fields(.kubelet).settings {
      guard case .warn(let effect) = row.whenMissing, configuration?[row.name] == nil else {
        continue
      }
      adoptionDraft.change("kubelet \(effect) (\(row.name))")
    }
    for signal in Self.thresholds.object.keys.sorted() {
      let path: SpecPath = configPath["evictionHard"][signal]
      guard configuration?["evictionHard"]?[signal] == nil, !adoptionDraft.draft.has(path) else {
        continue
      }
      adoptionDraft.draft.set(path, "0%")
      adoptionDraft.offers["evictionHard.\(signal)"] = "0% is off"
      adoptionDraft.keep("evictionHard", of: component.name)
    }
    guard component.effective == nil else { return }
    adoptionDraft.change(
      "a kubelet that does not report its configuration gets only what its flags and its file have"
    )
  }

  /// Converts a flag to its field and returns the settings for the spec, because other hosts may
  /// use a configuration file.
  func convertProxy(_ flag: Flag, _ adoptionDraft: inout AdoptionDraft) -> [String: JSONValue] {
    adoptionDraft.settle(flag.source)
    guard let row = names.setting(flag.name), row.adoption == .convert, let field = row.field else {
      refuse("--\(flag.name)=\(flag.value)", &adoptionDraft)
      return [:]
    }
    let levels: [String] = field.split(separator: ".").map(String.init)
    let value: JSONValue = SpecDraft.scalar(flag.value)
    adoptionDraft.replace("--\(flag.name)", of: component.name)
    guard !isIdle(levels, value) else { return [:] }
    adoptionDraft.draft.set(levels.reduce(configPath) { $0[$1] }, value, from: flag.source)
    return [field: value]
  }

  /// Whether kube-proxy does not resize the conntrack table, as with Kubewright's default.
  private var leavesTableAlone: Bool {
    component.config?["conntrack"]?["maxPerCore"] == 0 || component["conntrack-max-per-core"] == "0"
  }

  private func isIdle(_ levels: [String], _ value: JSONValue) -> Bool {
    leavesTableAlone && levels.first == "conntrack"
      && (levels.last == "min" || value == 0 || value == "0s")
  }

  /// A cloud's load balancer probes the health port of kube-proxy.
  func completeProxy(_ adoptionDraft: inout AdoptionDraft) {
    if !adoptionDraft.draft.has(configPath["healthzBindAddress"]) {
      adoptionDraft.draft.set(configPath["healthzBindAddress"], "0.0.0.0:10256")
    }
    adoptionDraft.offers["config.healthzBindAddress"] = "Kubewright's default: 127.0.0.1:10256"
    adoptionDraft.replace("metricsBindAddress", of: component.name)
    guard !leavesTableAlone else { return }
    adoptionDraft.draft.set(SpecDraft.network["proxy"]["conntrack"], "proxy")
    adoptionDraft.offers["proxy.conntrack"] = "Kubewright's default: kernel"
  }
}
