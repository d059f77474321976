// SPDX-License-Identifier: Apache-2.0

import Facts
import Manifests
import Testing
import Values

@testable import Findings
@testable import Spec

struct UntrustedPodTests {
  private static let sandbox = HandlerSpec(name: "untrusted", type: .kata)
  private static let crio = RuntimeSpec(engine: .crio, handlers: [sandbox])
  private static let oldCRIO = RuntimeSpec(
    engine: .crio,
    version: Minor(1, 11),
    handlers: [sandbox]
  )
  private static let gpu = RuntimeSpec(handlers: [
    sandbox, HandlerSpec(name: "gpu", type: .custom, kernel: .host),
  ])

  /// A runtime, the pod's RuntimeClass and its phase, and whether the pod has the host's kernel.
  private static let cases: [(RuntimeSpec, String?, String, Bool)] = [
    (crio, nil, "Running", true), (crio, nil, "Pending", true), (crio, nil, "Succeeded", false),
    (crio, "untrusted", "Running", false), (oldCRIO, nil, "Running", false),
    (gpu, "gpu", "Running", true), (gpu, nil, "Running", true),
    (RuntimeSpec(), nil, "Running", true),
  ]

  @Test func anEKSNodeHasItsRecordedName() {
    var fixture = ClusterFixture()
    var facts = HostFacts(hostname: "b")
    fixture["b"].facts = facts
    facts.instance = InstanceIdentity(
      id: "i-0123456789abcdef0",
      type: "m5.large",
      zone: "eu-west-1b",
      region: "eu-west-1",
      address: IPAddress(raw: 0x0A01_0203),
      hostname: "ip-10-1-2-3"
    )
    fixture["b"].recordedFacts = facts
    fixture.api?.untrustedPods = [["spec": ["nodeName": "ip-10-1-2-3"]]]
    #expect(fixture.findings.map(\.rule) == ["pod-not-sandboxed"])
  }

  @Test(arguments: cases)
  func aPodOnTheHostsKernelIsBroken(
    runtime: RuntimeSpec,
    runtimeClass: String?,
    phase: String,
    isExposed: Bool
  ) {
    var fixture = ClusterFixture()
    fixture["b"].spec.runtime = runtime
    let pod: JSONValue = [
      "metadata": [
        "namespace": "shop", "name": "web",
        "annotations": ["io.kubernetes.cri-o.TrustedSandbox": "false"],
      ],
      "spec": ["nodeName": "b", "runtimeClassName": runtimeClass.map(JSONValue.string) ?? .null],
      "status": ["phase": .string(phase)],
    ]
    fixture.api?.untrustedPods = [PodView(pod)]
    let expected = isExposed ? ["b: runs the untrusted pod shop/web outside its sandboxes"] : []
    #expect(fixture.findings.map(\.title) == expected)
    #expect(fixture.findings.isBroken == isExposed)
  }
}
