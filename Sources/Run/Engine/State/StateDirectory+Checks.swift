// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Findings

extension StateDirectory {
  private static let checksName: String = "failed-checks.json"

  /// The last checks from this state directory, if some failed.
  package var failedChecks: FailedChecks? {
    FileManager.default.contents(atPath: "\(path)/\(Self.checksName)").flatMap {
      try? JSONDecoder().decode(FailedChecks.self, from: $0)
    }
  }

  /// Records failed checks, or clears them if nil; does nothing in a read-only directory.
  package func record(failedChecks: FailedChecks?) {
    if let data = failedChecks.flatMap({ try? JSONEncoder().encode($0) }) {
      try? write(Array(data), to: Self.checksName)
    } else {
      try? FileManager.default.removeItem(atPath: "\(path)/\(Self.checksName)")
    }
  }

  /// Whether an `up` finished its changes and failed its checks in the last ten minutes.
  ///
  /// After more time, a fault may be a new one that another `up` would repair.
  package var hasJustFailedChecks: Bool {
    let checks = try? FileManager.default.attributesOfItem(atPath: "\(path)/\(Self.checksName)")
    guard let end = checks?[.modificationDate] as? Date, let record = try? read() else {
      return false
    }
    return record.hasPendingChecks && record.unfinishedRun == nil && end.timeIntervalSinceNow > -600
  }
}
