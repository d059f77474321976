// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Converts the flags of Kubernetes components and etcd, which all installers pass on unchanged.
enum FlagConverter {
  /// Sets flags, using the dedicated spec key where a flag has one.
  ///
  /// `host` is the host, group or defaults for a kubelet.
  static func set(
    flags: [Flag],
    of component: SpecPath,
    host: SpecPath? = nil,
    in draft: inout SpecDraft
  ) {
    setOIDC(flags, in: &draft)
    NetworkConverter.setNodePrefix(flags, in: &draft)
    for flag in flags
    where !flag.name.hasPrefix("oidc-") && !flag.name.hasPrefix(NetworkConverter.maskFlag) {
      if MetricsConverter.opensMetrics(flag, of: component) {
        MetricsConverter.openMetrics(flag.source, in: &draft)
        continue
      }
      if let host, setNodeKey(flag, host, in: &draft) { continue }
      if setClusterKey(flag, in: &draft) {
        if host != nil { draft.remark(flag.source, SpecDraft.oneValue) }
        continue
      }
      let values = flags.filter { $0.name == flag.name }.map(\.value)
      let value = values.count > 1 ? .strings(values) : SpecDraft.scalar(flag.value)
      draft.set(component["flags"][flag.name], value, from: flag.source)
      if let file = NamedHostFile(flag, of: component) {
        draft.warn(flag.source, "names a file on the old hosts")
        draft.namedHostFiles.append(file)
      }
    }
  }

  private static let keysOfFlags = [
    "node-cidr-mask-size": SpecDraft.network["nodePrefix"],
    "service-account-issuer": SpecDraft.controlPlane["tokenIssuer"],
    "cloud-provider": SpecPath("kubernetes", "cloudProvider"),
    "audit-log-maxage": SpecPath("audit", "maxAge"),
    "audit-log-maxbackup": SpecPath("audit", "maxBackup"),
    "audit-log-maxsize": SpecPath("audit", "maxSize"),
  ]

  private static func setClusterKey(_ flag: Flag, in draft: inout SpecDraft) -> Bool {
    switch flag.name {
    case "feature-gates":
      for (gate, value) in flag.pairs {
        set(gate: gate, SpecDraft.scalar(value), from: flag.source, in: &draft)
      }
    case "enable-admission-plugins", "disable-admission-plugins":
      let key = flag.name.hasPrefix("enable") ? "admissionPlugins" : "disabledAdmissionPlugins"
      for name in flag.list {
        draft.add(SpecDraft.controlPlane[key], .string(name), from: flag.source)
      }
    case "service-node-port-range":
      NetworkConverter.set(nodePorts: flag.value, from: flag.source, in: &draft)
    case "audit-log-path" where !ToolPaths.warnings(in: flag.value).isEmpty:
      draft.warn(flag.source, "the audit log moves to /var/log/kubernetes/audit")
    case "audit-policy-file": setFile(SpecPath("audit", "policyFile"), flag, in: &draft)
    default:
      guard let path = keysOfFlags[flag.name] else { return false }
      draft.set(path, SpecDraft.scalar(flag.value), from: flag.source)
    }
    return true
  }

  private static func setNodeKey(_ flag: Flag, _ host: SpecPath, in draft: inout SpecDraft) -> Bool
  {
    switch flag.name {
    case "node-ip": draft.set(host["nodeIP"], .string(flag.value), from: flag.source, .kept)
    case "hostname-override": draft.set(host["name"], .string(flag.value), from: flag.source, .kept)
    case "fail-swap-on" where flag.value == "false":
      draft.set(host["system"]["swap"], "keep", from: flag.source)
    case "max-pods":
      draft.set(
        host["kubelet"]["config"]["maxPods"],
        SpecDraft.scalar(flag.value),
        from: flag.source
      )
    case "eviction-hard" where flag.list.allSatisfy({ $0.contains("<") }):
      for (signal, least) in flag.list.map({ Flag.pair($0.replacing("<", with: "=")) }) {
        draft.set(
          host["kubelet"]["config"]["evictionHard"][signal],
          .string(least),
          from: flag.source
        )
      }
    case "node-labels":
      for (key, value) in flag.pairs {
        draft.set(host["labels"][key], .string(value), from: flag.source)
      }
    case "register-with-taints":
      for taint in flag.list { draft.add(host["taints"], .string(taint), from: flag.source) }
    default: return false
    }
    return true
  }

  static func set(gate: String, _ value: JSONValue, from source: Source, in draft: inout SpecDraft)
  {
    draft.set(SpecPath("kubernetes", "featureGates", gate), value, from: source)
  }

  /// Sets a key for a file beside the spec, from a flag that names a file on the hosts.
  private static func setFile(_ path: SpecPath, _ flag: Flag, in draft: inout SpecDraft) {
    let name = String(flag.value.split(separator: "/").last ?? "")
    draft.set(path, .string(name), from: flag.source)
    draft.remark(
      flag.source,
      "copy \(flag.value) from a control-plane host to \(name), beside the spec"
    )
  }

  /// Converts the OIDC flags, whose defaults differ from the spec's, so that user names in RBAC
  /// stay the same.
  ///
  /// Source: the help of kube-apiserver for --oidc-username-prefix.
  private static func setOIDC(_ flags: [Flag], in draft: inout SpecDraft) {
    func flag(_ name: String) -> Flag? { flags.last { $0.name == "oidc-\(name)" } }
    guard let issuer = flag("issuer-url") else { return }
    let oidc = SpecDraft.controlPlane["oidc"]
    let usual = flag("username-claim")?.value == "email" ? "" : issuer.value + "#"
    let keys: [(String, String, String?)] = [
      ("issuer-url", "issuerURL", nil), ("client-id", "clientID", nil),
      ("username-claim", "usernameClaim", nil), ("username-prefix", "usernamePrefix", usual),
      ("groups-claim", "groupsClaim", nil),
      ("groups-prefix", "groupsPrefix", flag("groups-claim") == nil ? nil : ""),
    ]
    for (name, key, usual) in keys {
      guard let value = flag(name)?.value ?? usual else { continue }
      draft.set(oidc[key], .string(value == "-" ? "" : value), from: flag(name)?.source, .kept)
    }
    if let file = flag("ca-file") { setFile(oidc["caFile"], file, in: &draft) }
    for flag in flags where flag.name == "oidc-required-claim" {
      for (claim, value) in flag.pairs {
        draft.set(oidc["requiredClaims"][claim], .string(value), from: flag.source, .kept)
      }
    }
  }
}
