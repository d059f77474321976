// SPDX-License-Identifier: Apache-2.0

package import Values

/// An API that clients still use, and that a later Kubernetes release removes.
package struct RemovedAPI: Sendable, Hashable, Comparable {
  /// `ingresses of extensions/v1beta1`.
  package let name: String
  package let removedIn: Minor

  /// Reads a line of the metric `apiserver_requested_deprecated_apis`; nil for any other line.
  ///
  /// Source: apiserver/pkg/endpoints/metrics/metrics.go of Kubernetes 1.19 and later.
  package init?(metric line: some StringProtocol) {
    guard line.hasPrefix("apiserver_requested_deprecated_apis{") else { return nil }
    var labels: [Substring: Substring] = [:]
    for label in line.drop(while: { $0 != "{" }).dropFirst().prefix(while: { $0 != "}" })
      .split(separator: ",")
    {
      let parts = label.split(separator: "=", maxSplits: 1)
      guard parts.count == 2 else { return nil }
      labels[Substring(parts[0])] = Substring(parts[1].filter { $0 != "\"" })
    }
    guard let resource = labels["resource"], let version = labels["version"],
      let removedIn = labels["removed_release"].flatMap({ Minor(String($0)) })
    else { return nil }
    let group = labels["group"].map { $0.isEmpty ? "" : "\($0)/" } ?? ""
    name = TerminalText.escape("\(resource) of \(group)\(version)")
    self.removedIn = removedIn
  }

  package static func < (left: Self, right: Self) -> Bool {
    (left.removedIn, left.name) < (right.removedIn, right.name)
  }
}

/// Reads the metrics of one API server.
package struct ServerMetrics: Sendable {
  private let client: SecureClient

  package init(_ api: KubernetesAPI) { client = api.client }

  /// Returns the lines of a gauge, for `OpenWatches`.
  ///
  /// Metrics are sorted by name, so it stops reading once it is past the gauge, which skips
  /// megabytes.
  package func lines(ofGauge gauge: String) async throws -> [String] {
    let start = Array("\(gauge){".utf8)
    var found: [String] = []
    var isPast = false
    let status = try await client.lines(
      "GET",
      "/metrics",
      body: nil,
      deadline: .seconds(5),
      until: { isPast },
      { line in
        if line.starts(with: "apiserver_request_".utf8) { isPast = true }
        if line.starts(with: start), found.count < 10_000 {
          found.append(String(decoding: line, as: UTF8.self))
        }
      }
    )
    return status == 200 ? found : []
  }

  /// Returns the APIs that clients have used since this server started, and that a later release
  /// removes.
  package func removedAPIs() async throws -> Set<RemovedAPI> {
    var found: Set<RemovedAPI> = []
    _ = try await client.lines("GET", "/metrics", body: nil, deadline: .seconds(30)) { line in
      guard line.starts(with: "apiserver_requested_".utf8) else { return }
      if let api = RemovedAPI(metric: String(decoding: line, as: UTF8.self)) { found.insert(api) }
    }
    return found
  }
}
