// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// The settings of Kubernetes' own programs, which all installers pass on alike.
extension Draft {
  static let controlPlane = SpecPath("controlPlane")
  static let network = SpecPath("network")
  static let controlPlaneTaint: JSONValue = "node-role.kubernetes.io/control-plane:NoSchedule"
  static let oneValue = "the spec has one value for all nodes"
  static let mirrorAdvice = "name mirrors in spec.registries and spec.artifacts.sources"

  /// Sets flags; those that have a key of the spec become that key.
  ///
  /// `host` is the host, group or defaults for a kubelet.
  mutating func set(flags: [Flag], of program: SpecPath, host: SpecPath? = nil) {
    setOIDC(flags)
    setNodePrefix(flags)
    for flag in flags where !flag.name.hasPrefix("oidc-") && !flag.name.hasPrefix(Self.maskFlag) {
      if Self.opensMetrics(flag, of: program) {
        openMetrics(flag.source)
        continue
      }
      if let host, setNodeKey(flag, host) { continue }
      if setClusterKey(flag) {
        if host != nil { remark(flag.source, Self.oneValue) }
        continue
      }
      let values = flags.filter { $0.name == flag.name }.map(\.value)
      let value = values.count > 1 ? .strings(values) : Self.scalar(flag.value)
      set(program["flags"][flag.name], value, from: flag.source)
      if let file = NamedHostFile(flag, of: program) {
        warn(flag.source, "names a file on the old hosts")
        namedHostFiles.append(file)
      }
    }
  }

  /// Returns a number or a Boolean without quotes, if it reads the same then.
  static func scalar(_ text: String) -> JSONValue {
    if let number = Int32(text), "\(number)" == text { return .integer(Int(number)) }
    return Bool(text).map(JSONValue.bool) ?? .string(text)
  }

  private static let keysOfFlags = [
    "node-cidr-mask-size": network["nodePrefix"],
    "service-account-issuer": controlPlane["tokenIssuer"],
    "cloud-provider": SpecPath("kubernetes", "cloudProvider"),
    "audit-log-maxage": SpecPath("audit", "maxAge"),
    "audit-log-maxbackup": SpecPath("audit", "maxBackup"),
    "audit-log-maxsize": SpecPath("audit", "maxSize"),
  ]

  private mutating func setClusterKey(_ flag: Flag) -> Bool {
    switch flag.name {
    case "feature-gates":
      for (gate, value) in flag.pairs { set(gate: gate, Self.scalar(value), from: flag.source) }
    case "enable-admission-plugins", "disable-admission-plugins":
      let key = flag.name.hasPrefix("enable") ? "admissionPlugins" : "disabledAdmissionPlugins"
      for name in flag.list { add(Self.controlPlane[key], .string(name), from: flag.source) }
    case "service-node-port-range": set(nodePorts: flag.value, from: flag.source)
    case "audit-log-path" where !ToolPaths.warnings(in: flag.value).isEmpty:
      warn(flag.source, "the audit log moves to /var/log/kubernetes/audit")
    case "audit-policy-file": setFile(SpecPath("audit", "policyFile"), flag)
    default:
      guard let path = Self.keysOfFlags[flag.name] else { return false }
      set(path, Self.scalar(flag.value), from: flag.source)
    }
    return true
  }

  private mutating func setNodeKey(_ flag: Flag, _ host: SpecPath) -> Bool {
    switch flag.name {
    case "node-ip": set(host["nodeIP"], .string(flag.value), from: flag.source, .kept)
    case "hostname-override": set(host["name"], .string(flag.value), from: flag.source, .kept)
    case "fail-swap-on" where flag.value == "false":
      set(host["system"]["swap"], "keep", from: flag.source)
    case "max-pods":
      set(host["kubelet"]["config"]["maxPods"], Self.scalar(flag.value), from: flag.source)
    case "eviction-hard" where flag.list.allSatisfy({ $0.contains("<") }):
      for (signal, least) in flag.list.map({ Flag.pair($0.replacing("<", with: "=")) }) {
        set(host["kubelet"]["config"]["evictionHard"][signal], .string(least), from: flag.source)
      }
    case "node-labels":
      for (key, value) in flag.pairs { set(host["labels"][key], .string(value), from: flag.source) }
    case "register-with-taints":
      for taint in flag.list { add(host["taints"], .string(taint), from: flag.source) }
    default: return false
    }
    return true
  }

  mutating func set(gate: String, _ value: JSONValue, from source: Source) {
    set(SpecPath("kubernetes", "featureGates", gate), value, from: source)
  }

  /// Sets a key for a file beside the spec, from a flag that names a file on the hosts.
  private mutating func setFile(_ path: SpecPath, _ flag: Flag) {
    let name = String(flag.value.split(separator: "/").last ?? "")
    set(path, .string(name), from: flag.source)
    remark(flag.source, "copy \(flag.value) from a control-plane host to \(name), beside the spec")
  }

  /// The flags have other defaults than the spec, and people must keep their names in RBAC.
  ///
  /// Source: the help of kube-apiserver for --oidc-username-prefix.
  private mutating func setOIDC(_ flags: [Flag]) {
    func flag(_ name: String) -> Flag? { flags.last { $0.name == "oidc-\(name)" } }
    guard let issuer = flag("issuer-url") else { return }
    let oidc = Self.controlPlane["oidc"]
    let usual = flag("username-claim")?.value == "email" ? "" : issuer.value + "#"
    let keys: [(String, String, String?)] = [
      ("issuer-url", "issuerURL", nil), ("client-id", "clientID", nil),
      ("username-claim", "usernameClaim", nil), ("username-prefix", "usernamePrefix", usual),
      ("groups-claim", "groupsClaim", nil),
      ("groups-prefix", "groupsPrefix", flag("groups-claim") == nil ? nil : ""),
    ]
    for (name, key, usual) in keys {
      guard let value = flag(name)?.value ?? usual else { continue }
      set(oidc[key], .string(value == "-" ? "" : value), from: flag(name)?.source, .kept)
    }
    if let file = flag("ca-file") { setFile(oidc["caFile"], file) }
    for flag in flags where flag.name == "oidc-required-claim" {
      for (claim, value) in flag.pairs {
        set(oidc["requiredClaims"][claim], .string(value), from: flag.source, .kept)
      }
    }
  }

  /// Sets a duration of Go, such as `8760h0m0s`, as a number of units of `unit` seconds.
  mutating func set(_ path: SpecPath, duration source: Source?, unit: Int) {
    leaveOut(source, "spec.\(path) needs a whole number")
    guard let match = source?.text?.wholeMatch(of: /(?:(\d{1,9})h)?(?:(\d{1,9})m)?(?:(\d{1,9})s)?/)
    else { return }
    var seconds = 0
    for part in [match.output.1, match.output.2, match.output.3] {
      seconds = seconds * 60 + (Int(part ?? "") ?? 0)
    }
    if seconds % unit == 0 { set(path, .integer(seconds / unit), from: source) }
  }
}
