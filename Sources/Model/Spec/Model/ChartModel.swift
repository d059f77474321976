// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// The key `spec.charts`.
enum ChartModel {
  static let charts: Field<ClusterSpec> = .defaulted(
    "charts",
    \.charts,
    .list(of: .record(start: ChartSpec(), fields), identity: \.release),
    change: .applied
  ) {
    "Helm charts to install, in this order. The objects of a chart that you remove here are "
      + "deleted from the cluster."
  }

  private static let chart: Field<ChartSpec> = .conditional(
    "chart",
    \.chart,
    .path("a chart's name or path", example: "cilium"),
    none: "",
    absent: "required, except for a preset",
    change: .applied
  ) {
    "The chart's name in the repository, or else its directory or archive, relative to this file."
  }

  private static let fields: [Field<ChartSpec>] = [
    .required("name", \.name, .releaseName, change: .applied) {
      "The release name, which most charts put into the names of their objects."
    },
    .defaulted("namespace", \.namespace, .label, change: .applied) {
      "The release's namespace. It is created if it is missing."
    },
    .optional(
      "repository",
      \.repository,
      .chartRepository,
      absent: "`chart` is a path",
      change: .applied
    ) {
      "The https URL of a chart repository, or the `oci://` URL of a registry's directory."
    },
    .optional(
      "login",
      \.login,
      .record(start: RegistryCredentials(), login),
      absent: "none",
      change: .nextRun
    ) {
      "How your machine logs in to the repository."
    },
    chart.shownInExamples,
    .optional(
      "version",
      \.version,
      .chartVersion,
      absent: "required with `repository`",
      change: .limited("For a preset, [some steps](presets.md#versions).")
    ) {
      "The chart's exact version in the repository."
    },
    .optional(
      "digest",
      \.digest,
      .archiveDigest,
      absent: "the repository is trusted",
      change: .nextRun
    ) {
      "The SHA-256 digest that the chart's archive in the repository must have."
    },
    .conditional(
      "values",
      \.values,
      .oneOrList(of: valuesSource),
      none: [],
      absent: "the chart's defaults",
      change: .limited("An immutable field; delete that object first.")
    ) {
      "The chart's values, inline or in files that are relative to this file. Later ones override "
        + "earlier ones."
    },
    .optional(
      "podSecurity",
      \.podSecurity,
      Choices.podSecurity,
      absent: "the cluster's level",
      change: .applied
    ) {
      "The Pod Security level of the chart's namespace."
    },
    .defaulted("wait", \.waits, .bool, change: .nextRun) {
      "Whether `up` waits for the chart's pods before its hooks and the next chart."
    },
    .defaulted("beforePresets", \.precedesPresets, .bool, change: .nextRun) {
      """
      Whether the chart is installed before all presets, even the pod network. Use it for CRDs \
      that presets need.
      """
    },
    .optional(
      "ignoreFields",
      \.ignoredFields,
      .list(of: .record(start: ChartSpec.IgnoredFields(), ignored)),
      absent: "fields that operators seem to have written",
      change: .applied
    ) { "The fields of its objects that others may change: `up` keeps their live values." },
    .defaulted("crds", \.definitions, definitions, change: .applied) {
      "What happens to the chart's custom resource definitions."
    },
    .defaulted("managedBy", \.manager, manager, change: .applied) {
      "The tool that applies the chart. With another tool, `up` hands the objects over to it."
    },
  ]

  private static let valuesSource: Codec<ChartSpec.ValuesSource> = {
    let file: Codec<String> = .path("a file", example: "values.yaml")
    return Codec<ChartSpec.ValuesSource>(
      shape: .either(file.shape, .settings("a mapping", values: [:], example: ["replicas": 2])),
      read: { node, path, context in
        guard case .mapping = node.content else {
          return file.read(node, path, &context).map { .file($0) }
        }
        reportDuplicateKeys(in: node, path, &context)
        return .inline(node)
      },
      write: { $0.written }
    )
  }()

  private static func reportDuplicateKeys(
    in node: YAMLNode,
    _ path: SpecPath,
    _ context: inout DecodingContext
  ) {
    for (index, item) in node.items.enumerated() {
      reportDuplicateKeys(in: item, path[index], &context)
    }
    for entry in node.entries.isEmpty ? [] : context.entries(of: node, path) ?? [] {
      reportDuplicateKeys(in: entry.value, path[entry.key], &context)
    }
  }

  private static let login: [Field<RegistryCredentials>] = [
    .required("username", \.username, .registryUser, change: .nextRun) {
      "The user, or the name of the token."
    },
    .required(
      "passwordFile",
      \.passwordFile,
      .path("a file", example: "charts.password"),
      change: .nextRun
    ) {
      "A file that holds only the password or token, relative to this file."
    },
  ]

  private static let ignored: [Field<ChartSpec.IgnoredFields>] = [
    .required("kind", \.kind, .objectKind, change: .applied) { "The kind of the objects." },
    .optional("name", \.name, .objectName, absent: "all of that kind", change: .applied) {
      "The object's name."
    },
    .required("paths", \.paths, .distinct(Codec<String>.fieldPointer, minimum: 1), change: .applied)
    {
      "JSON pointers to the fields. `*` stands for each item of a list, and `~1` for a slash."
    },
  ]

  private static let manager = Codec.choice(of: "a tool") { (tool: ChartSpec.Manager) in
    switch tool {
    case .kubewright: "`up` installs, upgrades and removes it."
    case .helm: "You run `helm upgrade --install`."
    case .flux: "A HelmRelease of Flux applies it."
    case .argoCD: "An Application of Argo CD applies it."
    }
  }

  private static let definitions = Codec.choice(of: "a CRD policy") {
    (policy: ChartSpec.Definitions) in
    switch policy {
    case .upgrade: "CRDs are created and upgraded, but never downgraded."
    case .force: "CRDs are applied, even if the cluster has newer ones."
    case .skip: "You install the CRDs yourself."
    }
  }
}

extension Codec where Value == String {
  /// A release name; Helm allows 53 characters, which leaves room for the suffixes of charts.
  fileprivate static var releaseName: Self {
    word(
      "a name of lower-case letters, digits and dashes",
      example: "cilium",
      pattern: "^\(TextFormat.labelPattern)$",
      maximumLength: 53
    )
  }

  fileprivate static var objectKind: Self {
    word("a kind", example: "Deployment", pattern: "^[A-Z][A-Za-z0-9]*$")
  }

  fileprivate static var objectName: Self {
    word("an object's name", example: "web", pattern: "^[^\\s/]+$")
  }

  fileprivate static var fieldPointer: Self {
    text("a JSON pointer", example: "/spec/replicas", pattern: "^(/[^/]+)+$", maximumLength: 1024) {
      (text) throws(ParseError) in
      let parts: [Substring] = text.split(separator: "/")
      guard !parts.isEmpty, text == parts.map({ "/\($0)" }).joined() else { return nil }
      let isOwn: Bool = parts.count == 3 && ["labels", "annotations"].contains(parts[1])
      guard parts[0] != "metadata" || isOwn else {
        throw ParseError(
          "of the metadata, name one label or annotation: /metadata/labels/a.example~1b"
        )
      }
      return text
    }
  }

  fileprivate static var chartVersion: Self {
    word(
      "an exact version",
      example: "1.20.0",
      pattern: "^v?[0-9]+\\.[0-9]+\\.[0-9]+([-+][0-9A-Za-z.+-]+)?$"
    )
  }

  fileprivate static var chartRepository: Self {
    text(
      "an https or oci URL",
      example: "https://helm.cilium.io",
      pattern: "^(https?|oci)://[^\\s/@]+(/[^\\s]*)?$",
      maximumLength: 2048
    ) { (text) throws(ParseError) in
      guard let scheme = ["https://", "oci://", "http://"].first(where: text.hasPrefix) else {
        return nil
      }
      let authority = text.dropFirst(scheme.count).prefix { $0 != "/" }
      guard !authority.contains("@") else {
        throw ParseError("a URL with a password in it would be shown in plans: leave it out")
      }
      return !authority.isEmpty && text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F } ? text : nil
    }
  }
}

extension Codec where Value == Digest {
  fileprivate static var archiveDigest: Self {
    text(
      "a digest",
      example: "sha256:\(Digest(of: "test"))",
      pattern: "^sha256:[0-9a-f]{64}$",
      parse: { $0.hasPrefix("sha256:") ? Digest(hex: String($0.dropFirst(7))) : nil },
      write: { "sha256:\($0)" }
    )
  }
}
