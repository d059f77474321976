// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Resources
import Spec
import Testing
import Values

@Suite struct PolicyEnforcementTests {
  private static let changes: [(Change.Action, Bool, PolicyEngine, String?)] = [
    (.start, true, .kubeRouter, "begin"), (.remove, true, .none, "cease"),
    (.start, false, .kubeRouter, nil), (.remove, false, .kubeRouter, nil),
    (.restart, true, .kubeRouter, nil),
  ]

  @Test(arguments: changes)
  func thePlanNamesPolicies(action: Change.Action, stays: Bool, engine: PolicyEngine, verb: String?)
  {
    let unit = ResourceID(kind: "unit", name: "kube-router.service")
    let host = HostState(
      host: "a",
      desired: [],
      observed: [ResourceID(kind: "unit", name: "kubelet.service"): Observation(exists: stays)],
      changes: [Change(id: unit, action: action, summary: "", reason: "")]
    )
    let change = PolicyEnforcement([host], engine: engine)
    let expected = verb.map { "these NetworkPolicy objects \($0) to apply: a/x, b/y" }
    #expect(change?.warning(about: ["b/y", "a/x"]) == expected)
    #expect(change?.warning(about: []) == nil)
  }

  @Test(arguments: [(Architecture.x86, "", "32-bit x86"), (Architecture.amd64, "ip_set", "ip_set")])
  func workersMustBeAbleToRunIt(architecture: Architecture, module: String, why: String) {
    var facts = HostFacts(hostname: "a")
    facts.architecture = architecture
    facts.lacksForProxy = [module]
    var cluster = SpecExample.spec(hosts: [
      HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 0xC000_020B), roles: Set(Role.allCases))
    ])
    for engine in PolicyEngine.allCases {
      cluster.network.policy = engine
      let reasons = Preflight.faults(cluster: cluster, facts: ["a": facts]).compactMap(\.why)
      #expect(reasons.contains { $0.contains(why) } == (engine == .kubeRouter))
    }
  }

  @Test(arguments: [("iptable_mangle", true), ("ip6table_mangle", false)])
  func protectionsNeedTheTableMangle(module: String, isNeeded: Bool) {
    var facts = HostFacts(hostname: "a")
    facts.lacksForProxy = [module]
    var cluster = SpecExample.spec(hosts: [
      HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 0xC000_020B), roles: Set(Role.allCases))
    ])
    func isRefused() -> Bool {
      Preflight.faults(cluster: cluster, facts: ["a": facts]).contains {
        $0.what.contains("mangle")
      }
    }
    #expect(isRefused() == isNeeded)
    cluster.network.policy = .none
    cluster.network.hasPodFirewall = false
    #expect(isRefused() == isNeeded)
    cluster.network.allowsCloudMetadata = true
    #expect(!isRefused())
  }

  @Test(arguments: [
    (20, CNIType.bridge, ProxyMode.iptables, true), (21, .flannel, .ipvs, false),
    (21, .none, .iptables, true), (21, .bridge, .userspace, true),
  ])
  func theSpecMustAllowIt(minor: Int, cni: CNIType, mode: ProxyMode, isRefused: Bool) {
    var cluster = SpecExample.spec(hosts: [
      HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 0xC000_020B), roles: Set(Role.allCases))
    ])
    cluster.kubernetes.version = KubernetesVersion(1, minor, 1)
    cluster.network = NetworkSpec(cni: cni, proxyMode: mode)
    cluster.network.policy = .kubeRouter
    let keys = SpecReader.read(text: cluster.text, file: "c.yaml").diagnostics.map(\.keyPath)
    #expect(keys.contains("spec.network.policy") == isRefused)
  }
}
