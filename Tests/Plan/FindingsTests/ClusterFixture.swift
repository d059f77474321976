// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import Values

@testable import Findings

/// A healthy cluster that a test makes sick: a, b and c have etcd, a the API, and b and c nodes.
struct ClusterFixture {
  var evidence: Evidence
  var api: APIEvidence? = APIEvidence()
  private var lines: [String: String] = [:]

  /// `workers` have no etcd.
  init(workers: [String] = [], offsite: OffsiteSpec? = nil) {
    let hosts = ["a", "b", "c"].enumerated().map { index, name in
      HostSpec(
        name: name,
        ssh: nil,
        nodeIP: IPAddress(raw: 0x0A00_0001 + UInt32(index)),
        roles: workers.contains(name) ? [.worker] : [.etcd, name == "a" ? .controlPlane : .worker]
      )
    }
    var cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: hosts
    )
    cluster.offsite = offsite
    evidence = Evidence(cluster, hosts: hosts.map(HostEvidence.init))
    for host in hosts {
      say(
        host.name,
        "time 1000\netcd data\nmemory 900000\ndisk /var/log 9 rw 4096 1000000 500000 0 0"
      )
      for service in cluster.services(on: host) { say(host.name, "unit \(service.unit) active ok") }
      member(host.name) { _ in }
      if host.name != "a" { self[host.name].node = NodeEvidence(NodeView(.null)) }
    }
  }

  subscript(name: String) -> HostEvidence {
    get { evidence.hosts[index(name)] }
    set { evidence.hosts[index(name)] = newValue }
  }

  private func index(_ name: String) -> Int { evidence.hosts.prefix { $0.name != name }.count }

  /// Adds lines to the output of a host's script.
  mutating func say(_ host: String, _ text: String, without previous: String = "") {
    if !previous.isEmpty { lines[host]?.replace(previous, with: "") }
    lines[host, default: ""] += text + "\n"
    self[host].answer = .given(HostSample(lines[host] ?? "", during: 1000...1001))
  }

  mutating func member(_ host: String, metrics: String = "", _ edit: (inout MemberEvidence) -> Void)
  {
    var member = MemberEvidence(metrics: Array(metrics.utf8), quota: 100 << 20)
    edit(&member)
    self[host].member = .given(member)
  }

  /// Turns a host into a member of the group `pool`; call it before any other change.
  mutating func makeMember(_ name: String) {
    var group = OpenGroup()
    group.name = "pool"
    var cluster = evidence.cluster
    cluster.openGroups = [group]
    let address = self[name].spec.nodeIP
    let spec = group.member(name, at: address, hostKey: nil, providerID: nil, phase: .joined)
    cluster.hosts[index(name)] = spec
    var host = HostEvidence(spec)
    host.node = self[name].node
    evidence = Evidence(cluster, hosts: evidence.hosts.map { $0.name == name ? host : $0 })
  }

  mutating func kill(_ host: String) {
    self[host].answer = .failed(Failure(.unreachable, "no route"))
    self[host].member = .unasked
    self[host].node?.isReady = false
  }

  mutating func damage(_ host: String) {
    say(
      host,
      "unit etcd.service activating unknown\nsnapshot 910 /var/lib/etcd-snapshots/etcd-1.db"
    )
    self[host].member = .unasked
    self[host].logs["etcd.service"] = ["panic: freepages: failed to get all reachable pages"]
  }

  /// Raises the alarm CORRUPT; each letter stands for the data of a member.
  mutating func corrupt(_ data: String) {
    for (host, letter) in zip(["a", "b", "c"], data) {
      member(host) {
        $0.isCorrupt = true
        $0.hash = Digest(of: String(letter))
      }
    }
    loseAPI()
  }

  mutating func loseAPI() {
    api = nil
    self["a"].server = .failed(Failure(.step, "[-]etcd failed"))
    say("a", "unit kube-scheduler.service activating unknown")
    for host in ["b", "c"] { self[host].node = nil }
  }

  mutating func restartMembers(as reply: String) {
    for host in ["a", "b", "c"] {
      say(host, "unit etcd.service activating \(reply)")
      self[host].member = .unasked
    }
    loseAPI()
  }

  mutating func loseDNS(on node: String?) {
    var addon = APIEvidence.Addon(["metadata": ["name": "coredns"]])
    addon.problem = Failure(.step, host: node, "crashes")
    api?.addons = [addon]
  }

  mutating func conflict(_ kind: HostConflict.Kind, on host: String = "b") {
    self[host].conflicts.append(
      HostConflict(kind, Failure(.preflight, "it collides", remedy: "mend it"))
    )
  }

  /// Adds a pod on b that does not start.
  mutating func stick(
    _ namespace: String,
    _ spec: JSONValue = [:],
    reason: String = "FailedCreatePodSandBox"
  ) {
    let pod: JSONValue = ["metadata": ["namespace": .string(namespace)], "spec": spec]
    self["b"].node?.stuckPods.append(StuckPod(PodView(pod), reason: reason, message: "no"))
  }

  /// Adds a pod of a DaemonSet on b, which has not been ready for some `seconds`.
  mutating func injectFault(agent: Bool, _ state: SystemPod.State, for seconds: Int64 = 0) {
    let time = JSONValue.string(Timestamp(seconds: 1000 - seconds).description)
    let pod: JSONValue = [
      "spec": ["hostNetwork": .bool(agent)],
      "status": ["conditions": [["type": "Ready", "lastTransitionTime": time]]],
    ]
    let problem = Failure(.step, "it crashes", remedy: "read its log")
    self["b"].node?.systemPods.append(
      SystemPod(PodView(pod), of: "kube-system/net", state, problem)
    )
  }

  /// Lets b, c and d try a pod on a host, or a service.
  mutating func attempt(_ host: String?, failingFrom failing: String) {
    evidence.probes += ["b", "c", "d"].map {
      TrafficProbe(from: $0, to: "\(host ?? "dns")", on: host, works: !failing.contains($0))
    }
  }

  mutating func failChecks(on host: String) {
    evidence.failedChecks = FailedChecks(
      count: 13,
      host: host,
      involving: 13,
      examples: [],
      time: Timestamp(seconds: 0)
    )
  }

  var findings: [Finding] {
    var evidence = evidence
    if let api { evidence.api = .given(api) }
    return evidence.findings
  }
}

extension ClusterFixture {
  mutating func maintain(_ change: (inout MaintenanceEvidence) -> Void) {
    var found = MaintenanceEvidence()
    found.silentSeconds = 0
    change(&found)
    evidence.maintenance = found
  }
}
