// SPDX-License-Identifier: Apache-2.0

import Components
import Planner
import Platform
import Values

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

/// The migration from format 0, in which a directory had one JSON file for each kind of record.
///
/// Reading changes nothing. The first write creates `state.json`, and then retires the old files.
/// Until then the old files are authoritative, so both old and new Kubewright versions can continue
/// after an interruption.
struct LegacyState {
  let path: String

  /// Deliberately invalid files that stop Kubewright versions with format 0 from using the
  /// directory.
  ///
  /// Those versions would mistake missing files for a new cluster. They fail to decode these files
  /// instead, and their error quotes the `moved` message. `isRetired` compares the exact bytes, so
  /// the contents must never change.
  private static let barriers = [
    ("hosts.json", #"[{"name": "", "ssh": {"address": ""}, "nodeIP": "\#(moved)"}]"# + "\n"),
    ("pod-subnets.json", #"{"": "\#(moved)"}"# + "\n"),
  ]
  private static let moved = "keep this file, and install a newer Kubewright: see state.json"
  private static let others = [
    "other-nodes.json", "etcd-members.json", "node-marks.json", "eks.json", "checks.json",
  ]

  var isRetired: Bool {
    Self.barriers.contains {
      FileManager.default.contents(atPath: "\(path)/\($0)") == Data($1.utf8)
    }
  }

  /// Returns the record from the directory's format 0 files; nil if there are none.
  /// - Throws: `Failure` (`state`) if a file is damaged.
  func record() throws -> StateRecord? {
    let names = Self.barriers.map(\.0) + Self.others
    guard !isRetired, names.contains(where: { access("\(path)/\($0)", F_OK) == 0 }) else {
      return nil
    }
    var record = StateRecord()
    record.podSubnets = try read("pod-subnets.json") ?? [:]
    record.otherNodes = try read("other-nodes.json") ?? []
    record.etcd = try (read("etcd-members.json") as PreviousEtcd?)?.record ?? EtcdRecord()
    record.managedNodeLabels = try read("node-marks.json") ?? [:]
    record.hosts = try read("hosts.json") ?? []
    record.eks = try read("eks.json")
    record.hasPendingChecks = try (read("checks.json") as [String: Bool]?)?["arePending"] ?? false
    // In format 0, only the journal recorded which workers an unfinished run had changed.
    let unfinished = Journal.recent(in: path).reversed().prefix { $0.event != "done" }
    record.add(changedWorkers: unfinished.filter { $0.stage == "workers" }.compactMap(\.host))
    return record
  }

  /// Replaces the previous files, after `state.json` has their content.
  func retire() throws {
    for (name, text) in Self.barriers {
      try AtomicFile.update("\(path)/\(name)", to: Array(text.utf8))
    }
    for name in Self.others { unlink("\(path)/\(name)") }
  }

  private func read<Value: Decodable>(_ name: String) throws -> Value? {
    try JSONRecord.read("\(path)/\(name)")
  }
}

/// The content of etcd-members.json.
///
/// The next run reads the cluster ID from the hosts.
private struct PreviousEtcd: Decodable {
  var entrances: [String: EtcdInitialCluster]
  var isFormed: Bool
  var adoptedData: [String: String]?
  var learners: [String]?
  var release: KubernetesVersion?

  var record: EtcdRecord {
    let phase: EtcdPhase =
      switch (isFormed, entrances.isEmpty) {
      case (false, true): .none
      case (false, false): .bootstrapping
      case (true, true): .adopted
      case (true, false): .running
      }
    var record = EtcdRecord(phase, initialClusters: entrances, adoptedData: adoptedData)
    record.learners = learners
    record.release = release
    return record
  }
}
