// SPDX-License-Identifier: Apache-2.0

package import Artifacts
import BackupFiles
package import Releases
package import Spec
package import Values

/// A chart of the spec with its values, ready to be rendered.
package struct Chart: Sendable {
  package let spec: ChartSpec
  /// Its directory or archive on this machine.
  package let path: String
  var values: JSONValue
  /// Changes with the chart and with its values, but not with their comments or layout.
  let digest: Digest
  let engine: Engine
  /// The preset's upgrade checks; nil unless the chart belongs to a preset.
  @Boxed var succession: PresetUpgradeCheck?
  /// The values that were encrypted.
  var decrypted: [Sensitive] = []
  /// All values, with placeholders for the encrypted values.
  var placeholders: JSONValue = [:]

  /// Returns the text of each template by its path in the chart.
  package typealias Template =
    @Sendable (Release.Operation, _ asksCluster: Bool) async throws -> [String: String]

  enum Engine: Sendable {
    case helm(Helm)
    case function(Template)
  }

  /// Returns the charts of the spec, after fetching Helm and any uncached charts.
  /// - Throws: `Failures` (`invalidInput`) for files of the user, `Failure` (`artifact`) for
  ///   downloads.
  package static func load(
    _ cluster: ClusterSpec,
    artifacts: ArtifactStore,
    sources: [ArtifactSource],
    progress: @escaping ArtifactEventSink
  ) async throws -> [Chart] {
    let specs = cluster.allCharts.filter { !$0.isHandedOver }
    guard !specs.isEmpty else { return [] }
    let files = try read(specs, of: cluster)
    let logins: [ChartCredentials?] = try specs.map { try $0.login.map(ChartCredentials.init) }
    let release = cluster.kubernetes.version
    let helm = Helm(
      path: try await artifacts.path(
        of: .helm,
        release: release,
        pins: cluster.pins,
        sources: sources,
        progress: progress
      )
    )
    var charts: [Chart] = []
    for (wanted, (own, login)) in zip(specs, zip(files, logins)) {
      let (spec, path) = try await wanted.fetched(
        for: cluster,
        artifacts: artifacts,
        sources: sources,
        progress: progress
      ) { try await helm.pull($0, as: login, into: $1) }
      let preset = try PresetValues(ofChart: spec.name, in: cluster)
      let values = own.map(\.values).reduce(preset.values, ChartValues.merged)
      let decrypted = own.flatMap(\.decrypted)
      var digest = Digest(of: try ChartDirectory.digest(of: path).hex.utf8 + values.recordedForm)
      if !decrypted.isEmpty {
        // The digest covers secret values but is stored outside Secrets, so make it slow to
        // brute-force. A keyed digest would change at each key rotation, and so rerun the chart's
        // hooks.
        digest = try Sensitive(digest.hex).slowDigest(salt: "\(cluster.name)/\(spec.release)")
      }
      var chart = Chart(spec: spec, path: path, values: values, digest: digest, engine: .helm(helm))
      chart.succession = PresetUpgradeCheck(ofChart: spec.name, in: cluster)
      chart.decrypted = decrypted
      chart.placeholders = own.map(\.placeholders).reduce(preset.values, ChartValues.merged)
      charts.append(chart)
    }
    return charts
  }

  /// Checks the local charts, and returns the values of each file, or empty ones.
  /// - Throws: `Failures` (`invalidInput`) with every mistake.
  @discardableResult
  package static func readFiles(of cluster: ClusterSpec) throws -> [JSONValue] {
    try read(cluster.charts.filter { !$0.isHandedOver }, of: cluster)
      .flatMap { files -> [JSONValue] in files.isEmpty ? [.object([:])] : files.map(\.values) }
  }

  /// Returns the plaintext of the encrypted values in a values file.
  package static func decryptedValues(in path: String, of cluster: ClusterSpec) throws
    -> [Sensitive]
  {
    try ChartValues(of: cluster).read(path).decrypted
  }

  private static func read(_ specs: [ChartSpec], of cluster: ClusterSpec) throws -> [[ValuesFile]] {
    let reader = ChartValues(of: cluster)
    var values: [[ValuesFile]] = []
    var faults: [Failure] = []
    for spec in specs {
      do {
        if spec.isPath { _ = try ChartDirectory.digest(of: spec.chart) }
      } catch let failure as Failure {
        faults.append(failure)
      }
      var files: [ValuesFile] = []
      for source in spec.values {
        do { files.append(try reader.read(source)) } catch let failure as Failure {
          faults.append(failure)
        }
      }
      values.append(files)
    }
    guard faults.isEmpty else { throw Failures(faults) }
    return values
  }
}

extension Chart {
  /// This chart without its preset's upgrade checks, for a run that does not apply it and so
  /// accepts any running version.
  package var unapplied: Chart {
    var chart = self
    chart.succession = nil
    return chart
  }

  /// Returns the chart with further values, and with the same digest.
  func adding(_ further: JSONValue) -> Chart {
    var chart: Chart = self
    chart.values = ChartValues.merged(values, further)
    chart.placeholders = ChartValues.merged(placeholders, further)
    return chart
  }

  /// The same chart with placeholders for its decrypted values; nil if it has none.
  var withoutSecrets: Chart? {
    guard !decrypted.isEmpty else { return nil }
    var chart = self
    chart.values = placeholders
    chart.decrypted = []
    return chart
  }

  /// A chart without files and without Helm, for simulations.
  package init(spec: ChartSpec, digest: Digest, template: @escaping Template) {
    self.init(
      spec: spec,
      path: spec.chart,
      values: [:],
      digest: digest,
      engine: .function(template)
    )
  }
}

extension ChartSpec {
  /// The archive to fetch; nil for a chart that is a path.
  package var archive: ChartArchive? {
    guard let repository, let version else { return nil }
    return ChartArchive(repository: repository, name: chart, version: version, digest: digest)
  }
}
