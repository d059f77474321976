// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

@testable import Planner

/// A cluster of one host that runs, and the spec for its next `up`.
///
/// Its resources are texts by name: a path, a directory with a slash at its end, a unit, or `KIND:NAME`.
struct RunningNode {
  static let config = "/var/lib/kubelet/config.yaml"

  var cluster = ClusterSpec(
    name: "test",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 30, 1)),
    controlPlane: ControlPlaneSpec(),
    hosts: [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: Set(Role.allCases))]
  )
  var running = RunningCluster(
    releases: ["a": KubernetesVersion(1, 30, 1)],
    apiService: IPAddress("10.96.0.1")
  )
  var facts = HostFacts(hostname: "a", manifestCluster: "test")
  var previous: [String: String] = [:]
  var wanted: [String: String] = [:]
  /// Changes besides the removals.
  var changes: [Change] = []

  init() {
    for name in ["kubelet", "containerd", "kube-apiserver"] { has("\(name).service") }
    has(Self.config, "clusterDomain: \"cluster.local\"\n")
    has(
      "/etc/systemd/system/kube-apiserver.service",
      Self.unit(
        "service-cluster-ip-range=10.96.0.0/16",
        "service-node-port-range=30000-32767",
        "service-account-issuer=\(cluster.tokenIssuer)"
      )
    )
  }

  static func unit(_ flags: String...) -> String {
    "# Written by kubewright.\nExecStart=a" + flags.map { " \\\n  --\($0)" }.joined() + "\n\n"
  }

  var pods: String {
    get { cluster.network.podCIDRs.description }
    set { cluster.network.podCIDRs = PerFamily(text: newValue) ?? cluster.network.podCIDRs }
  }

  var services: String {
    get { cluster.network.serviceCIDRs.description }
    set { cluster.network.serviceCIDRs = PerFamily(text: newValue) ?? cluster.network.serviceCIDRs }
  }

  mutating func has(_ name: String, _ text: String = "") {
    previous[name] = text
    wanted[name] = ""
  }

  mutating func runsCRIO(_ settings: CRIOSpec) {
    has("crio.service")
    has("package:cri-o")
    has("/etc/crio/crio.conf.d/50-kubewright.conf", "[crio]\nstorage_driver = \"overlay\"\n")
    cluster.hosts[0].runtime.crio = settings
  }

  private static func resource(_ name: String) -> Resource {
    if name.hasSuffix("/") {
      return .directory(Directory(path: String(name.dropLast()), reason: ""))
    }
    if name.hasPrefix("/") { return .file(File(path: name, text: "", reason: "")) }
    if name.hasSuffix(".service") { return .unit(Unit(name: name, reason: "")) }
    return .package(Package(name: id(name).name, manager: "apt", reason: ""))
  }

  private static func id(_ name: String) -> ResourceID {
    let parts = name.split(separator: ":").map(String.init)
    return parts.count == 2 ? ResourceID(kind: parts[0], name: parts[1]) : resource(name).id
  }

  var observedState: ObservedState {
    var observed: [ResourceID: Observation] = [:]
    for (name, text) in previous {
      observed[Self.id(name)] =
        Observation(exists: true, attributes: ["stamp": "1"], content: Array(text.utf8))
    }
    let removals = previous.keys.filter { wanted[$0] == nil }.map {
      Change(id: Self.id($0), action: .remove, summary: "", reason: "")
    }
    var observedState = ObservedState(cluster)
    observedState.facts["a"] = facts
    observedState.running = running
    observedState.manifests["a"] = observed.keys.map { ManifestEntry(id: $0) }
    let desired = wanted.keys.map { StagedResource(.workers, Self.resource($0)) }
    observedState.hosts = [
      HostState(host: "a", desired: desired, observed: observed, changes: removals + changes)
    ]
    return observedState
  }

  func refusals() throws -> [String] {
    var observedState: ObservedState = self.observedState
    if APIServerSettingChecks(observedState).shrinksRanges {
      observedState = observedState.with(services: Self.services)
    }
    var found = MachineChecks.foreignHosts(observedState)
    for phase in [PreflightCheck.Phase.runningCluster, .resources, .plan] {
      found += try PreflightCheck.failures(phase, of: observedState, for: .up)
    }
    do {
      let subnets: [String: PerFamily<CIDR>?] = ["a": PerFamily(text: "10.244.0.0/24")]
      _ = try PodSubnets.allocate(for: cluster, recorded: subnets.compactMapValues(\.self))
    } catch let failure as Failure { found.append(failure) }
    return found.map(\.description)
  }

  private static let services = [
    service("shop", "web", ["clusterIP": "10.96.5.5", "ports": [["nodePort": 30080]]]),
    service("shop", "web", ["clusterIP": "None", "healthCheckNodePort": 31500]),
    // Its address is from a ServiceCIDR of the user.
    service("shop", "other", ["clusterIPs": ["10.200.0.1"]]),
    service("kube-system", ReservedNodePorts.name, ["ports": [["nodePort": 30001]]]),
  ]

  private static func service(_ namespace: String, _ name: String, _ spec: JSONValue)
    -> APIServerSettingChecks.Service
  {
    APIServerSettingChecks.Service([
      "metadata": ["namespace": .string(namespace), "name": .string(name)], "spec": spec,
    ])
  }
}
