// SPDX-License-Identifier: Apache-2.0

import Planner
import Resources
import Testing

@testable import Objects

struct PresetOutageTests {
  @Test(arguments: [
    ("DaemonSet.apps kube-system cilium", "pods lose their network"),
    ("Deployment.apps tigera-operator tigera-operator", "pods lose their network"),
    ("DaemonSet.apps metallb-system metallb-frr-k8s", "frrk8s: {enabled: true}"),
    ("ServiceAccount kube-system cilium", ""),
  ])
  func onlyADeletedWorkloadIsAnOutage(identity: String, text: String) {
    var change = ObjectChange(action: .remove, name: "", summary: "", reason: "")
    change.identity = identity
    let found = PresetOutages.warnings(of: [change]).map { $0.contains(text) }
    #expect(found == (text.isEmpty ? [] : [true]))
    // A hand-over is an update.
    change.action = .update
    #expect(PresetOutages.warnings(of: [change]).isEmpty)
  }
}
