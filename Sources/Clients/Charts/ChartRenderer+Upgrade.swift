// SPDX-License-Identifier: Apache-2.0

import Manifests
import Releases
import Spec
package import Values

extension ChartRenderer {
  /// Checks that each chart renders for every Kubernetes version of an upgrade; `route` ends with
  /// the spec's version.
  ///
  /// Helm can assume a different Kubernetes version only without a cluster, and some templates fail
  /// without one. So a failure counts only if the chart does not fail in the same way for the
  /// `running` release.
  /// - Throws: `Failures` (`preflight`) with each chart that rejects a release.
  package func checkUpgrade(from running: KubernetesVersion, through route: [KubernetesVersion])
    async throws
  {
    var apiVersions = others.compactMap(KindDefinition.init).flatMap(\.capabilities)
    var faults: [Failure] = []
    for chart in charts {
      var texts: [String: String] = [:]
      for release in route.distinct where release > running {
        let result = try await chart.dryRun(for: release, apiVersions)
        if case .success(let rendered) = result { texts = rendered }
        guard case .failure(let failure) = result else { continue }
        // A chart that is too new for the running version is applied only after the last upgrade
        // step, so it may fail for the intermediate versions.
        if case .failure(let present) = try await chart.dryRun(for: running, apiVersions),
          present == failure || release != route.last
        {
          continue
        }
        faults.append(
          Failure(
            .preflight,
            "the chart \(chart.spec.name) does not work with Kubernetes \(release)",
            why: failure.why,
            remedy: "choose a version of the chart that supports it, or an older kubernetes.version"
          )
        )
        break
      }
      for (path, text) in texts {
        let objects = ManifestReader.read(text: text, file: path).objects
        apiVersions += objects.compactMap(KindDefinition.init).flatMap(\.capabilities)
      }
    }
    guard faults.isEmpty else { throw Failures(faults) }
  }
}

extension Chart {
  /// Renders the chart without a cluster, as an install, because upgrade templates often need
  /// `lookup` to find an existing password.
  func dryRun(for release: KubernetesVersion, _ apiVersions: [String]) async throws
    -> Result<[String: String], Failure>
  {
    guard case .helm(let helm) = engine else { return .success([:]) }
    do {
      let target = Helm.Target.assumed(release, apiVersions: apiVersions)
      return .success(try await helm.template(self, as: .install, for: target))
    } catch let failure as Failure where failure.kind == .invalidInput {
      return .failure(failure)
    }
  }
}
