// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values

/// The flags that somebody added to a program, by their place in a spec.
struct AdoptedFlags {
  /// Those for the program's `flags`.
  private(set) var plain: FlagValues = [:]
  /// Those with a key of their own.
  private(set) var keyed: FlagValues = [:]
  /// Those that a spec cannot have, as `--name=value`.
  private(set) var refused: [String] = []

  init(_ flags: ProgramFlags?) {
    guard let flags else { return }
    let names = ServerProgram(rawValue: flags.program).map(SettingNames.flags) ?? .etcdFlags
    for (name, values) in flags.foreign.sorted(by: { $0.key < $1.key }) {
      if Self.hasKey(name, values, among: names) {
        keyed[name] = values
      } else if Self.isPlain(name, values, among: names) {
        plain[name] = values
      } else {
        refused += values.map { "--\(name)=\($0)" }
      }
    }
  }

  private static let oidcFlags = [
    "issuer-url", "client-id", "ca-file", "username-claim", "username-prefix", "groups-claim",
    "groups-prefix", "required-claim",
  ].map { "oidc-\($0)" }

  private static func hasKey(_ name: String, _ values: [String], among names: SettingNames) -> Bool
  {
    switch (names, name) {
    case (.flags, "feature-gates"), (.flags(.kubelet), "max-pods"): true
    case (.flags(.kubelet), "eviction-hard"): true
    case (.flags, "cloud-provider"): values == ["external"]
    case (.flags(.apiServer), "audit-log-path"): values != ["-"]
    case (.flags(.apiServer), _):
      (oidcFlags + [
        "audit-policy-file", "audit-log-maxage", "audit-log-maxbackup", "audit-log-maxsize",
      ])
      .contains(name)
    default: false
    }
  }

  private static func isPlain(_ name: String, _ values: [String], among names: SettingNames) -> Bool
  {
    // A pod has its files at other paths than its host, and a new control plane has none of them.
    let namesFile = names != .flags(.kubelet) && values.contains { $0.hasPrefix("/") }
    let mayBeSecret = values.contains { $0.contains("://") && $0.contains("@") }
    return names != .flags(.proxy) && !namesFile && !mayBeSecret
      && OwnedSettings.advice(for: name, among: names) == nil
  }

  subscript(name: String) -> String? { keyed[name]?.last }

  /// Returns the pairs of a flag such as `--feature-gates=A=true,B=false`.
  private func pairs(_ name: String, separator: Character = "=") -> [(String, String)] {
    (keyed[name] ?? []).flatMap { $0.split(separator: ",") }.map { pair in
      let parts = pair.drop { $0 == " " }.split(separator: separator, maxSplits: 1)
      return (String(parts.first ?? ""), String(parts.dropFirst().first ?? ""))
    }
  }

  var gates: [String: Bool] {
    // The spellings of Go's strconv.ParseBool.
    Dictionary(pairs("feature-gates").map { ($0, ["1", "t", "true"].contains($1.lowercased())) }) {
      $1
    }
  }

  /// The fields that replace flags of the kubelet.
  var kubeletFields: JSONValue {
    var fields: [String: JSONValue] = [:]
    fields["maxPods"] = self["max-pods"].flatMap { Int($0) }.map(JSONValue.integer)
    if keyed["eviction-hard"] != nil {
      fields["evictionHard"] = .ordered(
        pairs("eviction-hard", separator: "<").map { ($0, .string($1)) }
      )
    }
    return .object(fields)
  }

  /// The API server's provider, with the names that its users and groups have now.
  ///
  /// Source: pkg/kubeapiserver/options/authentication.go of Kubernetes.
  var oidc: OIDCSpec? {
    guard let issuer = self["oidc-issuer-url"] else { return nil }
    var oidc = OIDCSpec(issuerURL: issuer, clientID: self["oidc-client-id"] ?? "")
    oidc.usernameClaim = self["oidc-username-claim"] ?? "sub"
    switch self["oidc-username-prefix"] ?? "" {
    case "": oidc.usernamePrefix = oidc.usernameClaim == "email" ? "" : "\(issuer)#"
    case "-": oidc.usernamePrefix = ""
    case let prefix: oidc.usernamePrefix = prefix
    }
    if let claim = self["oidc-groups-claim"] {
      (oidc.groupsClaim, oidc.groupsPrefix) = (claim, self["oidc-groups-prefix"] ?? "")
    }
    for claim in keyed["oidc-required-claim"] ?? [] {
      let name = claim.prefix { $0 != "=" }
      oidc.requiredClaims[String(name)] = String(claim.dropFirst(name.count + 1))
    }
    if self["oidc-ca-file"] != nil { oidc.caFile = "oidc-ca.crt" }
    return oidc
  }
}
