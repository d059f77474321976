// SPDX-License-Identifier: Apache-2.0

import Resources
import Spec
import Values

/// Keeps the cluster's firewall rules in force on a switch.
///
/// EOS owns iptables, and drops packets by default. It writes its rules after rc.eos has run, and
/// again when an ACL changes. No public source says whether it then deletes other rules or puts its
/// own before them, so the network script repairs both.
enum SwitchFilter {
  static func applies(_ context: HostContext) -> Bool {
    context.isEOS && !NetworkScript.filters(context).isEmpty
  }

  /// Returns the network script's functions that keep the jumps to `filters` before EOS's rules.
  static func functions(for filters: [FilterTable]) -> String {
    let jumps: [String] = filters.filter { $0.table == "filter" }.map { "\($0.parent):\($0.chain)" }
    return "jumps=\(Shell.quote(jumps.joined(separator: " ")))\n\n"
      + Shell.library(PackageResources.switch_filter_sh) + "\n"
  }

  /// Returns `calls`, with one command that retries all calls up to the last change of the filter.
  static func retrying(_ calls: [String]) -> [String] {
    guard let last = calls.firstIndex(of: "start_order") else { return calls }
    return ["with_retries " + calls[...last].joined(separator: " ")] + calls[(last + 1)...]
  }

  /// A service that checks the rules every few seconds.
  ///
  /// While they are missing, the switch is cut off from the cluster. A timer would be too slow, or
  /// fill the log, which is in memory.
  static func watcher(_ context: HostContext) -> [Resource] {
    let reason = "Restores routes and filter rules after EOS has rewritten its own."
    let path = "/usr/local/libexec/kubewright-network-watch"
    let unit = UnitFile(
      name: "kubewright-routes-watch.service",
      description: "Missing routes and filter rules of the pod network",
      after: [PodRoutes.unit],
      command: [path, Layout.networkScript]
        + (ProxyRetry.applies(context) ? [ProxyRetry.verb] : []),
      service: UnitFile.alwaysRestarted
    )
    let text = String(decoding: PackageResources.network_watch_sh, as: UTF8.self)
    let files: [Resource] = [
      .file(File(path: path, text: text, mode: 0o755, reason: reason)),
      .file(unit.file(reason: reason)),
    ]
    return files + [.unit(Unit(name: unit.name, dependsOn: files.dependencies, reason: reason))]
  }
}
