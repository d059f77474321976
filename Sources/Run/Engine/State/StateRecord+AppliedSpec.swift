// SPDX-License-Identifier: Apache-2.0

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
    return spec
  }
}
