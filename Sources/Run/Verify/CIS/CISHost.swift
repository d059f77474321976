// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// The results of the script `cis.sh` on a host.
struct CISHost: Sendable {
  struct Path: Sendable {
    let mode: String
    let owner: String
    let name: String
  }

  private(set) var running: Set<String> = []
  /// By their labels.
  private(set) var paths: [String: [Path]] = [:]
  private(set) var provider: String?
  /// The flags, by component and then by name.
  private var flags: [String: [String: [String]]] = [:]
  private var configurations: [String: JSONValue] = [:]

  /// Parses the untrusted output, and ignores malformed lines.
  init(_ output: String) {
    var texts: [String: String] = [:]
    for line in output.split(separator: "\n") {
      func words(_ count: Int) -> [String]? {
        let all: [Substring] = line.split(
          separator: " ",
          maxSplits: count,
          omittingEmptySubsequences: false
        )
        return all.count == count + 1 ? all.dropFirst().map(String.init) : nil
      }
      switch line.prefix(while: { $0 != " " }) {
      case "running": running.formUnion(words(1) ?? [])
      case "provider": provider = words(1)?.first
      case "flag":
        if let word = words(3) {
          flags[word[0], default: [:]][word[1], default: []].append(word[2])
        }
      case "config": if let word = words(2) { texts[word[0], default: ""] += word[1] + "\n" }
      case "path":
        guard let word = words(4) else { continue }
        paths[word[0], default: []].append(Path(mode: word[1], owner: word[2], name: word[3]))
      default: continue
      }
    }
    configurations = texts.compactMapValues { try? YAMLReader.document($0, file: "")?.value }
  }

  /// The values of a repeated flag are concatenated if the flag is a list; otherwise the last value
  /// wins.
  func flag(_ name: String, of component: String, isList: Bool) -> String? {
    flags[component]?[name].flatMap { isList ? $0.joined(separator: ",") : $0.last }
  }

  /// Returns a field such as `authorization.mode`, formatted as a flag value.
  func field(_ path: String, of component: String) -> String? {
    let keys: [String] = path.split(separator: ".").map(String.init)
    guard let value = keys.reduce(configurations[component], { $0?[$1] }), value != .null else {
      return nil
    }
    return (value.array.isEmpty ? [value] : value.array).map { $0.string ?? $0.scalarText }
      .joined(separator: ",")
  }

  func gate(_ name: String, of component: String) -> String? {
    let gates: [Substring] = (flag("feature-gates", of: component, isList: true) ?? "").split(
      separator: ","
    )
    return gates.last { $0.hasPrefix("\(name)=") }.map { String($0.dropFirst(name.count + 1)) }
      ?? field("featureGates.\(name)", of: component)
  }
}
