// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// The functions that fill, check and remove chains.
extension NetworkScript {
  /// The functions for the node chain, which the host fills from the shared list of node addresses.
  static func nodeFunctions(_ context: HostContext) -> String {
    let list = Layout.nodeList
    return """
      nodes() { grep -\(context.cluster.network.isIPv6 ? "" : "v")F : \(list); }

      \(Shell.library(PackageResources.node_rules_sh))

      """
  }

  static func filterFunctions(_ filters: [FilterTable]) -> String {
    let tables = ["filter", "nat", "mangle"].compactMap { table -> String? in
      let chains = filters.filter { $0.table == table }
      guard !chains.isEmpty else { return nil }
      let declared = chains.map { ":\($0.chain) - [0:0]" }
      let rules = chains.flatMap { filter in
        filter.rules.map { "-A \(filter.chain) \($0.iptables)" }
      }
      return (["*\(table)"] + declared + rules + ["COMMIT"]).joined(separator: "\n")
    }
    let jumps = filters.map { "  jump \($0.table) \($0.parent) \($0.chain)" }
    let held = filters.flatMap { filter in
      ["  held \(filter.table) \(filter.parent) -j \(filter.chain) || return 1"]
        + filter.rules.map {
          "  held \(filter.table) \(filter.chain) \($0.iptables) || return 1"
        }
    }
    let removals = filters.map { "  drop \($0.table) \($0.parent) \($0.chain)" }
    return """
      # Declaring a chain empties it; a table changes whole or not at all.
      rules() {
        cat <<'EOF'
      \(tables.joined(separator: "\n"))
      EOF
      }

      start_filters() {
        rules | restore
      \(jumps.joined(separator: "\n"))
      }

      check_filters() {
      \(held.joined(separator: "\n"))
      }

      stop_filters() {
      \(removals.joined(separator: "\n"))
      }

      """
  }
}
