// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum AdmissionRules {
  static let all = [plugins, disabled]

  /// Plugins that need a configuration file.
  ///
  /// Source: plugin/pkg/admission/eventratelimit and imagepolicy of kubernetes.
  private static let configured: Set = ["EventRateLimit", "ImagePolicyWebhook"]

  static let fileFlag = "admission-control-config-file"

  private static let plugins = SpecRule(
    "The API server of that minor has each admission plugin, and a configuration file if one needs "
      + "it."
  ) { spec, context in
    let path = SpecPath("spec", "controlPlane", "admissionPlugins")
    guard context.isSound(SpecPath("spec", "kubernetes", "version")), context.isSound(path) else {
      return
    }
    let minor = spec.kubernetes.version.minor
    let known = Catalog.standard.admissionPlugins(at: minor)
    guard !known.isEmpty else { return }
    for (index, plugin) in spec.controlPlane.admissionPlugins.enumerated() {
      if !known.contains(plugin) {
        context.error(
          path[index],
          absence(of: plugin, at: minor),
          suggestion: NearestSpelling.of(plugin, among: known.sorted())
        )
      } else if configured.contains(plugin), spec.controlPlane.apiServerFlags[fileFlag] == nil {
        context.error(
          path[index],
          "\(plugin) needs a configuration file: name it in the API server's flag \(fileFlag)"
        )
      }
    }
  }

  /// Checks the disabled admission plugins; a plugin of another minor may stay in the list while
  /// the cluster is upgraded.
  private static let disabled = SpecRule(
    "Each disabled admission plugin exists in at least one minor version."
  ) {
    spec,
    context in
    let path = SpecPath("spec", "controlPlane", "disabledAdmissionPlugins")
    guard context.isSound(path) else { return }
    for (index, plugin) in spec.controlPlane.disabledAdmissionPlugins.enumerated()
    where Catalog.standard.record(ofAdmissionPlugin: plugin) == nil {
      context.error(path[index], "no API server has an admission plugin '\(plugin)'")
    }
  }

  private static func absence(of plugin: String, at minor: Minor) -> String {
    let lacks = "the API server of Kubernetes \(minor) has no admission plugin '\(plugin)'"
    guard let record = Catalog.standard.record(ofAdmissionPlugin: plugin) else { return lacks }
    if let last = record.last, last < minor { return "\(lacks): it was removed after \(last)" }
    if let first = record.first, minor < first { return "\(lacks): it was added in \(first)" }
    return lacks
  }
}
