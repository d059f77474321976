// SPDX-License-Identifier: Apache-2.0

import Values

/// A component runs and may hold its lease, but the API denies its requests.
enum PermissionsMissing: Rule {
  static let name: String = "permissions-missing"

  static func findings(in evidence: Evidence) -> [Finding] {
    let missing: [Permission] = evidence.api.value?.missingPermissions ?? []
    guard !missing.isEmpty else { return [] }
    return [
      Finding(
        .broken,
        .object(title: name),
        "permissions are missing for \(missing.map(\.component).brief)",
        evidence: missing.prefix(3).map {
          "\($0.user) may not \($0.verb) \($0.resource.drop { $0 != "/" }.dropFirst())"
        },
        explains: [.scheduling] + LeaderMissing.binaries.map { .leader(binary: $0) },
        repair: Remedies.up + ", which restores missing roles and bindings",
        remedies: []
      )
    ]
  }
}
