// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Testing
import Values

@testable import Planner

@Suite struct ContainerdSourceTests {
  private static func cluster(_ source: ContainerdSpec.Source, at minor: Int = 36) -> ClusterSpec {
    var host = HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 0x0A00_0001), roles: [.worker])
    host.runtime.containerd.source = source
    return ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, minor, 0)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: [host]
    )
  }

  private static func change(_ id: ResourceID, _ action: Change.Action) -> Change {
    Change(id: id, action: action, summary: "", reason: "")
  }

  @Test(
    arguments: [
      ("rocky 9", nil, 34, true), ("rocky 9", "2.3.1", 36, false), ("rocky 9", nil, 22, false),
      ("debian 13", nil, 34, false), ("debian 13", nil, 35, true),
      ("debian 13", "2.2.1", 36, true), ("debian 13", "2.3.0", 37, false),
      ("ubuntu 24.04", "1.7.12", 37, true), ("fedora 44", nil, 37, false),
    ] as [(String, String?, Int, Bool)]
  )
  func initChoosesTheProject(system: String, own: String?, minor: Int, isChosen: Bool) {
    var facts = HostFacts(hostname: "a", packageManager: .dnf, containerdVersion: own)
    let words = system.split(separator: " ").map(String.init)
    facts.osID = words[0]
    facts.osVersion = words[1]
    #expect(ContainerdChecks.prefersProject(facts, at: Minor(1, minor)) == isChosen)
    facts.tools["dockerd"] = "/usr/bin/dockerd"
    #expect(!ContainerdChecks.prefersProject(facts, at: Minor(1, minor)))
  }

  @Test(arguments: ContainerdSpec.Source.allCases)
  func theRemedyForAnOldContainerdWorks(source: ContainerdSpec.Source) {
    let cluster = Self.cluster(source, at: 38)
    let facts = HostFacts(hostname: "a", containerdVersion: "1.6.20")
    let advice =
      ContainerdChecks.faults(of: cluster.hosts[0], in: cluster, facts: facts).map(\.remedy)
      + [ContainerdChecks.untestedWarning(cluster: cluster, facts: ["a": facts])]
    #expect(
      advice.compactMap { $0?.contains("source to project") }
        == (source == .project ? [] : [true, true])
    )
  }

  @Test(arguments: [
    (Change.Action.create, "1.6.20", true, 0), (.create, "9.0.0", true, 1),
    (.create, "9.0.0", false, 1),
    (.update, "9.0.0", true, 0), (.remove, "1.6.20", true, 1), (.remove, "1.6.20", false, 0),
  ])
  func runningPodsGetNoOlderContainerd(action: Change.Action, own: String, runs: Bool, faults: Int)
  {
    var observedState = ObservedState(Self.cluster(.project))
    observedState.facts["a"] = HostFacts(hostname: "a", containerdVersion: own)
    observedState.facts["a"]?.paths = runs ? [Probe.projectContainerd] : []
    observedState.hosts = [
      HostState(
        host: "a",
        desired: [],
        observed: [:],
        changes: [Self.change(UpstreamContainerd.daemon, action)]
      )
    ]
    #expect(ContainerdChecks.sourceFaults(observedState).count == faults)
  }

  @Test(arguments: ContainerdSpec.Source.allCases)
  func aDropInWouldStartThePreviousBinary(source: ContainerdSpec.Source) {
    var facts = HostFacts(hostname: "a")
    facts.setup = HostSetup()
    facts.setup?.dropIns = ["/etc/systemd/system/containerd.service.d/override.conf"]
    let faults = Preflight.faults(cluster: Self.cluster(source), facts: ["a": facts])
    #expect(faults.contains { $0.what.contains("drop-ins") } == (source == .project))
  }

  @Test(arguments: [
    (Change.Action.create, "containerd", 1), (.create, "kubelet", 0), (.update, "containerd", 0),
  ])
  func aDropInStopsTheChangeOfANode(action: Change.Action, unit: String, faults: Int) {
    var observedState = ObservedState(Self.cluster(.project))
    observedState.facts["a"] = HostFacts(hostname: "a")
    observedState.facts["a"]?.setup = HostSetup()
    observedState.facts["a"]?.setup?.dropIns = [
      "/etc/systemd/system/\(unit).service.d/override.conf"
    ]
    let changes = [Self.change(UpstreamContainerd.daemon, action)]
    observedState.hosts = [HostState(host: "a", desired: [], observed: [:], changes: changes)]
    #expect(ContainerdChecks.sourceFaults(observedState).count == faults)
  }

  @Test func onlyARunningNodeIsDisrupted() {
    var plan = HostPlan(host: "a", changes: [Self.change(UpstreamContainerd.daemon, .create)])
    #expect(plan.disruptions == [.runtimeSource])
    plan.changes.append(Self.change(Planner.kubeletUnit, .start))
    #expect(plan.disruptions == [])
  }
}
