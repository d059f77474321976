// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
package import Values

/// The key of the shared state, as the maintenance service gets it through the plan.
extension StateDirectory {
  /// Returns the key in a form that is the same in every state directory; nil without shared state.
  package func sharedKey() throws -> Sensitive? {
    try shared().map { Self.canonical(sharedKey: Array($0.key)) }
  }

  /// Sorts the fields of a key's JSON, because a changed file would restart the service.
  package static func canonical(sharedKey json: [UInt8]) -> Sensitive {
    Sensitive(JSONValue.parse(json)?.encoded ?? json)
  }

  /// Makes this directory open and store the shared state with the key in `file` from now on.
  /// - Throws: `Failure` if the file has no key, or if a run uses the directory.
  package func useSharedKey(in file: String) throws {
    let remedy: String = "run `kubewright up` on an operator's machine"
    let key: [UInt8] = try UserFile.bytes(file, limit: .smallFile, what: "key", remedy: remedy)
    guard JSONValue.parse(key) != nil else {
      throw Failure(.state, "\(file) lacks the key of the shared state", remedy: remedy)
    }
    guard try sharedKey() != Self.canonical(sharedKey: key) else { return }
    try withExtendedLifetime(lock(for: "the maintenance service")) {
      var record: SharedRecord =
        try shared() ?? SharedRecord(version: 0, digest: Digest(of: ""), key: Data())
      record.key = Data(key)
      try self.record(shared: record)
    }
  }
}
