// SPDX-License-Identifier: Apache-2.0

import Values

/// Format 1 has one record, where format 0 had a file for each kind of record.
enum Format1 {
  /// `files` has the content of each file by its name, and the journal's last entries as `journal`.
  static func record(from files: JSONValue) -> JSONValue {
    // In format 0, only the journal recorded which workers an unfinished run had changed.
    let journal: [JSONValue] = files["journal"]?.array ?? []
    let unfinished: [JSONValue] = Array(journal.reversed().prefix { $0["event"]?.string != "done" })
    let workers: [String] = unfinished.filter { $0["stage"]?.string == "workers" }
      .compactMap { $0["host"]?.string }
    var record: [String: JSONValue] = [:]
    record["format"] = .integer(1)
    record["podSubnets"] = files["pod-subnets.json"] ?? .object([:])
    record["otherNodes"] = files["other-nodes.json"] ?? .array([])
    record["etcd"] = etcd(from: files["etcd-members.json"])
    record["managedNodeLabels"] = files["node-marks.json"] ?? .object([:])
    record["hosts"] = files["hosts.json"] ?? .array([])
    record["eks"] = files["eks.json"]
    record["hasPendingChecks"] = files["checks.json"]?["arePending"] ?? .bool(false)
    record["changedWorkers"] = .strings(Set(workers).sorted())
    return .object(record)
  }

  /// The next run reads the cluster ID from the hosts.
  private static func etcd(from file: JSONValue?) -> JSONValue {
    let blank: JSONValue = ["isFormed": false, "entrances": [:]]
    let old: JSONValue = file ?? blank
    var etcd: [String: JSONValue] = [:]
    // A damaged file gets no phase, so that its record is refused.
    if let isFormed = old["isFormed"]?.bool {
      let hasMembers: Bool = old["entrances"]?.object.isEmpty == false
      let phase: String =
        switch (isFormed, hasMembers) {
        case (false, false): "none"
        case (false, true): "founding"
        case (true, false): "adopted"
        case (true, true): "running"
        }
      etcd["phase"] = .string(phase)
    }
    etcd["identity"] = .object(["replaced": .array([])])
    etcd["initialClusters"] = old["entrances"]
    for key in ["adoptedData", "learners", "release"] { etcd[key] = old[key] }
    return .object(etcd)
  }
}
