// SPDX-License-Identifier: Apache-2.0

import Components
import Essentials
import Facts
import PKI
import Spec
import TestSupport
import Testing
import Values

@testable import Planner

@Suite struct RestoreValidationTests {
  /// What `restore_prove` has printed for a cluster on lab hosts.
  private static let report = String(
    decoding: FileManager.default.contents(
      atPath: URL(filePath: #filePath).deletingLastPathComponent().path
        + "/../../Fixtures/restore-report.txt"
    ) ?? Data(),
    as: UTF8.self
  )

  struct Case: CustomTestStringConvertible {
    let testDescription: String
    let change: @Sendable (inout ClusterSpec, inout AvailableKeys) -> Void
  }

  private static func validation(_ change: (inout ClusterSpec, inout AvailableKeys) -> Void) throws
    -> (RestoreValidation, ClusterSpec)
  {
    let data = try #require(RestoreDataReport(report))
    var keys = AvailableKeys(active: ["key9"], retired: data.keys, authorities: data.authorities)
    var cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 1)),
      controlPlane: ControlPlaneSpec(),
      hosts: []
    )
    change(&cluster, &keys)
    let validation = RestoreValidation(
      of: .snapshot(host: "a", path: "/s.db"),
      data: data,
      keys: keys,
      recorded: nil,
      installed: nil,
      present: ["namespace/default", "namespace/new"]
    )
    return (validation, cluster)
  }

  @Test func thePlanNamesARegressedNodeThatTakesPodsAgain() throws {
    let (validation, cluster) = try Self.validation { cluster, _ in
      cluster.hosts = ["a", "new", "x", "y"].map {
        HostSpec(
          name: $0,
          ssh: SSHSpec(address: $0),
          nodeIP: IPAddress(raw: 1),
          roles: $0 == "a" ? [.etcd, .controlPlane] : [.worker]
        )
      }
    }
    var observedState = ObservedState(cluster)
    observedState.facts["new"] = HostFacts(hostname: "new")
    for host in ["a", "new", "x", "y"] { observedState.baselines[host] = Baseline(.reboot) }
    for host in ["a", "new", "x"] { observedState.baselines[host]?.harms = ["it burns"] }
    let now = Timestamp(seconds: 0)
    let record = try RestoreRecord(
      .snapshot(host: "a", path: "/s.db"),
      of: observedState,
      replacing: EtcdClusters([:], recorded: EtcdIdentity()),
      mayContinue: false,
      at: now
    )
    let warnings = try Planner.plan(observedState, restoring: record, validation, at: now).warnings
    #expect(
      warnings.filter { $0.contains("has stopped") } == [
        "x is schedulable after the restore, although a run has stopped there: it burns; "
          + "unless that is resolved, drain it afterwards"
      ]
    )
  }

  /// `key` is the token signing key on the only host; nil for a new machine.
  @Test(arguments: ["saved", "newer", nil] as [String?])
  func revokedKeysNeverReturnSilently(key: String?) throws {
    let (validation, cluster) = try Self.validation { cluster, _ in
      let roles: Set<Role> = [.etcd, .controlPlane]
      cluster.hosts = [
        HostSpec(name: "a", ssh: SSHSpec(address: "a"), nodeIP: IPAddress(raw: 1), roles: roles)
      ]
    }
    var facts = HostFacts(hostname: "a")
    facts.manifestCluster = key == nil ? nil : cluster.name
    facts.tokenKey = key.map { Digest(of: $0) }
    let keys = ObservedState.Keys(authority: Digest(of: "CA"), tokens: [Digest(of: "saved")])
    let observedState = ObservedState(cluster).with(facts: ["a": facts]).with(keys)
    let now = Timestamp(seconds: 0)
    let record = try RestoreRecord(
      .snapshot(host: "a", path: "/s.db"),
      of: observedState,
      replacing: EtcdClusters([:], recorded: EtcdIdentity()),
      mayContinue: false,
      at: now
    )
    let plan = try Planner.plan(observedState, restoring: record, validation, at: now)
    let unasked: [String] = plan.losses.filter(\.isSideEffect).map(\.name)
    #expect(unasked == (key == "newer" ? ["the hosts' token signing key"] : []))
    let warns: Bool = plan.warnings.contains { $0.contains("kubewright revoke") }
    #expect(warns == (key == nil))
  }

  @Test func thePlanSaysWhatComesBackAndWhatVanishes() throws {
    let (validation, cluster) = try Self.validation { _, _ in }
    try validation.check(for: cluster)
    let now = try #require(Timestamp(rfc3339: "2027-01-02T12:00:00Z"))
    #expect(
      validation.lines(at: now) == [
        "from      the snapshot /s.db", "written   2026-12-30T00:54:50Z, 3 days ago",
        "release   Kubernetes v1.34.3", "content   401 objects in 2 MiB",
        "Secrets   their keys are here: key1",
        "volumes   the data has none",
      ]
    )
    #expect(validation.losses.map(\.name) == ["writes to the API", "namespace/new"])
    #expect(validation.warnings(for: cluster).first?.contains("retired key") == true)
  }

  typealias Repeat = (last: RestoreSource, revision: Int?, next: RestoreSource, isRefused: Bool)

  private static let snapshot = RestoreSource.snapshot(host: "a", path: "/s.db")
  private static let backup = RestoreSource.backup(file: "b", data: Digest(of: "b"))
  private static let repeats: [Repeat] = [
    (snapshot, 976, snapshot, true),
    (snapshot, nil, snapshot, true),
    (snapshot, 975, snapshot, false),
    (snapshot, 977, snapshot, false),
    (snapshot, 976, .snapshot(host: "a", path: "/other.db"), false),
    (backup, nil, .backup(file: "renamed", data: Digest(of: "b")), true),
    (backup, nil, .backup(file: "b", data: Digest(of: "other")), false),
    (.member(host: "a"), nil, .member(host: "a"), false),
  ]

  /// The data has revision 976, and the operator's clock is a year behind or ahead.
  @Test(arguments: repeats, ["2025-12-30T00:00:00Z", "2027-12-30T00:00:00Z"])
  func onlyTheSameDataIsARepeat(row: Repeat, restored: String) throws {
    var (_, cluster) = try Self.validation { _, _ in }
    cluster.hosts = [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.etcd])]
    var record = try RestoreRecord(
      row.last,
      of: ObservedState(cluster),
      replacing: EtcdClusters([:], recorded: EtcdIdentity()),
      mayContinue: false,
      at: try #require(Timestamp(rfc3339: restored))
    )
    record.phase = .ended
    record.snapshotRevision = row.revision
    let stored = try JSONDecoder().decode(RestoreRecord.self, from: JSONEncoder().encode(record))
    let data = try #require(RestoreDataReport(Self.report))
    #expect((stored.refusalToRepeat(from: row.next, with: data) != nil) == row.isRefused)
  }

  @Test(arguments: [
    Case(testDescription: "from another cluster") { $1.authorities = [Digest(of: "other")] },
    Case(testDescription: "lacks their key") { $1.retired = [] },
    Case(testDescription: "an older minor") { spec, _ in
      spec.kubernetes.version = KubernetesVersion(1, 33, 4)
    },
    Case(testDescription: "service network") { spec, _ in
      spec.network.serviceCIDR = CIDR("10.200.0.0/16")!
    },
    Case(testDescription: "podCIDR") { spec, _ in spec.network.podCIDR = CIDR("10.201.0.0/16")! },
  ]) func unfitDataIsRefused(_ item: Case) throws {
    let (validation, cluster) = try Self.validation(item.change)
    let error = #expect(throws: (any Error).self) { try validation.check(for: cluster) }
    #expect(String(describing: error).contains(item.testDescription))
  }

  @Test func aSnapshotBesideTheStateOfAnotherClusterIsRefused() throws {
    let data = try #require(RestoreDataReport(Self.report))
    let validation = RestoreValidation(
      of: .backup(file: "a.db", data: Digest(of: "")),
      data: data,
      keys: AvailableKeys(active: data.keys, authorities: [Digest(of: "other")]),
      cameWithKeys: false,
      recorded: nil,
      installed: nil,
      present: nil
    )
    let (_, cluster) = try Self.validation { _, _ in }
    let failure = #expect(throws: Failure.self) { try validation.check(for: cluster) }
    #expect(failure?.what.contains("from another cluster") == true)
  }

  @Test func aReportThatIsCutOffIsNone() {
    #expect(RestoreDataReport(String(Self.report.prefix(Self.report.count / 2))) == nil)
  }

  @Test(arguments: [
    [0x12], [0x12, 5, 1], [0x12] + [UInt8](repeating: 0xff, count: 12), [0x13, 1],
  ])
  func damagedValuesReadAsEmpty(_ bytes: [UInt8]) {
    #expect(ProtobufMessage(value: Array("k8s\0".utf8) + bytes).text == "")
  }
}
