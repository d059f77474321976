// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import Testing
import Values

@testable import Findings

struct NodeUninitializedTests {
  /// The node b waits, and so does the DNS pod.
  private func findings(
    _ provider: CloudProvider,
    id: String? = "hcloud://7",
    age: Int64 = 300,
    readyPods: Int? = 1,
    log: String = ""
  ) -> [Finding] {
    var fixture = ClusterFixture()
    var cluster = fixture.evidence.cluster
    cluster.kubernetes.cloudProvider = provider
    fixture.evidence = Evidence(cluster, hosts: fixture.evidence.hosts)
    var spec: [String: JSONValue] = ["taints": [["key": .string(CloudProvider.taintKey)]]]
    spec["providerID"] = id.map(JSONValue.string)
    let created = JSONValue.string(Timestamp(seconds: 1000 - age).description)
    let node: JSONValue = ["metadata": ["creationTimestamp": created], "spec": .object(spec)]
    fixture["b"].node = NodeEvidence(NodeView(node))
    fixture.loseDNS(on: nil)
    var controller = readyPods.flatMap { count -> CloudController? in
      let workload: JSONValue = [
        "metadata": ["name": "x-cloud-controller-manager", "namespace": "kube-system"],
        "status": ["numberReady": .integer(count)],
      ]
      return CloudController(WorkloadView(workload), kind: "daemonset")
    }
    controller?.read(log: log)
    fixture.api?.cloudControllers = [controller].compactMap(\.self)
    return fixture.findings
  }

  @Test func theFindingHidesThePodsThatWait() {
    #expect(findings(.hetzner).map { "\($0.rule) \($0.severity)" } == ["node-uninitialized broken"])
    #expect(findings(.hetzner, age: 10).map(\.severity) == [.advice])
  }

  @Test func eachCauseHasItsRemedy() {
    #expect(findings(.hetzner, readyPods: nil).text.contains("fix: add your cloud's controller"))
    #expect(findings(.aws, readyPods: 0).text.contains("fix: compare its nodeSelector"))
    #expect(findings(.external, id: nil).text.contains("fix: set kubernetes.cloudProvider"))
    #expect(findings(.aws, id: nil).text.contains("which sets the provider ID"))
    #expect(findings(.hetzner).text.contains("HCLOUD_NETWORK"))
    #expect(findings(.none).text.contains("fix: run `kubectl taint node b"))
  }

  @Test func onlyTheLastErrorAboutTheNodeIsQuoted() {
    let log = """
      I0105 06:00:00.1 1 node_controller.go:236] error syncing 'b': first, requeuing
      I0105 06:00:01.1 1 node_controller.go:236] error syncing 'b': not found, requeuing
      I0105 06:00:02.1 1 node_controller.go:236] error syncing 'bb': other, requeuing
      I0105 06:00:03.1 1 cloud.go:1] the token is secret
      """
    #expect(
      findings(.hetzner, log: log).first?.evidence == [
        "the controller reports: not found, requeuing",
        "the controller must find the machine hcloud://7 with 10.0.0.2",
      ]
    )
  }

  @Test(arguments: [true, false])
  func anAutoscalerIsNoController(toleratesTaint: Bool) {
    let key = JSONValue.string(toleratesTaint ? CloudProvider.taintKey : "other")
    let pod: JSONValue = [
      "containers": [["args": ["--cloud-provider=linode"]]], "tolerations": [["key": key]],
    ]
    let found = CloudController(["spec": ["template": ["spec": pod]]], kind: "deployment")
    #expect((found != nil) == toleratesTaint)
  }
}
