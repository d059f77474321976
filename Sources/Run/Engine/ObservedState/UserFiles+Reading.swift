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
        try Self.requireNoClusterKey(file)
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

  /// Rejects a file with keys from a state directory; its `.crt` files are public and allowed.
  private static func requireNoClusterKey(_ file: NamedFile) throws(Failure) {
    let parts: [Substring] = (RealPath.of(file.path) ?? "").split(separator: "/")
    let inner: ArraySlice<Substring> = parts.drop { $0 != ".kubewright" }.dropFirst(2)
    guard inner.contains(where: { $0 == "pki" || $0 == "admin.conf" || $0 == "shared.json" }),
      parts.last?.hasSuffix(".crt") == false
    else { return }
    throw Failure(
      .invalidInput,
      "\(file.key) names \(file.path), which contains a cluster's keys",
      why: "these keys must not leave the state directory",
      remedy: "for a kubeconfig with fewer permissions, run `kubewright kubeconfig --user NAME`"
    )
  }
}
