// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Releases
import Spec
import Values

/// Decides whether a chart's custom resource definition may replace the cluster's version.
///
/// The API server drops a field from all objects as soon as it is removed from their schema.
struct CRDUpdate: Sendable {
  enum Verdict: Sendable, Equatable {
    case apply
    /// Keep the cluster's CRD, which is newer for the given reason.
    case keep(String)
    /// Each CRD has fields that the other lacks, and no version tells which is newer.
    case undecided(String)
  }

  let chart: ChartSpec
  let wanted: APIObject
  let live: JSONValue?

  /// The annotation with the version of the chart that applied a CRD.
  private static let versionKey = "kubewright/chart-version"
  /// The annotations that hold a CRD's own version, for CRDs that several charts ship.
  private static let sharedKeys = [
    "gateway.networking.k8s.io/bundle-version", "operator.prometheus.io/version",
  ]

  var verdict: Verdict {
    guard let live, chart.definitions != .force else { return .apply }
    var versions = differentVersions(live)
    if let found = versions, found.live < found.wanted {
      guard Self.isExperimental(live), !Self.isExperimental(wanted.content) else { return .apply }
      versions = nil
    }
    let old = Self.schema(of: live)
    let new = Self.schema(of: wanted.content)
    guard let lost = Self.field(of: old, missingIn: new) else {
      guard let versions, old != new else { return .apply }
      return .keep("the cluster has \(versions.live), and the chart \(versions.wanted)")
    }
    let why = TerminalText.escape("the chart's lacks \(lost)")
    let isOlder = versions != nil || Self.field(of: new, missingIn: old) == nil
    return isOlder ? .keep(why) : .undecided(why)
  }

  /// Returns the CRD annotated with the chart's version.
  ///
  /// If the release is not due for an install or upgrade, the annotation is set only if the live
  /// CRD already has it.
  func marked(isDue: Bool) -> APIObject {
    let previous = live.map(ObjectView.init)?.annotation(Self.versionKey)
    guard isDue || previous != nil, let version = chart.version else { return wanted }
    return wanted.annotated([Self.versionKey: version])
  }

  private func differentVersions(_ live: JSONValue) -> (
    live: KubernetesVersion, wanted: KubernetesVersion
  )? {
    var places = Self.sharedKeys.map { ("annotations", $0) }
    // Compare chart versions only if Kubewright applied the live schema from this release. They say
    // nothing about a schema that something else installed.
    if APIObject(live, reason: "").release == chart.release,
      FieldOwners(of: live)["spec"]["versions"].managers.contains(ApplySet.manager)
    {
      places += [("annotations", Self.versionKey), ("labels", "app.kubernetes.io/version")]
    }
    let both = [live, marked(isDue: true).content]
    for (part, key) in places {
      let found = both.compactMap { $0["metadata"]?[part]?[key]?.string }
        .compactMap(KubernetesVersion.reported)
      if found.count == 2, found[0] != found[1] { return (found[0], found[1]) }
    }
    return nil
  }

  /// Whether the CRD is from Gateway API's experimental channel, whose fields even a later standard
  /// version may lack.
  private static func isExperimental(_ definition: JSONValue) -> Bool {
    let channel = definition["metadata"]?["annotations"]?["gateway.networking.k8s.io/channel"]
    return channel?.string == "experimental"
  }

  /// Returns one schema that has the served versions as its properties.
  private static func schema(of definition: JSONValue) -> JSONValue {
    let spec = definition["spec"] ?? .null
    // In v1beta1, a definition can have a single version, and one schema for all.
    let common = spec["validation"]?["openAPIV3Schema"] ?? .null
    var schemas: [String: JSONValue] = [:]
    if let name = spec["version"]?.string { schemas[name] = common }
    for version in spec["versions"]?.array ?? [] where version["served"]?.bool == true {
      schemas[version["name"]?.string ?? ""] = version["schema"]?["openAPIV3Schema"] ?? common
    }
    return ["properties": .object(schemas)]
  }

  /// Returns the first field that `other` would drop: `v1.spec.size`.
  private static func field(of schema: JSONValue, missingIn other: JSONValue) -> String? {
    let properties = schema["properties"]?.object ?? [:]
    for (name, property) in properties.sorted(by: { $0.key < $1.key }) {
      if let counterpart = other["properties"]?[name] ?? other["additionalProperties"] {
        if let inner = field(of: property, missingIn: counterpart) { return "\(name).\(inner)" }
      } else if other["x-kubernetes-preserve-unknown-fields"]?.bool != true {
        return name
      }
    }
    for key in ["items", "additionalProperties"] {
      guard let one = schema[key], let counterpart = other[key] else { continue }
      if let inner = field(of: one, missingIn: counterpart) { return inner }
    }
    return nil
  }
}

extension CRDUpdate {
  /// Returns the objects of a chart without the CRDs that it must not apply.
  ///
  /// `read` returns the live object. CRDs that are also in `earlier` belong to another chart or
  /// manifest, and are not checked.
  /// - Throws: `Failures` (`invalidInput`) if the release is due to be applied and it is unclear
  ///   which version of a CRD is newer.
  static func select(
    from objects: [APIObject],
    of chart: ChartSpec,
    isDue: Bool,
    after earlier: [APIObject],
    read: @escaping @Sendable (APIObject) async throws -> JSONValue?
  ) async throws -> (objects: [APIObject], warnings: [String]) {
    guard chart.definitions != .skip else {
      return (objects.filter { KindDefinition($0) == nil }, [])
    }
    let taken = Set(earlier.map(\.identity))
    let updates = try await objects.concurrentMap(limit: 8) { object -> CRDUpdate? in
      guard KindDefinition(object) != nil, !taken.contains(object.identity) else { return nil }
      return CRDUpdate(chart: chart, wanted: object, live: try await read(object))
    }
    var selected: [APIObject] = []
    var kept: [String] = []
    var faults: [Failure] = []
    for (object, update) in zip(objects, updates) {
      switch update?.verdict ?? .apply {
      case .apply: selected.append(update?.marked(isDue: isDue) ?? object)
      case .undecided(let why) where isDue:
        faults.append(
          Failure(
            .invalidInput,
            "the chart \(chart.name) may downgrade the CRD \(object.name)",
            why: "\(why), which existing objects would lose",
            remedy: "for an upgrade, set `crds: force` in the chart's entry for one run; "
              + "to keep the cluster's CRDs, set `crds: skip`"
          )
        )
      case .keep(let why), .undecided(let why): kept.append("\(object.name) (\(why))")
      }
    }
    guard faults.isEmpty else { throw Failures(faults) }
    guard let first = kept.first else { return (selected, []) }
    let others = kept.count > 1 ? " and \(kept.count - 1) more" : ""
    let warning =
      "the chart \(chart.name) does not downgrade the CRD \(first)\(others); "
      + "to apply its CRDs anyway, set `crds: force` in its entry"
    return (selected, [warning])
  }
}
