// SPDX-License-Identifier: Apache-2.0

package import Values
package import YAML

/// A Helm chart to install, with its release name and its values.
package struct ChartSpec: Sendable, Equatable {
  /// The release name.
  package var name: String
  package var namespace: String
  /// An `https://` or `oci://` URL; nil if `chart` is a path.
  package var repository: String?
  /// The chart's name in the repository, or else the path of its directory or archive.
  package var chart: String
  /// The chart's version in the repository.
  package var version: String?
  /// The digest of the archive in the repository.
  package var digest: Digest?
  /// The sources of values; later sources override earlier ones.
  package var values: [ValuesSource]
  /// The local chart's path as written in the spec, kept after `chart` is made absolute.
  private var written: WrittenPath = WrittenPath()

  /// A path as written, which does not affect the equality of specs.
  private struct WrittenPath: Equatable {
    var text: String?

    static func == (_: Self, _: Self) -> Bool { true }
  }
  /// The Pod Security level that its namespace enforces; nil for the cluster's level.
  package var podSecurity: PodSecurity?
  /// Whether its hooks and later charts wait for its rollout.
  package var waits = true
  package var definitions = Definitions.upgrade
  package var manager = Manager.kubewright
  /// How Helm logs in to the repository.
  package var login: RegistryCredentials?
  /// Whether the chart is installed even before a preset's pod network.
  package var precedesPresets: Bool = false
  /// The fields that keep their live values; if nil, field manager names decide which fields belong
  /// to operators.
  package var ignoredFields: [IgnoredFields]?

  package enum ValuesSource: Sendable, Equatable {
    case file(String)
    case inline(YAMLNode)

    /// The file, or the place in the spec.
    package var place: String {
      switch self {
      case .file(let path): path
      case .inline(let node): node.position.description
      }
    }

    var written: JSONValue {
      switch self {
      case .file(let path): .string(path)
      case .inline(let node): node.value
      }
    }

    package static func == (left: Self, right: Self) -> Bool { left.written == right.written }
  }

  /// Fields of a chart's objects that keep their live values.
  package struct IgnoredFields: Sendable, Equatable {
    package var kind: String = ""
    /// nil for all objects of the kind.
    package var name: String?
    /// JSON pointers, in which `*` stands for each item of a list.
    package var paths: [String] = []
  }

  /// The tool that applies a chart.
  package enum Manager: String, Sendable, CaseIterable {
    case kubewright
    case helm
    case flux
    case argoCD = "argo-cd"
  }

  /// The policy for the chart's custom resource definitions.
  package enum Definitions: String, Sendable, CaseIterable {
    case upgrade
    case force
    case skip
  }

  /// Whether its namespace is built into Kubernetes, so that Kubewright does not modify it.
  package var isInBuiltInNamespace: Bool {
    ["default", "kube-system", "kube-public"].contains(namespace)
  }

  package init(
    name: String = "",
    namespace: String = "default",
    repository: String? = nil,
    chart: String = "",
    version: String? = nil,
    digest: Digest? = nil,
    values: [String] = []
  ) {
    self.name = name
    self.namespace = namespace
    self.repository = repository
    self.chart = chart
    self.version = version
    self.digest = digest
    self.values = values.map(ValuesSource.file)
  }

  /// The namespace and the release name, which no two charts share: `kube-system/cilium`.
  package var release: String { "\(namespace)/\(name)" }

  /// Whether another tool applies the chart, so that Kubewright neither reads nor renders it.
  package var isHandedOver: Bool { manager != .kubewright }

  /// Whether `chart` is a directory or an archive; an entry for a preset may leave it empty.
  package var isPath: Bool { repository == nil && !chart.isEmpty }

  /// The chart and its version as plans show them, independent of the checkout's location.
  package var origin: String { version.map { "\(chart) \($0)" } ?? written.text ?? chart }

  /// Returns the entry after `resolved` has replaced each of its paths.
  func resolvingPaths(_ resolved: (String) -> String) -> Self {
    var entry = self
    if isPath {
      entry.chart = resolved(chart)
      entry.written.text = written.text ?? chart
    }
    entry.values = values.map { if case .file(let path) = $0 { .file(resolved(path)) } else { $0 } }
    if let login { entry.login?.passwordFile = resolved(login.passwordFile) }
    return entry
  }
}
