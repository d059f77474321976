// SPDX-License-Identifier: Apache-2.0

import Platform
package import Spec
import Values

/// The user and the password for a chart's repository.
package struct ChartCredentials: Sendable {
  let username: String
  let password: Sensitive

  /// - Throws: `Failure` (`invalidInput`) if the file is missing or holds no password.
  package init(_ login: RegistryCredentials) throws {
    let file: SpecFile = try SpecFile(
      login.passwordFile,
      limit: .smallFile,
      what: "password of a chart repository in",
      remedy: "create the file, or correct its path in spec.charts"
    )
    username = login.username
    password = try UserText.password(UserText.utf8(file.bytes), path: login.passwordFile)
  }

  /// Returns the environment in which Helm keeps its credentials in `directory`, and nowhere else.
  static func environment(in directory: PrivateDirectory) throws -> [String: String?] {
    // The dummy entry is needed: with no entries, Helm would store the password in the user's
    // keychain.
    let registries: String = "\(directory.path)/registries.json"
    try directory.write(#"{"auths": {"none.invalid": {}}}"#, to: registries)
    return [
      "HELM_REGISTRY_CONFIG": registries,
      "HELM_REPOSITORY_CONFIG": "\(directory.path)/repositories.yaml",
      "HELM_REPOSITORY_CACHE": "\(directory.path)/indexes",
    ]
  }
}
