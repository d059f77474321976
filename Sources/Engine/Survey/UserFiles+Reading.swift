// SPDX-License-Identifier: Apache-2.0

package import Components
import Platform
package import Spec
import Values

extension UserFiles {
  /// - Throws: `Failures` (`invalidInput`) with every file that cannot be read.
  package init(reading files: [NamedFile]) throws {
    var contents: [String: [UInt8]] = [:]
    var faults: [Failure] = []
    for file in files {
      do {
        contents[file.path] = try UserFile.bytes(
          file.path,
          limit: .smallFile,
          what: "file",
          remedy: "create it, or correct its path in \(file.key)"
        )
      } catch {
        faults.append(error)
      }
    }
    guard faults.isEmpty else { throw Failures(faults) }
    self.init(contents)
  }
}
