// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// A key whose default protects a cluster, but could stop the workloads of a running one.
///
/// A cluster that runs without the protection keeps it off until its spec sets the key. The state
/// stores the raw values.
package enum SafeDefault: String, Sendable, CaseIterable, Codable {
  case podSecurity = "controlPlane.podSecurity"
  case policy = "network.policy"
  case podFirewall = "network.podFirewall"
  case cloudMetadata = "network.allowCloudMetadata"

  /// Whether `cluster` has the protection.
  package func protects(_ cluster: ClusterSpec) -> Bool { !row.hasKeptValue(cluster) }

  fileprivate var row: SafeDefaultRow {
    switch self {
    case .podSecurity:
      return SafeDefaultRow(
        \.controlPlane.podSecurity,
        safe: { $0.defaultPodSecurity },
        kept: nil,
        words: (safe: "baseline", kept: "privileged"),
        risk: "from Kubernetes 1.22 on, anyone who may create pods can become root on nodes"
      )
    case .policy:
      return SafeDefaultRow(
        \.network.policy,
        safe: { $0.defaultPolicy },
        kept: PolicyEngine.none,
        words: (safe: "kube-router", kept: "none"),
        risk: "NetworkPolicy objects have no effect"
      )
    case .podFirewall:
      return SafeDefaultRow(
        \.network.hasPodFirewall,
        safe: { _ in true },
        kept: false,
        words: (safe: "true", kept: "false"),
        risk: "workers forward the packets of other machines, such as to pods and cluster IPs"
      )
    case .cloudMetadata:
      return SafeDefaultRow(
        \.network.allowsCloudMetadata,
        safe: { _ in false },
        kept: true,
        words: (safe: "false", kept: "true"),
        risk: "pods can read the node's credentials from a cloud's metadata service"
      )
    }
  }

  fileprivate var path: SpecPath {
    rawValue.split(separator: ".").reduce(SpecPath("spec")) { $0[String($1)] }
  }
}

/// The two values that a missing key can have.
private struct SafeDefaultRow {
  let words: (safe: String, kept: String)
  /// What the kept value allows.
  let risk: String
  let assign: (inout ClusterSpec, _ isKept: Bool) -> Void
  let hasKeptValue: (ClusterSpec) -> Bool

  init<Value: Equatable>(
    _ target: WritableKeyPath<ClusterSpec, Value>,
    safe: @escaping (ClusterSpec) -> Value,
    kept: Value,
    words: (safe: String, kept: String),
    risk: String
  ) {
    self.words = words
    self.risk = risk
    assign = { spec, isKept in
      let value: Value = isKept ? kept : safe(spec)
      spec[keyPath: target] = value
    }
    hasKeptValue = { $0[keyPath: target] == kept }
  }
}

/// The safe defaults whose keys a spec's file lacks.
struct OmittedKeys: Sendable, Equatable {
  var keys: [SafeDefault] = []

  /// Always true: only the values affect the equality of specs.
  static func == (_: Self, _: Self) -> Bool { true }
}

extension ClusterSpec {
  /// The engine of a spec without `network.policy`.
  package var defaultPolicy: PolicyEngine {
    let hasSwitch: Bool = hosts.contains { $0.profile == .eos && $0.roles.contains(.worker) }
    return policyBlocker == nil && !hasSwitch ? .kubeRouter : PolicyEngine.none
  }

  /// `network.policy` as a file has it; nil for the default.
  var writtenPolicy: PolicyEngine? {
    get { network.policy == defaultPolicy ? nil : network.policy }
    set { network.policy = newValue ?? defaultPolicy }
  }

  /// The level of a spec without `podSecurity`; nil if the spec configures admission itself.
  fileprivate var defaultPodSecurity: PodSecurity? {
    let disabled: [String] = controlPlane.disabledAdmissionPlugins
    let minor: Minor = kubernetes.version.minor
    let isOwn: Bool =
      Catalog.standard.fact(.podSecurityAPIVersion, at: minor).isEmpty
      ? disabled.contains("PodSecurityPolicy")
      : disabled.contains("PodSecurity")
        || controlPlane.apiServerFlags[AdmissionRules.fileFlag] != nil
    return isOwn ? nil : .baseline
  }

  /// Returns the spec of a new cluster, with the defaults that depend on other keys.
  func withDefaults(_ context: DecodingContext) -> Self {
    guard !isEKS, context.minor(of: self) != nil else { return self }
    var spec: Self = self
    let path = SpecPath("spec", "pki")
    let followsLeaves: Bool =
      context.isWritten(path["leafHours"]) || pki.authorityHours < PKISpec.defaultHostHours
    spec.pki.hostHours = pki.hostHours ?? (followsLeaves ? pki.leafHours : PKISpec.defaultHostHours)
    spec.omitted.keys = SafeDefault.allCases.filter { !context.isWritten($0.path) }
    return spec.keeping([])
  }

  /// Returns the spec of a cluster that keeps `kept` off; a key that the file sets takes precedence.
  package func keeping(_ kept: [SafeDefault]) -> Self {
    var spec: Self = self
    for key in omitted.keys { key.row.assign(&spec, kept.contains(key)) }
    return spec
  }

  /// The protections that are off although the file does not say so.
  package var keptDefaults: [SafeDefault] { omitted.keys.filter { $0.row.hasKeptValue(self) } }

  /// A warning for each kept value that a new cluster would not get, with the line that changes it.
  package var keptDefaultWarnings: [String] {
    let new: Self = keeping([])
    return keptDefaults.filter { $0.protects(new) }.map { key -> String in
      let row: SafeDefaultRow = key.row
      return "\(row.risk); to make the cluster safe, set `\(key.rawValue): \(row.words.safe)`, or "
        + "`\(row.words.kept)` to accept the risk"
    }
  }
}
