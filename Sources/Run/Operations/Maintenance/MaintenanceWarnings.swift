// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Planner
import Spec
import Values

/// The warnings of a plan about automatic patches, open groups and the unattended service.
struct MaintenanceWarnings: Sendable {
  let session: ClusterSession
  let record: StateRecord

  private var cluster: ClusterSpec { session.cluster }

  var ofPatch: [String] {
    guard let patch = record.patching?.release, patch.minor == cluster.kubernetes.version.minor,
      patch > session.addresses.spec.kubernetes.version
    else { return [] }
    let effect: String =
      patch == cluster.kubernetes.version
      ? "the cluster keeps" : "without maintenance.patches, this plan undoes"
    return [
      "\(effect) the automatic patch \(patch); to put it into the spec, set kubernetes.version"
    ]
  }

  func ofEdits(after previous: ClusterSpec?) -> [String] {
    let keys: [String] = [MaintenanceService.warning, Offsite.warning].compactMap {
      $0(previous, cluster)
    }
    guard var before = previous, !before.openGroups.isEmpty else { return keys }
    for (index, host) in before.hosts.enumerated() where host.nodeIP == .unspecified {
      before.hosts[index].nodeIP =
        record.hosts.first { $0.name == host.name }?.nodeIP ?? .unspecified
    }
    let hasMoved: Bool = JoinScript.servers(of: before) != JoinScript.servers(of: cluster)
    // Compare the paths of keys as they are written, because `previous` has no directory.
    let now: ClusterSpec =
      SpecReader.read(text: session.specText ?? "", file: "").unchecked ?? cluster
    let shared: [(old: OpenGroup, new: OpenGroup)] = now.openGroups.compactMap { group in
      before.openGroup(group.name).map { (old: $0, new: group) }
    }
    // The plan itself authorizes a generated key on the members.
    let hasOtherKey: Bool = before.maintenance.generatesKey != now.maintenance.generatesKey
    if now.maintenance.generatesKey { before.maintenance.service = nil }
    let logins: [String] = shared.filter { before.logins(of: $0.old) != now.logins(of: $0.new) }
      .map {
        "existing members of \($0.new.name) keep their SSH keys: run the new join.sh on them, or "
          + "replace them"
      }
    let isEdited: Bool =
      hasOtherKey || !logins.isEmpty || shared.contains { $0.old.providerID != $0.new.providerID }
      || shared.contains { !Set($0.new.networks).isSubset(of: $0.old.networks) }
    return keys + (hasMoved || isEdited ? cluster.userDataNotice : []) + logins
  }
}

extension ClusterSpec {
  /// Returns the user that the group's user data authorizes, and the keys or their files.
  fileprivate func logins(of group: OpenGroup) -> [String?] {
    let keys: [String?] =
      group.authorizedKeys.isEmpty ? [group.template.ssh?.identityFile] : group.authorizedKeys
    return [group.user, maintenance.service?.identityFile] + keys
  }

  /// The lines for a plan that invalidates the user data of open groups.
  var userDataNotice: [String] {
    guard !openGroups.isEmpty else { return [] }
    return [
      "Open groups need new user data afterwards: "
        + "run `kubewright render --format cloud-init`."
    ]
  }
}
