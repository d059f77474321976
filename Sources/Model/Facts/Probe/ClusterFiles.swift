// SPDX-License-Identifier: Apache-2.0

package import Values

/// The files and API responses collected on a host of a cluster that another installer created.
package struct ClusterFiles: Sendable, Equatable {
  /// The contents by name: `pod:etcd`, `service:etcd`, `kubelet`, `ca.key`, `nodes`.
  private var contents: [String: Sensitive] = [:]

  package static let script: String = script(["report"])

  /// Returns the script that a control plane runs to fetch the kubelet configurations of nodes.
  package static func script(forKubeletsOf nodes: [String]) -> String {
    script(["kubelets"] + nodes)
  }

  private static func script(_ words: [String]) -> String {
    Shell.library(PackageResources.existing_cluster_sh)
      + "\n{ main \(Shell.command(words)); exit; } </dev/null\n"
  }

  /// Reads the output of `script`.
  /// - Throws: `Failure` (`preflight`) if it is incomplete.
  package init(_ output: String) throws {
    let lines = output.split(separator: "\n")
    guard let start = lines.firstIndex(of: "kubewright-cluster 1"),
      let end = lines.lastIndex(of: "end"), start < end
    else {
      throw Failure(
        .preflight,
        "the host's report about its cluster is incomplete",
        remedy: "remove commands that print text from the login scripts on the host"
      )
    }
    for line in lines[(start + 1)..<end] {
      let words = line.split(separator: " ")
      guard words.count == 2, let bytes = Hex.decode(words[1].utf8) else { continue }
      contents[String(words[0])] = Sensitive(bytes)
    }
  }

  package init(_ contents: [String: String]) {
    self.contents = contents.mapValues { Sensitive($0) }
  }

  package subscript(name: String) -> Sensitive? { contents[name] }

  /// The names of the static pods, sorted.
  package var pods: [String] { names(after: "pod:") }

  /// Returns the names that begin with `prefix`, without the prefix, sorted.
  package func names(after prefix: String) -> [String] {
    contents.keys.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
      .sorted()
  }

  package mutating func add(_ other: Self) { contents.merge(other.contents) { $1 } }
}
