// SPDX-License-Identifier: Apache-2.0

package import Components
import PKI
import Platform
package import Spec
import Values

extension RegistryFiles {
  /// Reads the certificate authorities and passwords of the registries.
  /// - Throws: `Failures` (`invalidInput`) with every file that is missing or invalid.
  package init(readFor registries: [RegistrySpec]) throws {
    self.init()
    var faults: [Failure] = []
    for registry in registries {
      authorities[registry.name] = try registry.caFile.flatMap { path in
        try Self.value(&faults) {
          let bytes = try Self.read(path, "certificate authority", of: registry)
          return try AuthorityBundle.read(bytes, path: path)
        }
      }
      passwords[registry.name] = try (registry.login?.passwordFile).flatMap { path in
        try Self.value(&faults) {
          try UserText.password(try Self.read(path, "password", of: registry), path: path)
        }
      }
    }
    guard faults.isEmpty else { throw Failures(faults) }
  }

  /// Returns the result of `body`; after a failure, adds it to `faults` and returns nil.
  private static func value<Value>(
    _ faults: inout [Failure],
    _ body: () throws -> Value
  ) throws -> Value? {
    do {
      return try body()
    } catch let failure as Failure {
      if !faults.contains(failure) { faults.append(failure) }
      return nil
    }
  }

  private static func read(
    _ path: String,
    _ what: String,
    of registry: RegistrySpec
  ) throws -> [UInt8] {
    let file = try SpecFile(
      path,
      limit: .smallFile,
      what: "\(what) of the registry \(registry.name) in",
      remedy: "create the file, or correct its path in spec.registries"
    )
    return UserText.utf8(file.bytes)
  }
}
