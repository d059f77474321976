// SPDX-License-Identifier: Apache-2.0

import Values

/// An aggregated API is unavailable, which stops garbage collection.
enum ExtensionDown: Rule {
  static let name = "api-service-down"

  static func findings(in evidence: Evidence) -> [Finding] {
    (evidence.api.value?.deadExtensions ?? []).map { api in
      Finding(
        .broken,
        .object(title: api.service),
        "the API \(api.name) is unavailable, so no namespace can be deleted",
        evidence: [api.message],
        explains: [.discovery],
        remedies: [
          "repair the pods of its service \(api.namespace)/\(api.service)",
          "if it is left over, run `kubectl delete apiservice \(Shell.quote(api.name))`",
        ]
      )
    }
  }
}
