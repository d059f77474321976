// SPDX-License-Identifier: Apache-2.0

import Catalog
import Testing
import Values

@Suite struct APIRemovalTests {
  @Test(arguments: [
    ("flowcontrol.apiserver.k8s.io/v1beta3 FlowSchema", 31, nil),
    ("flowcontrol.apiserver.k8s.io/v1beta3 FlowSchema", 32, "1.32 flowcontrol.apiserver.k8s.io/v1"),
    ("flowcontrol.apiserver.k8s.io/v1beta1 FlowSchema", 29, "1.26 flowcontrol.apiserver.k8s.io/v1"),
    ("extensions/v1beta1 Ingress", 16, nil), ("extensions/v1beta1 Deployment", 16, "1.16 apps/v1"),
    ("extensions/v1beta1 PodSecurityPolicy", 24, "1.16 policy/v1beta1"),
    ("extensions/v1beta1 PodSecurityPolicy", 25, "1.16 -"),
    ("networking.k8s.io/v1beta1 ServiceCIDR", 32, nil),
  ])
  func theSuccessorExistsInTheRelease(object: String, minor: Int, expected: String?) {
    let words = object.split(separator: " ").map(String.init)
    let found = APIRemoval(apiVersion: words[0], kind: words[1], at: Minor(1, minor))
    #expect(found.map { "\($0.minor) \($0.successor ?? "-")" } == expected)
  }
}
