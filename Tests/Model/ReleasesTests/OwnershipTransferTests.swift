// SPDX-License-Identifier: Apache-2.0

import Manifests
import Releases
import Spec
import Testing
import Values

struct OwnershipTransferTests {
  private static let cases: [(JSONValue, String?, ChartSpec.Manager?)] = [
    ([:], nil, nil),
    (["labels": ["app.kubernetes.io/managed-by": "Helm"]], nil, nil),
    ([:], "2026-05-01T11:59:59Z", nil),
    ([:], "2026-05-01T12:00:00Z", .helm),
    (["managedFields": .null], "2020-01-01T00:00:00Z", .helm),
    (["labels": ["helm.toolkit.fluxcd.io/name": "a"]], "2027-01-01T00:00:00Z", .flux),
    (["labels": ["kustomize.toolkit.fluxcd.io/name": "a"]], nil, .flux),
    (["annotations": ["argocd.argoproj.io/tracking-id": "a:/Service:b/c"]], nil, .argoCD),
    (["managedFields": [["manager": "argocd-controller"]]], nil, .argoCD),
    (["managedFields": [["manager": "kubectl-edit"]]], nil, nil),
  ]

  @Test(arguments: cases)
  func successor(_ metadata: JSONValue, _ revised: String?, _ tool: ChartSpec.Manager?) {
    let own: JSONValue = [
      "managedFields": [["manager": "kubewright", "time": "2026-05-01T12:00:00Z"]]
    ]
    let live = APIObject(["metadata": own.merging(metadata)], reason: "")
    #expect(live.successor(helmRevisedAt: revised) == tool)
  }

  @Test func ourFieldsJoinThoseOfTheTool() {
    func entry(_ manager: JSONValue, _ operation: JSONValue, _ fields: JSONValue) -> JSONValue {
      ["manager": manager, "operation": operation, "fieldsV1": ["f:data": fields]]
    }
    let other = entry("operator", "Update", ["f:c": [:]])
    let entries: JSONValue = [
      entry("helm", "Apply", ["f:a": [:]]), entry("kubewright", "Update", ["f:b": [:]]), other,
    ]
    let live = APIObject(["metadata": ["managedFields": entries]], reason: "").asMember
    let expected: JSONValue = [
      "labels": ["app.kubernetes.io/managed-by": "Helm"],
      "managedFields": [other, entry("helm", "Apply", ["f:a": [:], "f:b": [:]])],
    ]
    let after = live.content.merging(ChartSpec.Manager.helm.patch(receiving: live))
    #expect(after["metadata"] == expected)
  }
}
