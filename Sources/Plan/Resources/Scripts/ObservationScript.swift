// SPDX-License-Identifier: Apache-2.0

import Values

/// A script that prints the state of resources, batching many checks into one process.
package struct ObservationScript: Sendable {
  private struct Batch {
    var function: String
    var group: Int
    var items: [[String]] = []
  }

  private var batches: [Batch] = []
  private var functions: [String] = []

  /// The maximum number of items per call.
  ///
  /// The shell functions rebuild their argument list for each item, so long lists take quadratic
  /// time.
  private static let batchSize = 64

  /// Queues the arguments `item` for a batched call of `function`, whose source code is `shell`.
  mutating func add(_ item: [String], to function: String, definedBy shell: String) {
    if !functions.contains(shell) { functions.append(shell) }
    if let index = batches.lastIndex(where: { $0.function == function }) {
      if batches[index].items.count < Self.batchSize {
        batches[index].items.append(item)
        return
      }
    }
    batches.append(Batch(function: function, group: batches.count, items: [item]))
  }

  /// Adds the type, mode, owner and size of a path.
  mutating func stat(_ label: String, _ path: String) {
    add([label, path], to: "stat_paths", definedBy: Self.statPaths)
  }

  /// Adds the digest of a regular file, and its contents unless `shown` is their digest.
  mutating func digest(_ label: String, _ path: String, showingUnless shown: Digest?) {
    // Some versions of sha256sum escape such names, others print them on two lines.
    let odd = path.utf8.contains { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\\") }
    add(
      [label, shown?.hex ?? "-", path],
      to: odd ? "digest_odd_paths" : "digest_paths",
      definedBy: Self.digestPaths
    )
  }

  /// Returns the script; the labels are positions in `ids`.
  func text(ids: [ResourceID]) -> String {
    let names = ids.enumerated().map { "id \($0.offset) \($0.element.token)" }
    let table =
      names.isEmpty ? "" : "  printf '%s\\n' \(Shell.quote(names.joined(separator: "\n")))\n"
    let calls = batches.map { batch in
      let items = batch.items.map { "    " + Shell.command($0) }
      return "  \(batch.function) \\\n" + items.joined(separator: " \\\n") + " || exit 1\n"
    }
    return """
      #!/bin/sh
      # kubewright: prints the state of \(ids.count) resources, and changes nothing.
      # shellcheck disable=\(Shell.allowances)
      \(Shell.setting)
      \(Self.sha256)
      \(functions.joined(separator: "\n"))
      main() {
        state=\(HostScript.stateDirectory)
      \(table)\(calls.joined())  printf 'end\\n'
      }
      { main; exit; } </dev/null

      """
  }

  private static let statPaths = Shell.library(PackageResources.observe_paths_sh)

  private static let digestPaths = Shell.library(PackageResources.observe_contents_sh)

  private static let sha256 = Shell.library(PackageResources.sha256_sh)
}

extension Shell {
  /// The first statements of every script.
  static let setting = Shell.library(PackageResources.environment_sh)

  /// The shellcheck warnings that are suppressed in generated scripts.
  ///
  /// Quoted contents have `$`, quotes and backslashes (SC2016, SC1003, SC1111, SC1112, SC2028).
  /// Scripts call steps by name (SC2317, SC2329), and steps set variables for later ones (SC2034).
  /// Not every script passes arguments to every function (SC2119, SC2120).
  static let allowances =
    "SC2016,SC1003,SC1111,SC1112,SC2028,SC2034,SC2119,SC2120,SC2317,SC2329"
}
