// SPDX-License-Identifier: Apache-2.0

package import Values

/// A group of workers that machines can join on their own.
package struct OpenGroup: Sendable, Equatable {
  package var name: String = ""
  package var networks: [CIDR] = []
  package var maximum: Int = 1
  /// The minutes after which an unresponsive member is removed.
  package var removeAfter: Int = 30
  /// The authorized SSH keys; if empty, the public key of the group's `ssh.identityFile`.
  package var authorizedKeys: [String] = []
  /// A shell command that prints the provider ID of a machine.
  package var providerID: String?
  /// The settings of every member, without a name and addresses.
  package var template: HostSpec = HostSpec(name: "", ssh: nil, nodeIP: .unspecified, roles: [])

  package init() {}

  package var user: String { template.ssh?.user ?? "root" }

  package func member(
    _ name: String,
    at address: IPAddress,
    hostKey: String?,
    providerID: String?,
    phase: Membership.Phase
  ) -> HostSpec {
    var host: HostSpec = template
    host.name = name
    host.nodeIPs = PerFamily(address)
    host.roles = [.worker]
    host.ssh = SSHSpec(
      address: address.description,
      port: template.ssh?.port,
      user: user,
      identityFile: template.ssh?.identityFile,
      hostKey: hostKey,
      jump: template.ssh?.jump
    )
    if let providerID { host.kubelet.flags["provider-id"] = [providerID] }
    host.membership = Membership(group: self.name, providerID: providerID, phase: phase)
    return host
  }
}

/// Marks a host that has joined an open group, and that no file lists.
package struct Membership: Sendable, Equatable, Codable {
  package enum Phase: String, Sendable, Codable {
    case joining
    /// The host is joining, and still has the state of an earlier node.
    case returning
    case joined
  }

  package let group: String
  package let providerID: String?
  package var phase: Phase
}

extension HostSpec {
  /// False only for a member of an open group whose setup is incomplete.
  package var hasJoined: Bool { membership?.phase ?? .joined == .joined }
}

extension ClusterSpec {
  /// The hosts of the file.
  package var listedHosts: [HostSpec] { hosts.filter { $0.membership == nil } }

  /// The hosts that have joined open groups.
  package var members: [HostSpec] { hosts.filter { $0.membership != nil } }

  package func openGroup(_ name: String) -> OpenGroup? { openGroups.first { $0.name == name } }

  /// Whether the spec has work for `kubewright maintain`, besides certificates.
  package var needsMaintenance: Bool { !openGroups.isEmpty || maintenance != MaintenanceSpec() }

  /// Returns whether a machine may announce this name.
  package static func isHostName(_ name: String) -> Bool {
    name.utf8.count <= 63 && NameSyntax.isSubdomain(name)
  }
}
