// SPDX-License-Identifier: Apache-2.0

import Catalog
import ClusterAPI
import Manifests
import Releases
import Spec
import Values

/// Checks that a preset's release can replace the version that the cluster runs.
///
/// A preset's default version depends on the Kubewright and Kubernetes versions, so it can change
/// although the user did not ask for that. The live workload shows which version runs, no matter
/// who installed it.
struct PresetUpgradeCheck: Sendable {
  let preset: Preset
  let release: Preset.Release
  /// Whether the spec names the version, so that a downgrade is intended.
  private let isChosen: Bool
  /// The other pod networks, if this preset is a pod network.
  private let rivals: [Preset]

  /// Returns the object at an API path.
  typealias Reader = (String) async throws -> JSONValue?

  var isPodNetwork: Bool { !rivals.isEmpty }

  init?(ofChart name: String, in cluster: ClusterSpec) {
    guard let preset = cluster.preset(ofChart: name),
      let release = preset.releases.first(where: { $0.name == name })
    else { return nil }
    self.preset = preset
    self.release = release
    isChosen = cluster.choosesVersion(of: release, in: preset)
    let cni = cluster.network.cni
    let isNetwork = cni.preset?.releases.contains { $0.name == name } == true
    rivals = isNetwork ? CNIType.allCases.filter { $0 != cni }.compactMap(\.preset) : []
  }

  /// Returns the release's live workload.
  func running(_ get: Reader) async throws -> JSONValue? {
    guard let workload = release.workload else { return nil }
    return try await get(Self.path(of: workload, in: preset))
  }

  func isWorkload(_ object: APIObject) -> Bool {
    object.kind == release.workload?.kind && object.name == release.workload?.name
      && object.namespace ?? preset.namespace == preset.namespace
  }

  /// Returns the warnings for a plan; `others` has the objects of manifests and of all charts.
  /// - Throws: `Failure` (`preflight`).
  func check(
    _ rendered: [APIObject],
    beside others: [APIObject] = [],
    on api: KubernetesAPI? = nil,
    get: Reader
  ) async throws
    -> [String]
  {
    guard release.workload != nil else { return [] }
    if let live = try await running(get) {
      try await Self.refuseOtherPools(among: rendered, get)
      var warnings: [String] = []
      for object in rendered where isWorkload(object) {
        let versions = zip(
          OperatorDaemonSet.versions(live),
          OperatorDaemonSet.versions(object.content)
        )
        for case (let old?, let new?) in versions {
          try check(from: old, to: new)
          guard old.minor < new.minor, let advice = release.minorAdvice else { continue }
          warnings = [
            "\(preset.title) goes from \(old) to \(new), another minor: \(advice); to wait, name a "
              + "version in spec.charts: {name: \(release.name), version: \(old.minor).PATCH}"
          ]
        }
      }
      return warnings
    }
    for label in release.uniqueLabels { try await refuseTwin(label, among: others, api) }
    for rival in rivals {
      for other in rival.releases.compactMap(\.workload) {
        let live = try await get(Self.path(of: other, in: rival))
        if live == nil { continue }
        throw Failure(
          .preflight,
          "\(preset.title) is not the cluster's pod network",
          why: "running pods use \(rival.title)",
          remedy:
            "restore the previous cni.type: the pod network of a running cluster cannot change"
        )
      }
    }
    return []
  }

  /// Rejects a change to the CIDR of an existing Calico IP pool.
  ///
  /// Calico allocates pod addresses from anywhere in its pools, not from the nodes' subnets.
  private static func refuseOtherPools(among rendered: [APIObject], _ get: Reader) async throws {
    func pools(_ installation: JSONValue?) -> [JSONValue] {
      installation?["spec"]?["calicoNetwork"]?["ipPools"]?.array ?? []
    }
    guard let wanted = rendered.first(where: { $0.kind == "Installation" }) else { return }
    let live: JSONValue? = try await get("/apis/operator.tigera.io/v1/installations/default")
    for pool in pools(wanted.content) {
      let previous: JSONValue? = pools(live).first { $0["name"] == pool["name"] }
      guard let old = previous?["cidr"]?.string, let new = pool["cidr"]?.string, old != new else {
        continue
      }
      throw Failure(
        .preflight,
        "\(new) is not the cluster's pod network",
        why: "running pods have their addresses from Calico's pool \(TerminalText.escape(old)), "
          + "which cannot change",
        remedy: "restore the previous network.podCIDR; another network needs a new cluster"
      )
    }
  }

  /// Refuses to install a second copy of the software under another name or in another namespace.
  private func refuseTwin(
    _ label: (key: String, value: String),
    among others: [APIObject],
    _ api: KubernetesAPI?
  ) async throws {
    guard let kind = release.workload?.kind else { return }
    let selector: String = "\(label.key)=\(label.value)".percentEncoded
    let list: [JSONValue]? = try await api?.list(
      "/apis/apps/v1/\(kind.lowercased())s?labelSelector=\(selector)"
    )
    let live: [APIObject] = (list ?? []).map {
      APIObject($0.merging(["kind": .string(kind)]), reason: "")
    }
    let twin: APIObject? = (live + others).first { object in
      object.kind == kind && !isWorkload(object)
        && object.release != "\(preset.namespace)/\(release.name)"
        && object.view.label(label.key) == label.value
    }
    guard let twin else { return }
    throw Failure(
      .preflight,
      "the preset would install \(preset.title) a second time",
      why: "\(TerminalText.escape(twin.title)) is not the preset's release \(release.name) in "
        + preset.namespace,
      remedy: "turn the preset off, and keep \(preset.title) as a chart of your own"
    )
  }

  private func check(from old: KubernetesVersion, to new: KubernetesVersion) throws {
    if new < old, !isChosen {
      throw Failure(
        .preflight,
        "the preset would downgrade \(preset.title)",
        why: "the cluster runs \(old), and the preset installs \(new)",
        remedy: "use a newer Kubewright, or name the chart's version in spec.charts: "
          + "{name: \(release.name), version: VERSION}"
      )
    }
    let low = min(old, new).minor
    let high = max(old, new).minor
    guard release.needsEveryMinor, low.major == high.major, high.minor - low.minor > 1 else {
      return
    }
    let next = Minor(low.major, old.minor.minor + (old < new ? 1 : -1))
    throw Failure(
      .preflight,
      "\(preset.title) cannot go from \(old) to \(new)",
      why: "it can be upgraded only one minor version at a time",
      remedy: "first run `kubewright up` with the newest patch release of \(next) in spec.charts: "
        + "{name: \(release.name), version: \(next).PATCH}"
    )
  }

  private static func path(of workload: (kind: String, name: String), in preset: Preset) -> String {
    "/apis/apps/v1/namespaces/\(preset.namespace)/\(workload.kind.lowercased())s/\(workload.name)"
  }
}
