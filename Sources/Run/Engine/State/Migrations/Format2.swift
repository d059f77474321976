// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Format 2 has the keys that early records of format 1 lack, and `directory` for `folder` in specs.
///
/// It also has safe defaults for keys of the spec, which a cluster of format 1 does not get.
enum Format2 {
  private static let changedDefaults: [String] = [
    "controlPlane.podSecurity", "network.policy", "network.podFirewall",
    "network.allowCloudMetadata",
  ]

  static func record(from old: JSONValue) -> JSONValue {
    var record: [String: JSONValue] = old.object
    record["format"] = .integer(2)

    if let before = old["agreedSpec"]?.string {
      let after: String = spec(from: before)
      record["agreedSpec"] = .string(after)
      // An unfinished patch continues only with the spec from which it began.
      if var patching = old["patching"]?.object, patching["spec"]?.string == Digest(of: before).hex
      {
        patching["spec"] = .string(Digest(of: after).hex)
        record["patching"] = .object(patching)
      }
    }

    let etcd: JSONValue? = old["etcd"]
    if etcd?["phase"]?.string != "none" || etcd?["isAbandoned"]?.bool == true {
      let applied: String = old["agreedSpec"]?.string ?? ""
      let kept: [String] = changedDefaults.filter { !SpecReader.sets($0, in: applied) }
      record["keptDefaults"] = .strings(kept)
    }

    // A run that did not record this may have changed the servers.
    if let unfinished = old["unfinishedRun"], !unfinished.isNull {
      var run: [String: JSONValue] = unfinished.object
      run["hasChangedServers"] = .bool(run["hasChangedServers"]?.bool ?? true)
      record["unfinishedRun"] = .object(run)
    }

    // The members whose order was not recorded count as the oldest.
    let removed: [String: JSONValue] = old["removedHosts"]?.object ?? [:]
    let ordered: [String] = (old["departedMembers"]?.array ?? []).compactMap(\.string)
    let members: Set<String> = Set(removed.filter { $0.value["group"]?.string != nil }.keys)
    let unordered: [String] = members.subtracting(ordered).sorted()
    if !unordered.isEmpty { record["departedMembers"] = .strings(unordered + ordered) }

    return .object(record)
  }

  static func spec(from text: String) -> String {
    SpecReader.text(text, renamingSource: "folder", to: "directory")
  }
}
