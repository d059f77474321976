// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values
import YAML

/// Decides how to convert each flag, field and environment variable of one running component.
struct ComponentAdoption {
  let component: RunningComponent
  let running: RunningHost
  let cluster: ClusterSpec
  /// The host's spec, including the swap setting that its kubelet allows.
  let host: HostSpec
  let hostPath: SpecPath

  init(
    _ component: RunningComponent,
    on running: RunningHost,
    at index: Int,
    in cluster: ClusterSpec
  ) {
    self.component = component
    self.running = running
    self.cluster = cluster
    hostPath = SpecDraft.hosts[index]
    var host: HostSpec = cluster.hosts[index]
    let byFlag: Bool? = component["fail-swap-on"].map { $0.lowercased() != "false" }
    if (byFlag ?? (component.effective ?? component.config)?["failSwapOn"]?.bool) == false {
      host.system.swap = .keep
    }
    self.host = host
  }

  var minor: Minor { cluster.kubernetes.version.minor }
  var server: KubernetesComponent? { KubernetesComponent(rawValue: component.name) }
  var names: SettingNames { server.map(SettingNames.flags) ?? .etcdFlags }

  /// The key of the component in the spec.
  private var path: SpecPath {
    switch server {
    case .apiServer: SpecDraft.controlPlane["apiServer"]
    case .controllerManager: SpecDraft.controlPlane["controllerManager"]
    case .scheduler: SpecDraft.controlPlane["scheduler"]
    case .kubelet: hostPath["kubelet"]
    case .proxy: SpecDraft.network["proxy"]
    case nil: SpecPath("etcd")
    }
  }

  /// Environment variables to ignore: those from systemd and images, and those that only hold flags
  /// in the units of kubeadm and kubespray.
  private static let idleVariables: String = """
    PATH HOME HOSTNAME LANG* LC_* USER LOGNAME SHELL TERM INVOCATION_ID JOURNAL_STREAM \
    NOTIFY_SOCKET SYSTEMD_* MEMORY_PRESSURE_* LISTEN_* SSL_CERT_FILE NODE_NAME KUBE* ETCDCTL_*
    """

  func convert(_ adoptionDraft: inout AdoptionDraft) {
    guard component.name != "containerd" else {
      return ContainerdAdoption(component: component, host: host, hostPath: hostPath, minor: minor)
        .convert(&adoptionDraft)
    }
    let words: [String] = component.flags.sorted { $0.key < $1.key }.flatMap { name, values in
      values.map { "\(name)=\($0)" }
    }
    let variables: [String] = component.variables.filter {
      !NamePatterns.matches($0, Self.idleVariables) && !RunningComponent.isOfService($0)
    }
    let root: Source = adoptionDraft.document(
      component.name,
      [
        "flags": words.isEmpty ? .null : .strings(words), "config": configuration ?? .null,
        "environment": variables.isEmpty ? .null : .ordered(variables.distinct.map { ($0, true) }),
      ],
      on: host.name
    )
    for (_, variable) in root["environment"]?.members ?? [] {
      adoptionDraft.draft.leaveOut(variable, "put the variable into a drop-in in system.files")
    }
    var carried: [String: JSONValue] = convertFields(root["config"], &adoptionDraft)
    let flags: [Flag] = FlagReader.flags(in: root["flags"], &adoptionDraft.draft).filter { flag in
      guard !settles(flag, &adoptionDraft) else { return false }
      guard server != .proxy else {
        carried.merge(convertProxy(flag, &adoptionDraft)) { $1 }
        return false
      }
      let values: [String] = component.flags[flag.name] ?? []
      // Root on a worker can report any flag, and some flags would become cluster-wide keys.
      guard
        server.map({ Catalog.standard.has(flag: flag.name, of: $0, at: minor) })
          ?? !NamePatterns.matches(
            flag.name,
            Self.ofCluster
          )
      else {
        adoptionDraft.draft.leaveOut(
          flag.source,
          "Kubewright does not recognize this component flag"
        )
        return false
      }
      carried["--\(flag.name)"] = .strings(
        values.map { component.files[$0] ?? $0.replacing(host.nodeIP.description, with: "ADDRESS") }
      )
      return !carries(flag, &adoptionDraft)
    }
    FlagConverter.set(
      flags: flags,
      of: path,
      host: server == .kubelet ? hostPath : nil,
      in: &adoptionDraft.draft
    )
    addDefaults(&adoptionDraft)
    switch server {
    case .kubelet: completeKubelet(&adoptionDraft)
    case .proxy: completeProxy(&adoptionDraft)
    case .apiServer: completeAudit(&adoptionDraft)
    case .controllerManager where component["cluster-signing-key-file"] != nil:
      adoptionDraft.draft.set(SpecPath("pki", "requestSigner"), "controller-manager")
      adoptionDraft.offers["pki.requestSigner"] = "with `operator`, no host gets the key of the CA"
    default: break
    }
    if server != .kubelet { adoptionDraft.share(carried, of: component.name, on: host.name) }
  }

  /// Returns whether a flag is unnecessary in the spec, or cannot be expressed there.
  private func settles(_ flag: Flag, _ adoptionDraft: inout AdoptionDraft) -> Bool {
    let name: String = flag.name
    let value: String = flag.value
    let isRepeated: Bool = component.flags[name]?.count ?? 0 > 1
    let adoption: ComponentSetting.Adoption? =
      switch (server, name) {
      // kube-proxy ignores its flags if it has a configuration file.
      case (.proxy, _) where component["config"] != nil && name != "v": .replace
      case (.kubelet, _) where isField(name): .replace
      case (.kubelet, "pod-infra-container-image") where host.runtime.engine != .docker: .replace
      case (.apiServer, "service-account-key-file") where isRepeated: .replaceIf([])
      case (nil, "data-dir"): component.mounts.isEmpty ? .replace : dataDirectory
      case (_, "cloud-provider") where value != "external": .replaceIf([""])
      default: names.setting(name)?.adoption
      }
    guard adoption != .convert else { return false }
    if let adoption {
      apply(adoption, to: "--\(name)", value, shown: "--\(name)=\(value)", &adoptionDraft)
    } else if !OwnedSettingValues(cluster, on: host).has(.string(value), for: name, among: names) {
      return false
    } else {
      adoptionDraft.replace("--\(name)", of: component.name)
    }
    adoptionDraft.settle(flag.source)
    return true
  }

  private var dataDirectory: ComponentSetting.Adoption {
    component["data-dir"].flatMap(component.onHost) == "/var/lib/etcd" ? .replace : .replaceIf([])
  }

  func apply(
    _ adoption: ComponentSetting.Adoption,
    to setting: String,
    _ value: String,
    shown: String,
    _ adoptionDraft: inout AdoptionDraft
  ) {
    switch adoption {
    case .replaceIf(let values) where !values.contains(value): refuse(shown, &adoptionDraft)
    case .warn(let effect, let usual) where !usual.contains(value):
      adoptionDraft.change("\(component.name) \(effect) (\(setting))")
    default: adoptionDraft.replace(setting, of: component.name)
    }
  }

  func refuse(_ shown: String, _ adoptionDraft: inout AdoptionDraft) {
    let name: String = String(shown.trimmingPrefix("--").prefix { $0 != "=" && $0 != ":" })
    let advice: String? = names.setting(name)?.advice
    adoptionDraft.refuse(
      shown + (advice.map { " (\($0))" } ?? ""),
      of: component.name,
      on: host.name
    )
  }

  private static let ofCluster: String =
    "oidc-* audit-* service-* node-* cloud-* authentication-* enable-admission* disable-admission*"

  /// The flags that `FlagConverter` turns into keys of the spec.
  private static let keyed: String =
    "audit-log-max* oidc-* cloud-provider max-pods eviction-hard bind-address"

  /// Handles a flag that `FlagConverter` cannot convert unchanged, and returns whether it did.
  private func carries(_ flag: Flag, _ adoptionDraft: inout AdoptionDraft) -> Bool {
    let name: String = flag.name
    let value: String = flag.value
    let source: Source = flag.source
    let own: SpecPath = path["flags"][name]
    switch (server, name) {
    case (nil, "feature-gates"): adoptionDraft.draft.set(own, .string(value), from: source)
    case (_, "feature-gates"):
      // The spellings of Go's strconv.ParseBool.
      for (gate, state) in flag.pairs {
        adoptionDraft.add(
          gate: gate,
          ["1", "t", "true"].contains(state.lowercased()),
          of: component.name
        )
      }
      adoptionDraft.replace("--\(name)", of: component.name)
    case (nil, "listen-metrics-urls"):
      if flag.list.contains(where: { !$0.contains("//127.0.0.1") }) {
        MetricsConverter.openMetrics(source, in: &adoptionDraft.draft)
      }
      adoptionDraft.change(
        "etcd serves metrics without certificates only with addons.componentMetrics, on port 2381 "
          + "of its nodeIP (--\(name))"
      )
    case (.kubelet, "fail-swap-on"): break
    case (.apiServer, "audit-log-path") where value != "-":
      guard let file = component.onHost(value) else { return settled(source, &adoptionDraft) }
      adoptionDraft.draft.set(own, .string(file), from: source)
      adoptionDraft.replace("--\(name)", of: component.name)
    case _ where component.files[value] != nil:
      FileAdoption(component: component, host: host, hostPath: hostPath).copyFile(
        of: flag,
        to: own,
        &adoptionDraft
      )
    case (_, "bind-address") where !MetricsConverter.opensMetrics(flag, of: path):
      adoptionDraft.change("\(component.name) serves its metrics only on 127.0.0.1 (--\(name))")
    case _ where NamePatterns.matches(name, Self.keyed) && !value.hasPrefix("/"): return false
    default:
      // A pod's file paths differ from its host's, and a new control plane host has none of these
      // files.
      let namesFile: Bool = server != .kubelet && value.hasPrefix("/") && !name.hasSuffix("-dir")
      guard
        namesFile || names.setting(name)?.advice != nil
          || Secrets.isSecret(.string(value), at: own)
      else { return isOurs(flag, &adoptionDraft) }
      let isSecret: Bool = Secrets.isSecret(.string(value), at: own)
      refuse(isSecret ? "--\(name)" : "--\(name)=\(value)", &adoptionDraft)
    }
    return settled(source, &adoptionDraft)
  }

  private func settled(_ source: Source, _ adoptionDraft: inout AdoptionDraft) -> Bool {
    adoptionDraft.settle(source)
    return true
  }

  private func isOurs(_ flag: Flag, _ adoptionDraft: inout AdoptionDraft) -> Bool {
    guard case .keep(_, let ours) = names.setting(flag.name)?.whenMissing else { return false }
    return adoptionDraft.draft.same(flag.source, as: ours)
  }

  private func addDefaults(_ adoptionDraft: inout AdoptionDraft) {
    for row in names.settings {
      guard let whenMissing = row.whenMissing else { continue }
      let name: String = row.name
      let isKnown: Bool = server.map { Catalog.standard.has(flag: name, of: $0, at: minor) } ?? true
      let isOpen: Bool = name == "anonymous-auth" && component[name]?.lowercased() == "true"
      guard isKnown, component[name] == nil || isOpen else { continue }
      switch whenMissing {
      case .keep(let usual, let ours):
        adoptionDraft.draft.set(path["flags"][name], usual)
        adoptionDraft.offers["flags.\(name)"] = "Kubewright's default: \(ours.flow)"
        adoptionDraft.keep("--\(name)", of: component.name)
      case .replace: adoptionDraft.replace("--\(name)", of: component.name)
      case .warn where name == "anonymous-auth" && Catalog.standard.has(.anonymousPaths, at: minor):
        adoptionDraft.change(
          "\(component.name) allows anonymous access only to its health endpoints (--\(name))"
        )
      case .warn(let effect): adoptionDraft.change("\(component.name) \(effect) (--\(name))")
      }
    }
  }

  /// The API server deletes no old audit log by default.
  private func completeAudit(_ adoptionDraft: inout AdoptionDraft) {
    guard component["audit-policy-file"] != nil else { return }
    for (flag, key, ours) in [("maxage", "maxAge", 30), ("maxbackup", "maxBackup", 10)]
    where component["audit-log-\(flag)"] == nil {
      adoptionDraft.draft.set(SpecPath("audit", key), 0)
      adoptionDraft.offers["audit.\(key)"] = "Kubewright's default: \(ours)"
    }
    guard component["audit-log-path"].flatMap({ $0 == "-" ? $0 : component.onHost($0) }) == nil
    else {
      return
    }
    adoptionDraft.change(
      "kube-apiserver writes /var/log/kubernetes/audit/audit.log (--audit-log-path)"
    )
  }
}
