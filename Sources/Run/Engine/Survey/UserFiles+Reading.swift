// SPDX-License-Identifier: Apache-2.0

package import Components
import Platform
package import Spec
import Values

extension UserFiles {
  /// - Throws: `Failures` (`invalidInput`) with every file that cannot be read.
  package init(reading files: [NamedFile]) throws {
    var contents: [String: [UInt8]] = [:]
    var decrypted: [String: [UInt8]] = [:]
    var faults: [Failure] = []
    for file in files {
      do throws(Failure) {
        let stored = try UserFile.bytes(
          file.path,
          limit: .smallFile,
          what: "file",
          remedy: "create it, or correct its path in \(file.key)"
        )
        contents[file.path] = stored
        guard file.use != .copiedAsItIs else { continue }
        let opened = try SpecFile(stored: stored, path: file.path, what: "file")
        decrypted[file.path] = opened.decrypted?.reveal()
      } catch {
        var fault = error
        if contents[file.path] != nil, file.use == .copied {
          let other = "to copy the file as it is, set `decrypt: false` in \(file.key)"
          fault.remedy = fault.remedy.map { "\($0); \(other)" }
        }
        faults.append(fault)
      }
    }
    guard faults.isEmpty else { throw Failures(faults) }
    self.init(contents, decrypted: decrypted)
  }
}
