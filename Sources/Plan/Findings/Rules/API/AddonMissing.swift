// SPDX-License-Identifier: Apache-2.0

/// The API lacks an object of Kubewright's add-ons.
enum AddonMissing: Rule {
  static let name = "addon-missing"

  static func findings(in evidence: Evidence) -> [Finding] {
    (evidence.api.value?.missingObjects ?? []).map {
      Finding(
        .broken,
        .object(title: $0),
        "\($0) does not exist",
        remedies: [Remedies.up],
        assuming: [Remedies.up: .upInstalls]
      )
    }
  }
}
