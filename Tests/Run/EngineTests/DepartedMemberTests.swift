// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Findings
import Manifests
import PKI
import Spec
import TestSupport
import Testing
import Values

@testable import Engine

/// What members of open groups leave behind.
struct DepartedMemberTests {
  private let scratch: Scratch
  private let state: StateDirectory
  private var cluster: ClusterSpec

  init() throws {
    scratch = try Scratch()
    state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "c")
    try state.create()
    let text = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: c}
      spec:
        kubernetes: {version: v1.34.1}
        hosts: [{name: a, ssh: {address: a}, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}]
        groups: {pool: {join: {networks: [192.0.2.0/24], max: 3}}}
      """
    cluster = try #require(SpecReader.read(text: text, file: "c.yaml").spec)
  }

  private func member(_ name: String) -> HostSpec {
    cluster.openGroups[0]
      .member(
        name,
        at: IPAddress(raw: 0xC000_0202),
        hostKey: "key",
        providerID: nil,
        phase: .joined
      )
  }

  @Test func theRecordKeepsOnlyTheLastMembers() throws {
    let subnet = try #require(CIDR("10.244.1.0/24"))
    for number in (100..<140).reversed() {
      try state.record(knownHosts: [KnownHost(member("m\(number)"))].compactMap(\.self))
      try state.update {
        $0.podSubnets["m\(number)"] = PerFamily(subnet)
        $0.add(changedWorkers: ["m\(number)"])
      }
      try state.forgetMembers(["m\(number)"], of: cluster)
    }
    let record = try state.read()
    let last = (100..<123).map { "m\($0)" }
    #expect(record.removedHosts?.keys.sorted() == last && record.podSubnets.keys.sorted() == last)
    #expect(record.changedWorkers.isEmpty)
    #expect(record.wasMember("m100", hostKey: "key") && !record.wasMember("m100", hostKey: "new"))
  }

  @Test mutating func aSuccessorGetsNewKeys() async throws {
    cluster.hosts.append(member("m.example"))
    let store = PKIStore(directory: state.pki)
    let before = try await store.ensure(cluster: cluster).bundle.leaves
    try store.removeKubeletKeys(except: ["a"])
    let kept = try await store.load(cluster: cluster).bundle.leaves
    let own: Set<LeafName> = [.kubeletClient(host: "m.example"), .kubeletServer(host: "m.example")]
    #expect(Set(before.keys).subtracting(kept.keys) == own)
    let after = try await store.ensure(cluster: cluster).bundle.leaves
    #expect(Set(before.keys.filter { before[$0]?.key != after[$0]?.key }) == own)
  }

  @Test func theJournalDropsItsOlderHalf() async throws {
    let journal = Journal(in: state, run: "1")
    for number in 0..<50 {
      await journal.add(.ok, subject: "\(number)", detail: String(repeating: "a", count: 100_000))
    }
    let lines = try scratch.text(of: ".kubewright/c/journal.jsonl").utf8.split(separator: 10)
    #expect((20..<42).contains(lines.count) && lines.allSatisfy { $0.first == UInt8(ascii: "{") })
    #expect(Journal.recent(in: state.path).last?.subject == "49")
  }

  @Test(arguments: [
    ("topology.kubernetes.io/zone", "csi", true), ("topology.ebs.csi.aws.com/zone", "csi", true),
    ("kubernetes.io/hostname", "csi", false), ("topology.kubernetes.io/zone", "local", false),
  ])
  func aCloudDiskIsNotLocal(key: String, source: String, isZonal: Bool) throws {
    let term: JSONValue = ["matchExpressions": [["key": .string(key), "operator": "Exists"]]]
    let spec: JSONValue = .object([
      "claimRef": ["name": "data"], source: ["path": "/data"],
      "nodeAffinity": ["required": ["nodeSelectorTerms": [term]]],
    ])
    #expect(NodeVolume(["spec": spec], among: [])?.isZonal == isZonal)
  }

  @Test(arguments: [
    ("kubewright-manifest 1 c\n", "m", false), ("kubewright-manifest 1 c\n", "other", true),
    ("kubewright-manifest 1 c\ndamaged\n", "m", true), ("damaged\n", "m", true),
    ("kubewright-manifest 1 other\n", "other", false), ("kubewright-manifest 2 c\n", "m", false),
  ])
  func onlyDamagedRecordsOfThisClusterAreMended(manifest: String, name: String, isMended: Bool) {
    let identity = MachineIdentity(id: "ab", host: name)
    let script = MemberScripts.mend(manifest: manifest, identity: identity, of: "m", in: "c")
    #expect((script != nil) == isMended && script?.contains("damaged") != true)
  }
}
