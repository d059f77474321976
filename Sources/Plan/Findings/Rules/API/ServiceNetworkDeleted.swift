// SPDX-License-Identifier: Apache-2.0

import Values

/// A deleted ServiceCIDR remains while Services use it, but allocates no addresses to new Services.
enum ServiceNetworkDeleted: Rule {
  static let name: String = "service-network-deleted"

  static func findings(in evidence: Evidence) -> [Finding] {
    guard evidence.api.value?.hasDeletedServiceNetwork == true else { return [] }
    let patch: String = Shell.quote(#"{"metadata":{"finalizers":null}}"#)
    return [
      Finding(
        .broken,
        .object(title: name),
        "new Services get no address, because the ServiceCIDR kubernetes is being deleted",
        remedies: [
          "run `kubectl patch servicecidr kubernetes --type merge -p \(patch)`; the API server then "
            + "creates the ServiceCIDR again"
        ]
      )
    ]
  }
}
