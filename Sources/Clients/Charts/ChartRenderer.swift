// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
package import Manifests
package import Releases
import Spec
package import Values

/// Renders the charts of a spec, for a running cluster or for one that does not exist yet.
package struct ChartRenderer: Sendable {
  package let charts: [Chart]
  /// The Kubernetes version in the spec.
  private let version: KubernetesVersion
  /// The objects of add-ons and manifests, which may include CRDs that the charts need.
  let others: [APIObject]

  package init(_ charts: [Chart], version: KubernetesVersion, beside others: [APIObject]) {
    self.charts = charts
    self.version = version
    self.others = others
  }

  /// Returns the releases of all charts, before any of them is applied; `api` is nil without a
  /// cluster.
  /// - Throws: `Failure` or `Failures` (`invalidInput`) for a chart that cannot be rendered.
  package func releases(on api: KubernetesAPI?) async throws -> [Release] {
    var releases: [Release] = []
    for chart in charts {
      let earlier = others + releases.flatMap(\.everything)
      do {
        releases.append(try await release(of: chart, after: earlier, api, asksCluster: true))
      } catch let failure as Failure where failure.kind == .invalidInput {
        // A chart may require a Kubernetes version or CRDs that this run has not installed yet.
        guard let api, try await lags(api, behind: earlier) else { throw failure }
        releases.append(try await release(of: chart, after: earlier, api, asksCluster: false))
      }
    }
    let all: [APIObject] = others + releases.flatMap(\.objects)
    for (index, chart) in charts.enumerated() {
      let warnings: [String]? = try await chart.succession?.check(
        releases[index].objects,
        beside: all,
        on: api
      ) {
        try await api?.get($0)
      }
      releases[index].warnings += warnings ?? []
    }
    return releases
  }

  private func lags(_ api: KubernetesAPI, behind objects: [APIObject]) async throws -> Bool {
    guard try await api.release() == version else { return true }
    let kinds = objects.compactMap(KindDefinition.init).map(\.kind)
    let served = try await api.resources(of: [], kinds: kinds)
    return kinds.contains { served[$0] == nil }
  }

  private func release(
    of plain: Chart,
    after earlier: [APIObject],
    _ api: KubernetesAPI?,
    asksCluster: Bool
  ) async throws -> Release {
    let running: JSONValue? = try await plain.succession?.running { try await api?.get($0) }
    let kept: JSONValue =
      plain.succession?.compatibility(with: running, besides: plain.values) ?? [:]
    let chart: Chart = plain.adding(kept)
    let state = try await state(of: chart, api)
    let apiVersions = earlier.compactMap(KindDefinition.init).flatMap(\.capabilities)
    let target =
      (asksCluster ? api?.client.kubeconfig : nil).map { Helm.Target.cluster(kubeconfig: $0) }
      ?? .assumed(version, apiVersions: apiVersions)
    let seesCluster = asksCluster && api != nil
    @Sendable func render() async throws -> [String: String] {
      switch chart.engine {
      case .helm(let helm): try await helm.template(chart, as: state.operation, for: target)
      case .function(let template): try await template(state.operation, seesCluster)
      }
    }
    async let first = render()
    async let second = render()
    var pairs = try await Rendering.objects(
      first,
      second,
      of: chart.spec,
      isSecret: !chart.decrypted.isEmpty
    )
    try await markDecrypted(&pairs, of: chart, apiVersions)
    let objects = pairs.map(\.first)
    let served = try await api?.availableResources(of: Set(objects.map(\.apiVersion)))
    let passwords = chart.values.passwords
    let scopes = KindScopeGuesser(defined: earlier + objects)
    for (index, object) in objects.enumerated() {
      let resource = served?[object]
      let isNamespaced = resource?.isNamespaced ?? scopes.isNamespaced(object.groupKind)
      let namespace = isNamespaced ? object.namespace ?? chart.spec.namespace : nil
      let patch: JSONValue = ["metadata": ["namespace": namespace.map { .string($0) } ?? .null]]
      pairs[index].first.content = object.content.merging(patch)
      pairs[index].first.passwords = passwords
      pairs[index].second = pairs[index].second.merging(patch)
      guard object.isSecret || pairs[index].first.content != pairs[index].second else { continue }
      // Without the live object, its generated values would be replaced.
      if let outage = served?.outages[object.apiVersion] { throw outage }
      guard let resource else { continue }
      pairs[index].live = try await api?.get(resource.path(name: object.name, namespace: namespace))
    }
    let isDue = state == .due(state.operation)
    pairs = pairs.map { $0.marked(for: isDue ? chart.digest : nil) }
    let (rendered, warnings) = try await CRDUpdate.select(
      from: GeneratedValues.keep(in: pairs, restartsPods: isDue),
      of: chart.spec,
      isDue: isDue,
      after: earlier
    ) { object in
      guard let resource = served?[object] else { return nil }
      return try await api?.get(resource.path(name: object.name, namespace: nil))
    }
    let noted: [APIObject] = rendered.map { chart.succession?.noting(kept, in: $0) ?? $0 }
    var release = Release(chart.spec, state: state, digest: chart.digest, rendered: noted)
    release.isForecast = !seesCluster
    release.warnings += warnings
    release.isPodNetwork = chart.succession?.isPodNetwork == true
    // Wait for the pod network's agent only on upgrades. In a new cluster, the agent may depend on
    // a later chart, and the wait for Ready nodes covers it.
    if state == .due(.upgrade) {
      release.agent = chart.succession?.agent(ofVersion: chart.spec.version, values: chart.values)
    }
    return release
  }

  /// Marks the objects that may contain decrypted values, so that output hides those values.
  ///
  /// They are found by comparison with a rendering that uses placeholders instead. That rendering
  /// has no cluster access, because it could look up the secrets there. If it fails, all values are
  /// hidden.
  private func markDecrypted(
    _ pairs: inout [GeneratedValues.Versions],
    of chart: Chart,
    _ apiVersions: [String]
  ) async throws {
    guard let result = try await chart.withoutSecrets?.dryRun(for: version, apiVersions) else {
      return
    }
    let texts = (try? result.get()) ?? [:]
    let objects = texts.flatMap { ManifestReader.read(text: $0.value, file: $0.key).objects }
    let lines = NonSecretLines(of: objects.map(\.content))
    for (index, pair) in pairs.enumerated() {
      pairs[index].first.decrypted = chart.decrypted
      // Also mark objects with generated text: that text is copied from the cluster, and may
      // contain an earlier secret value.
      guard pair.first.content != pair.second || !lines.others(in: pair.second).isEmpty else {
        continue
      }
      pairs[index].first.publicLines = lines
      pairs[index].first.content = pair.first.content.merging(NonSecretLines.mark)
      pairs[index].second = pair.second.merging(NonSecretLines.mark)
    }
  }

  private func state(of chart: Chart, _ api: KubernetesAPI?) async throws -> Release.State {
    guard let api else { return .due(.install) }
    let record = ChartRecord(parent: try await api.get(ApplySet.path))
    if let state = record.state(of: chart.spec, digest: chart.digest) { return state }
    // The install hooks of a release that Helm has deployed must not run again.
    let selector = "owner%3Dhelm%2Cstatus%3Ddeployed%2Cname%3D\(chart.spec.name)"
    let path: String =
      "/api/v1/namespaces/\(chart.spec.namespace)/secrets?labelSelector=\(selector)"
    return .due(try await api.listMetadata(path) { _ in }.isEmpty ? .install : .upgrade)
  }
}
