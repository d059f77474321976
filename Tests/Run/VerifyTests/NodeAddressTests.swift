// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Testing
import Values

@testable import Spec
@testable import Verify

struct NodeAddressTests {
  @Test(
    arguments: [
      (.external, nil, true), (.external, "ExternalIP,InternalIP", false), (.hetzner, nil, false),
      (.hetzner, "InternalIP", true),
    ] as [(CloudProvider, String?, Bool)]
  )
  func clientsMustUseAPublicNodeIP(provider: CloudProvider, flag: String?, fails: Bool) {
    let host = HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 0xC000_0201), roles: [.worker])
    var cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: [host]
    )
    cluster.kubernetes.cloudProvider = provider
    cluster.controlPlane.apiServerFlags["kubelet-preferred-address-types"] = flag.map { [$0] }
    let addresses: JSONValue = [
      ["type": "ExternalIP", "address": "192.0.2.1"],
      ["type": "InternalIP", "address": "10.0.0.1"],
    ]
    let status: JSONValue = [
      "addresses": addresses, "conditions": [["type": "Ready", "status": "True"]],
      "nodeInfo": ["kubeletVersion": "v1.34.3"],
    ]
    let node: JSONValue = [
      "metadata": ["annotations": ["alpha.kubernetes.io/provided-node-ip": "192.0.2.1"]],
      "spec": ["providerID": "cloud://1"], "status": status,
    ]
    let problem: String? = ControlPlaneChecks.problem(
      of: NodeStatus(NodeView(node)),
      host,
      in: cluster
    )
    #expect(problem?.hasPrefix("the API server connects to 10.0.0.1") == (fails ? true : nil))
  }
}
