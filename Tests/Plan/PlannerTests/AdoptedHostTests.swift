// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Testing
import Values

@testable import Planner
@testable import Spec

/// The first `up` after `adopt`, when hosts have no manifest.
@Suite struct AdoptedHostTests {
  private static func observedState(_ others: [Resource] = []) -> ObservedState {
    let config = File(path: RunningNode.config, text: "maxPods: 150\n", reason: "")
    let units: [Resource] = ["kubelet", "containerd"].map {
      .unit(Unit(name: "\($0).service", dependsOn: [config.id], reason: ""))
    }
    let pod: Resource = .staticPod(StaticPod(binary: "etcd", reason: ""))
    let previous: String =
      "apiVersion: kubelet.config.k8s.io/v1beta1\nclusterDomain: cluster.local\n"
    let observed: [ResourceID: Observation] = [
      config.id: Observation(
        exists: true,
        attributes: ["type": "file"],
        content: Array(previous.utf8)
      ),
      Planner.kubeletUnit: Observation(exists: true, attributes: ["active": "active"]),
    ]
    let desired: [Resource] = [.file(config), pod] + units + others
    var observedState = ObservedState(RunningNode().cluster)
    observedState.facts["a"] = RunningNode().facts
    observedState.hosts = [
      HostState("a", desired.map { StagedResource(.workers, $0) }, observed, [])
    ]
    observedState.running = RunningCluster(nodes: [.init(name: "a")])
    observedState.running?.nodes?[0].engine = .containerd
    return observedState
  }

  @Test(arguments: [(222, true), (150, false), (110, false)])
  func onlyALowerLimitOfPodsDrains(running: Int, drains: Bool) {
    let found = Self.observedState().hosts[0]
    let host = HostState("a", found.desired, found.observed, [], podLimit: running)
    #expect(host.changes.flatMap(\.disruptions) == (drains ? [.podLimit] : []))
  }

  @Test(arguments: [true, false]) func runningPodsKeepTheirAddresses(isNode: Bool) {
    let file = File(path: "/etc/cni/net.d/10-kubewright.conflist", text: "", reason: "")
    let found: HostState = Self.observedState([.file(file)]).hosts[0]
    let host = HostState("a", found.desired, isNode ? found.observed : [:], [])
    let copying: [Change] = host.changes.filter { $0.preparation.contains("networks/kubewright") }
    #expect(copying.map(\.id) == (isNode ? [file.id] : []))
  }

  @Test func ourOwnFileTellsTheLimitWithoutTheAPI() {
    let found = Self.observedState().hosts[0]
    let manifest = found.desired.map { ManifestEntry(id: $0.resource.id) }
    let host = HostState("a", found.desired, found.observed, manifest)
    #expect(host.changes.flatMap(\.disruptions) == [.podLimit])
  }

  @Test(arguments: [(false, false, 1), (true, false, 0), (false, true, 0)])
  func onlySwitchesGetANewBridge(isSwitch: Bool, hasIt: Bool, faults: Int) {
    let file = File(path: "/etc/cni/net.d/10-kubewright.conflist", text: "", reason: "")
    var observedState = Self.observedState([.file(file)])
    if isSwitch { observedState.cluster.hosts[0].profile = .eos }
    observedState.hosts[0].observed[file.id] = Observation(exists: hasIt)
    #expect(ImmutableSettingChecks.hostFaults(observedState).count == faults)
  }

  @Test(arguments: [[], ["etcd.service"]])
  func editsThatCutPodsOffAreRefused(replaced: [String]) {
    #expect(ImmutableSettingChecks.hostFaults(Self.observedState()).isEmpty)
    var observedState = Self.observedState([.unit(Unit(name: "flanneld.service", reason: ""))])
    observedState.manifests["a"] = replaced.map { ManifestEntry(id: Unit(name: $0, reason: "").id) }
    observedState.cluster.network.dnsDomain = "other.example"
    observedState.running?.nodes?[0].engine = .docker
    let faults: String = ImmutableSettingChecks.hostFaults(observedState).map(\.description)
      .joined()
    for text in ["pods run in docker", "cni.type flannel", "dnsDomain other.example"] {
      #expect(faults.contains(text))
    }
  }

  @Test func noTakeoverBeginsWithoutASnapshot() {
    #expect(AdoptionSnapshot(Self.observedState()).fault?.why == "no source has etcdctl")
    var observedState = Self.observedState([
      .file(File(path: EtcdSnapshots.script, text: "", reason: ""))
    ])
    #expect(AdoptionSnapshot(observedState).fault?.why == "etcd does not run on a")
    observedState.facts["a"]?.listening = [.init(port: 2379, binary: "etcd")]
    #expect(
      AdoptionSnapshot(observedState).fault == nil
        && AdoptionSnapshot(observedState).sources == ["a"]
    )
    // A run has ended the pod.
    observedState.facts["a"]?.listening = []
    observedState.facts["a"]?.paths = ["/var/lib/etcd/member"]
    observedState.manifests["a"] = [ManifestEntry(id: Planner.kubeletUnit)]
    #expect(
      AdoptionSnapshot(observedState).fault == nil && !AdoptionSnapshot(observedState).isResumed
    )
    observedState.hosts[0].changes = []
    #expect(AdoptionSnapshot(observedState).isResumed)
  }
}
