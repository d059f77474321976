// SPDX-License-Identifier: Apache-2.0

import Planner
package import Spec
import Values

extension StateRecord {
  /// Returns the spec that was applied last, with its paths as written; nil if none is recorded.
  ///
  /// The spec describes what runs, so it need not pass the rules of this Kubewright version.
  /// - Throws: `Failure` (`state`) if the stored text cannot be decoded.
  package func appliedSpec() throws -> ClusterSpec? {
    guard let text = agreedSpec else { return nil }
    let result: SpecResult = SpecReader.read(text: text, file: "agreedSpec")
    guard let spec = result.unchecked else {
      throw Failure(
        .state,
        "the spec in state.json is damaged",
        why: result.diagnostics.first?.description,
        remedy: JSONRecord.remedy
      )
    }
    return spec.keeping(keptDefaults ?? [])
  }

  /// Returns the applied spec with its text, unless it may describe another cluster or an old one.
  ///
  /// That is so during a restore, and if the record came from a backup, without its hosts.
  package func runningSpec() throws -> (spec: ClusterSpec, text: String)? {
    guard unfinishedRestore == nil, let text = agreedSpec, let spec = try appliedSpec() else {
      return nil
    }
    let known: Set<String> = Set(hosts.map(\.name))
    // The record never lists the local machine.
    guard spec.hosts.contains(where: { $0.ssh == nil || known.contains($0.name) }) else {
      return nil
    }
    return (spec, text)
  }
}
