// SPDX-License-Identifier: Apache-2.0

package import Values

/// A rule about several keys whose values are each valid on their own.
struct SpecRule: Sendable {
  /// A sentence for the reference.
  let doc: String
  let check: @Sendable (ClusterSpec, inout DecodingContext) -> Void

  init(_ doc: String, check: @escaping @Sendable (ClusterSpec, inout DecodingContext) -> Void) {
    self.doc = doc
    self.check = check
  }

  /// All rules, in the order of the reference.
  static let all: [Self] =
    ControlPlaneRules.all + VersionRules.all + NetworkRules.all + PortRules.all + EndpointRules.all
    + HostRules.all + SystemRules.all + RoleRules.all + CRIORules.all + HandlerRules.all
    + AdmissionRules.all + SettingNameRules.all + SettingValueRules.all
    + SettingNeedRules.all
    + SuppliedBinaryRules.all + RegistryRules.all + AddonRules.all + ChartRules.all
    + PresetRules.all + AccessRules.all + SecurityRules.all + MaintenanceRules.all
    + OffsiteRules.all
}

extension ClusterSpec {
  /// Returns the rules that the spec breaks with another release, one sentence each.
  package func rulesBroken(by release: KubernetesVersion) -> [String] {
    var other = self
    other.kubernetes.version = release
    // Without a file, all keys count as missing, whatever the release is.
    return other.broken(SpecRule.all).filter { !broken(SpecRule.all).contains($0) }
  }

  /// The flags, fields and gates that the release lacks, one sentence each.
  ///
  /// This applies to a release that the file does not name.
  package var unknownSettings: [String] { broken(SettingNameRules.all) }

  private func broken(_ rules: [SpecRule]) -> [String] {
    var context = DecodingContext(start: SourcePosition(file: "", line: 1, column: 1))
    for rule in rules { rule.check(self, &context) }
    return context.diagnostics.filter { $0.severity == .error }
      .map { "\($0.keyPath): \($0.message)" }
  }
}

extension DecodingContext {
  /// Returns the hosts whose value of `key` is valid, with its path.
  func hosts(
    of spec: ClusterSpec,
    with key: String
  ) -> [(path: SpecPath, host: HostSpec)] {
    spec.hosts.enumerated().compactMap { index, host in
      let path = SpecPath.host(index)[key]
      return isSound(path) ? (path, host) : nil
    }
  }
}
