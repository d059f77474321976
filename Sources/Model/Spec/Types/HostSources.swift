// SPDX-License-Identifier: Apache-2.0

import Values

/// The file and line of each key, for a spec that extends others.
struct KeyLocations: Sendable, Equatable {
  fileprivate var positions: [SpecPath: SourcePosition] = [:]

  init(_ context: DecodingContext? = nil) { positions = context?.places ?? [:] }

  /// Always true: source positions do not affect the equality of specs.
  static func == (_: Self, _: Self) -> Bool { true }
}

/// Where the values of a host are written: in `hostDefaults`, in its group, or in the host.
package struct HostSources: Sendable, Equatable {
  /// The spec section that defines each key and its children, by key path.
  var holders: [[String]: String] = [:]

  package internal(set) var group: String?

  static let own = "spec.hosts[]"
}

extension ClusterSpec {
  /// Returns a key like `spec.hosts[].labels` with its file and line, if the spec has several files.
  package func located(_ key: String, on host: HostSpec) -> String {
    let index: Int = hosts.firstIndex { $0.name == host.name } ?? 0
    let wanted: String = key.replacing(HostSources.own, with: SpecPath.host(index).description)
    guard let place = places.positions.first(where: { $0.key.description == wanted })?.value else {
      return key
    }
    return "\(key) (\(place.file):\(place.line))"
  }

  /// Records in each host where its values are written.
  mutating func recordSources(_ context: DecodingContext) {
    for index in hosts.indices { hosts[index].sources.group = context.groups[index] }
    for (path, origin) in context.origins {
      guard origin.host != nil, case .index(let index)? = path.steps.dropFirst(2).first else {
        continue
      }
      let keys = path.steps.compactMap { if case .key(let key) = $0 { key } else { nil } }
        .dropFirst(2)
      let holder = SpecPath(steps: origin.path.steps.dropLast(keys.count))
      hosts[index].sources.holders[Array(keys)] =
        origin.path == path ? HostSources.own : holder.description
    }
  }
}

extension HostSpec {
  /// Returns the spec key that supplies a host's value: `spec.groups.edge.runtime.engine`.
  ///
  /// `keys` is the value's key path within a host.
  package func source(of keys: [String]) -> String {
    let holder = keys.indices.reversed().lazy.compactMap { sources.holders[Array(keys[...$0])] }
    return "\(holder.first ?? HostSources.own).\(keys.reduce(SpecPath()) { $0[$1] })"
  }

  /// Returns the file's actual key for a pattern like `spec.hosts[].runtime.engine`; other keys are
  /// returned unchanged.
  package func source(ofKey key: String) -> String {
    let start = HostSources.own + "."
    guard key.hasPrefix(start), !key.contains(" ") else { return key }
    return source(of: key.dropFirst(start.count).split(separator: ".").map(String.init))
  }
}
