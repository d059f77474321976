// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values
import YAML

/// Decides how to convert each flag, field and environment variable of one running component.
struct ProgramTakeover {
  let program: RunningProgram
  let running: RunningHost
  let cluster: ClusterSpec
  /// The host's spec, including the swap setting that its kubelet allows.
  let host: HostSpec
  let hostPath: SpecPath

  init(_ program: RunningProgram, on running: RunningHost, at index: Int, in cluster: ClusterSpec) {
    (self.program, self.running, self.cluster) = (program, running, cluster)
    hostPath = Draft.hosts[index]
    var host: HostSpec = cluster.hosts[index]
    let byFlag: Bool? = program["fail-swap-on"].map { $0.lowercased() != "false" }
    if (byFlag ?? (program.effective ?? program.config)?["failSwapOn"]?.bool) == false {
      host.system.swap = .keep
    }
    self.host = host
  }

  var minor: Minor { cluster.kubernetes.version.minor }
  var server: ServerProgram? { ServerProgram(rawValue: program.name) }
  var names: SettingNames { server.map(SettingNames.flags) ?? .etcdFlags }

  /// The key of the component in the spec.
  private var path: SpecPath {
    switch server {
    case .apiServer: Draft.controlPlane["apiServer"]
    case .controllerManager: Draft.controlPlane["controllerManager"]
    case .scheduler: Draft.controlPlane["scheduler"]
    case .kubelet: hostPath["kubelet"]
    case .proxy: Draft.network["proxy"]
    case nil: SpecPath("etcd")
    }
  }

  /// Environment variables to ignore: those from systemd and images, and those that only hold flags
  /// in the units of kubeadm and kubespray.
  private static let idleVariables: String = """
    PATH HOME HOSTNAME LANG* LC_* USER LOGNAME SHELL TERM INVOCATION_ID JOURNAL_STREAM \
    NOTIFY_SOCKET SYSTEMD_* MEMORY_PRESSURE_* LISTEN_* SSL_CERT_FILE NODE_NAME KUBE* ETCDCTL_*
    """

  func convert(_ account: inout TakeoverDraft) {
    guard program.name != "containerd" else {
      return ContainerdTakeover(program: program, host: host, hostPath: hostPath, minor: minor)
        .convert(&account)
    }
    let words: [String] = program.flags.sorted { $0.key < $1.key }.flatMap { name, values in
      values.map { "\(name)=\($0)" }
    }
    let variables: [String] = program.variables.filter {
      !NamePatterns.matches($0, Self.idleVariables) && !RunningProgram.isOfService($0)
    }
    let root: Source = account.document(
      program.name,
      [
        "flags": words.isEmpty ? .null : .strings(words), "config": configuration ?? .null,
        "environment": variables.isEmpty ? .null : .ordered(variables.distinct.map { ($0, true) }),
      ],
      on: host.name
    )
    for (_, variable) in root["environment"]?.members ?? [] {
      account.draft.leaveOut(variable, "put the variable into a drop-in in system.files")
    }
    var carried: [String: JSONValue] = convertFields(root["config"], &account)
    let flags: [Flag] = FlagReader.flags(in: root["flags"], &account.draft).filter { flag in
      guard !settles(flag, &account) else { return false }
      guard server != .proxy else {
        carried.merge(convertProxy(flag, &account)) { $1 }
        return false
      }
      let values: [String] = program.flags[flag.name] ?? []
      // Root on a worker can report any flag, and some would become keys of the whole cluster.
      guard
        server.map({ Catalog.standard.has(flag: flag.name, of: $0, at: minor) })
          ?? !NamePatterns.matches(
            flag.name,
            Self.ofCluster
          )
      else {
        account.draft.leaveOut(flag.source, "Kubewright does not know this flag of the component")
        return false
      }
      carried["--\(flag.name)"] = .strings(
        values.map { program.files[$0] ?? $0.replacing(host.nodeIP.description, with: "ADDRESS") }
      )
      return !carries(flag, &account)
    }
    FlagConverter.set(
      flags: flags,
      of: path,
      host: server == .kubelet ? hostPath : nil,
      in: &account.draft
    )
    addDefaults(&account)
    switch server {
    case .kubelet: completeKubelet(&account)
    case .proxy: completeProxy(&account)
    case .apiServer: completeAudit(&account)
    case .controllerManager where program["cluster-signing-key-file"] != nil:
      account.draft.set(SpecPath("pki", "requestSigner"), "controller-manager")
      account.offers["pki.requestSigner"] = "with `operator`, no host gets the key of the CA"
    default: break
    }
    if server != .kubelet { account.share(carried, of: program.name, on: host.name) }
  }

  /// Returns whether a flag is unnecessary in the spec, or cannot be expressed there.
  private func settles(_ flag: Flag, _ account: inout TakeoverDraft) -> Bool {
    let (name, value): (String, String) = (flag.name, flag.value)
    let isRepeated: Bool = program.flags[name]?.count ?? 0 > 1
    let adoption: ComponentSetting.Adoption? =
      switch (server, name) {
      // kube-proxy ignores its flags if it has a configuration file.
      case (.proxy, _) where program["config"] != nil && name != "v": .replace
      case (.kubelet, _) where isField(name): .replace
      case (.kubelet, "pod-infra-container-image") where host.runtime.engine != .docker: .replace
      case (.apiServer, "service-account-key-file") where isRepeated: .replaceIf([])
      case (nil, "data-dir"): program.mounts.isEmpty ? .replace : dataFolder
      case (_, "cloud-provider") where value != "external": .replaceIf([""])
      default: names.setting(name)?.adoption
      }
    guard adoption != .convert else { return false }
    if let adoption {
      apply(adoption, to: "--\(name)", value, shown: "--\(name)=\(value)", &account)
    } else if !OwnValues(cluster, on: host).has(.string(value), for: name, among: names) {
      return false
    } else {
      account.replace("--\(name)", of: program.name)
    }
    account.settle(flag.source)
    return true
  }

  private var dataFolder: ComponentSetting.Adoption {
    program["data-dir"].flatMap(program.onHost) == "/var/lib/etcd" ? .replace : .replaceIf([])
  }

  func apply(
    _ adoption: ComponentSetting.Adoption,
    to setting: String,
    _ value: String,
    shown: String,
    _ account: inout TakeoverDraft
  ) {
    switch adoption {
    case .replaceIf(let values) where !values.contains(value): refuse(shown, &account)
    case .warn(let effect, let usual) where !usual.contains(value):
      account.change("\(program.name) \(effect) (\(setting))")
    default: account.replace(setting, of: program.name)
    }
  }

  func refuse(_ shown: String, _ account: inout TakeoverDraft) {
    let name: String = String(shown.trimmingPrefix("--").prefix { $0 != "=" && $0 != ":" })
    let advice: String? = names.setting(name)?.advice
    account.refuse(shown + (advice.map { " (\($0))" } ?? ""), of: program.name, on: host.name)
  }

  private static let ofCluster: String =
    "oidc-* audit-* service-* node-* cloud-* authentication-* enable-admission* disable-admission*"

  /// The flags that `FlagConverter` turns into keys of the spec.
  private static let keyed: String =
    "audit-log-max* oidc-* cloud-provider max-pods eviction-hard bind-address"

  /// Returns whether it has dealt with a flag that `FlagConverter` cannot take as it is.
  private func carries(_ flag: Flag, _ account: inout TakeoverDraft) -> Bool {
    let (name, value, source): (String, String, Source) = (flag.name, flag.value, flag.source)
    let own: SpecPath = path["flags"][name]
    switch (server, name) {
    case (nil, "feature-gates"): account.draft.set(own, .string(value), from: source)
    case (_, "feature-gates"):
      // The spellings of Go's strconv.ParseBool.
      for (gate, state) in flag.pairs {
        account.add(gate: gate, ["1", "t", "true"].contains(state.lowercased()), of: program.name)
      }
      account.replace("--\(name)", of: program.name)
    case (nil, "listen-metrics-urls"):
      if flag.list.contains(where: { !$0.contains("//127.0.0.1") }) {
        MetricsConverter.openMetrics(source, in: &account.draft)
      }
      account.change(
        "etcd serves metrics without certificates only with addons.componentMetrics, on port 2381 "
          + "of its nodeIP (--\(name))"
      )
    case (.kubelet, "fail-swap-on"): break
    case (.apiServer, "audit-log-path") where value != "-":
      guard let file = program.onHost(value) else { return settled(source, &account) }
      account.draft.set(own, .string(file), from: source)
      account.replace("--\(name)", of: program.name)
    case _ where program.files[value] != nil:
      FileTakeover(program: program, host: host, hostPath: hostPath).copyFile(
        of: flag,
        to: own,
        &account
      )
    case (_, "bind-address") where !MetricsConverter.opensMetrics(flag, of: path):
      account.change("\(program.name) serves its metrics only on 127.0.0.1 (--\(name))")
    case _ where NamePatterns.matches(name, Self.keyed) && !value.hasPrefix("/"): return false
    default:
      // A pod's file paths differ from its host's, and a new control plane host has none of these
      // files.
      let namesFile: Bool = server != .kubelet && value.hasPrefix("/") && !name.hasSuffix("-dir")
      guard
        namesFile || names.setting(name)?.advice != nil
          || Secrets.isSecret(.string(value), at: own)
      else { return isOurs(flag, &account) }
      let isSecret: Bool = Secrets.isSecret(.string(value), at: own)
      refuse(isSecret ? "--\(name)" : "--\(name)=\(value)", &account)
    }
    return settled(source, &account)
  }

  private func settled(_ source: Source, _ account: inout TakeoverDraft) -> Bool {
    account.settle(source)
    return true
  }

  private func isOurs(_ flag: Flag, _ account: inout TakeoverDraft) -> Bool {
    guard case .keep(_, let ours) = names.setting(flag.name)?.whenMissing else { return false }
    return account.draft.same(flag.source, as: ours)
  }

  private func addDefaults(_ account: inout TakeoverDraft) {
    for row in names.settings {
      guard let whenMissing = row.whenMissing else { continue }
      let name: String = row.name
      let isKnown: Bool = server.map { Catalog.standard.has(flag: name, of: $0, at: minor) } ?? true
      let isOpen: Bool = name == "anonymous-auth" && program[name]?.lowercased() == "true"
      guard isKnown, program[name] == nil || isOpen else { continue }
      switch whenMissing {
      case .keep(let usual, let ours):
        account.draft.set(path["flags"][name], usual)
        account.offers["flags.\(name)"] = "Kubewright's default: \(ours.flow)"
        account.keep("--\(name)", of: program.name)
      case .replace: account.replace("--\(name)", of: program.name)
      case .warn where name == "anonymous-auth" && Catalog.standard.has(.anonymousPaths, at: minor):
        account.change(
          "\(program.name) answers anonymous clients only about its health (--\(name))"
        )
      case .warn(let effect): account.change("\(program.name) \(effect) (--\(name))")
      }
    }
  }

  /// The API server deletes no old audit log by default.
  private func completeAudit(_ account: inout TakeoverDraft) {
    guard program["audit-policy-file"] != nil else { return }
    for (flag, key, ours) in [("maxage", "maxAge", 30), ("maxbackup", "maxBackup", 10)]
    where program["audit-log-\(flag)"] == nil {
      account.draft.set(SpecPath("audit", key), 0)
      account.offers["audit.\(key)"] = "Kubewright's default: \(ours)"
    }
    guard program["audit-log-path"].flatMap({ $0 == "-" ? $0 : program.onHost($0) }) == nil else {
      return
    }
    account.change("kube-apiserver writes /var/log/kubernetes/audit/audit.log (--audit-log-path)")
  }
}
