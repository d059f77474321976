// SPDX-License-Identifier: Apache-2.0

import Values

/// Finds the spec changes that `up` alone does not fully apply.
package enum DeferredChanges {
  /// Returns a warning for each such key, which says how to finish its change.
  package static func warnings(from previous: ClusterSpec, to wanted: ClusterSpec) -> [String] {
    let old = ClusterModel.codec.write(previous)
    let new = ClusterModel.codec.write(wanted)
    return warnings(ClusterModel.shapes, at: "", old, new).distinct
      + remainingClasses(from: previous, to: wanted)
  }

  /// Kubewright deletes no object of an EKS cluster, whose other workers may need it.
  private static func remainingClasses(from previous: ClusterSpec, to wanted: ClusterSpec)
    -> [String]
  {
    func handlers(of cluster: ClusterSpec) -> Set<String> {
      Set(cluster.hosts.flatMap(\.runtime.handlers).map(\.name))
    }
    guard wanted.isEKS else { return [] }
    return handlers(of: previous).subtracting(handlers(of: wanted)).sorted().map {
      "the RuntimeClass \($0) stays in the EKS cluster. If no other worker has that handler, run "
        + "`kubectl delete runtimeclass \($0)`."
    }
  }

  private static func warnings(
    _ fields: [FieldShape],
    at path: String,
    _ before: JSONValue?,
    _ after: JSONValue?
  ) -> [String] {
    fields.flatMap { field -> [String] in
      let old = field.value(in: before)
      let new = field.value(in: after)
      guard old != new else { return [] }
      let key: String = path + field.key
      var found: [String] = []
      if let (text, scope) = field.change.deferral, scope.covers(old, new) {
        found.append("the change of \(key) is not complete after `up`. \(text)")
      }
      switch field.shape {
      case .record(let inner): found += warnings(inner, at: "\(key).", old, new)
      case .list(.record(let inner), _):
        // Added and removed items have no previous value to keep.
        let previous = Dictionary(grouping: old?.array ?? []) { $0["name"]?.string }
        for item in new?.array ?? [] {
          guard let name = item["name"]?.string, let twin = previous[name]?.first else { continue }
          found += warnings(inner, at: "\(key)[].", twin, item)
        }
      default: break
      }
      return found
    }
  }
}

extension FieldShape {
  /// Returns the key's value; an omitted mapping has the defaults of its keys.
  fileprivate func value(in mapping: JSONValue?) -> JSONValue? {
    if mapping == nil, case .defaulted(let usual) = presence { return usual }
    return mapping?[key]
  }
}

extension KeyChangeEffect.Scope {
  fileprivate func covers(_ old: JSONValue?, _ new: JSONValue?) -> Bool {
    switch self {
    case .every: true
    case .removal: new == nil || (old?.array ?? []).contains { new?.array.contains($0) == false }
    case .settings(let names): names.contains { old?[$0] != new?[$0] }
    }
  }
}
