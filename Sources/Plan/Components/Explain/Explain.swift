// SPDX-License-Identifier: Apache-2.0

import Catalog
import Resources
import Spec
import Values

/// Explains why something is on a host: its purpose, the versions that have it, and the key of the
/// spec that sets it.
package enum Explain {
  /// Returns lines about a path, a resource as `plan` shows it (`sysctl:vm.overcommit_memory`,
  /// `kubelet.service`), a flag (`--audit-log-maxage`, optionally after its component), or a field
  /// of a configuration file (`conntrack.maxPerCore`).
  /// - Throws: `Failure` (`invalidInput`) if the host has nothing of that name, and the errors of
  ///   `DesiredState`.
  package static func answer(for subject: String, context: HostContext) throws -> [String] {
    let host = ExplainedHost(context: context, resources: try DesiredState.resources(for: context))
    var lines: [String] = []
    if subject.hasPrefix("/") {
      lines = host.path(subject)
    } else if let named = host.named(subject) {
      lines = named
    } else {
      let words = subject.split(separator: " ").map(String.init)
      let component = words.count > 1 ? words.first : nil
      let name = (words.last ?? "").drop { $0 == "-" }
      lines = host.flag(String(name), of: component)
      if lines.isEmpty { lines = host.field(String(name)) }
    }
    if ["conntrack", "hashsize"].contains(where: subject.contains), context.isWorker {
      lines += (lines.isEmpty ? [] : [""]) + ConntrackExplanation.lines(context)
    }
    if FirewallExplanation.subjects.contains(where: subject.contains) {
      lines += (lines.isEmpty ? [] : [""]) + FirewallExplanation.lines(context)
    }
    guard !lines.isEmpty else {
      throw Failure(
        .invalidInput,
        host: context.host.name,
        "this host has nothing called '\(subject)'",
        remedy:
          "name a path that `kubewright render` shows, a resource that `kubewright plan` shows, a "
          + "flag of a component that runs there, or a field of its configuration file"
      )
    }
    return lines
  }

  /// `since 1.19, deprecated in 1.21, up to 1.23 (source)`.
  static func history(_ record: VersionAvailability) -> String {
    var parts = [record.first.map { "since \($0)" } ?? "in every version from 1.11 on"]
    if let deprecated = record.deprecated { parts.append("deprecated in \(deprecated)") }
    if let last = record.last { parts.append("up to \(last)") }
    return "\(parts.joined(separator: ", ")) (\(record.source))"
  }

  static func lines(_ reason: ComponentSetting.Reason?, _ record: VersionAvailability?) -> [String]
  {
    var lines: [String] = []
    if let reason { lines.append("  \(reason.why)") }
    if let record { lines.append("  version: \(history(record))") }
    if let cis = reason?.cis { lines.append("  CIS: \(cis)") }
    if let key = reason?.specKey { lines.append("  set by: \(key)") }
    return lines
  }
}
