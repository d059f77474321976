// SPDX-License-Identifier: Apache-2.0

/// The API fails to admit a new pod, usually because it cannot call a webhook.
enum PodsRejected: Rule {
  static let name: String = "pods-rejected"

  static func findings(in evidence: Evidence) -> [Finding] {
    guard let why = evidence.api.value?.podError else { return [] }
    return [
      Finding(
        .broken,
        .scheduling,
        "the API cannot create pods",
        evidence: [why],
        remedies: [
          "a webhook fails or does not respond; repair its pods or its certificate, or delete it: "
            + "`kubectl get mutatingwebhookconfigurations,validatingwebhookconfigurations`"
        ] + Remedies.logs(ofServer: "kube-apiserver", in: evidence)
      )
    ]
  }
}
