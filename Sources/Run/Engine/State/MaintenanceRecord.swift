// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// The record of the patches and reboots of `kubewright maintain`.
package struct PatchRecord: Sendable, Equatable, Codable {
  package enum Phase: String, Sendable, Codable {
    case idle, upgrading, rebooting
    /// A run has failed, and no further run starts until a user resumes patching.
    case halted
  }

  package var phase: Phase = .idle
  /// The last release that the service has begun to install.
  package var release: KubernetesVersion?
  /// The digest of the spec from which the last run began.
  package var spec: Digest?
  /// Why patching has halted.
  package var reason: String?

  package init() {}
}

extension StateRecord {
  /// Returns `spec` with the members of its open groups, and the last automatic patch.
  ///
  /// A host that the spec lists takes precedence over a member with the same name or address.
  package func completing(_ spec: ClusterSpec) -> ClusterSpec {
    var whole: ClusterSpec = spec
    let listed: [HostSpec] = spec.listedHosts
    let members: [HostSpec] = hosts.compactMap { known in
      guard let membership = known.membership, !known.isLeaving,
        !listed.contains(where: { $0.name == known.name || $0.nodeIP == known.nodeIP })
      else { return nil }
      return spec.openGroup(membership.group)?.member(
        known.name,
        at: known.nodeIP,
        hostKey: known.ssh.hostKey,
        providerID: membership.providerID,
        phase: membership.phase
      )
    }
    whole.hosts = listed + members
    let version: KubernetesVersion = spec.kubernetes.version
    if spec.maintenance.patches != nil, let patch = patching?.release, patch.minor == version.minor
    {
      whole.kubernetes.version = max(patch, version)
    }
    return whole
  }

  /// Forgets all but the last `count` removed members, and frees their pod subnets.
  ///
  /// A recent member may return with pods in its subnet, or need a `revoke`.
  fileprivate mutating func forgetDepartedMembers(keeping count: Int) {
    let all: Set<String> = Set((removedHosts ?? [:]).filter { $0.value.group != nil }.keys)
    let ordered: [String] = (departedMembers ?? []).filter(all.contains)
    let needed: [String] = hosts.map(\.name) + (revocation?.hosts ?? [])
    for name in ordered.dropLast(count) where !needed.contains(name) {
      removedHosts?[name] = nil
      podSubnets[name] = nil
    }
    departedMembers = Array(ordered.suffix(count))
  }
}

extension StateDirectory {
  /// Forgets the group members whose Nodes were deleted.
  ///
  /// The other hosts of `cluster` are marked as outdated, because they still have routes to these
  /// members.
  package func forgetMembers(_ names: [String], of cluster: ClusterSpec) throws {
    try update { record in
      record.set(outdatedHosts: cluster.hosts.map(\.name).filter { !names.contains($0) })
      record.forgetLeftovers(on: names)
    }
    for name in names { records.removeFacts(of: name) }
    try forgetHosts(names)
    let count: Int = cluster.openGroups.reduce(20) { $0 + $1.maximum }
    try update { $0.forgetDepartedMembers(keeping: count) }
  }
}
