// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// The address of a host that has no `nodeIP` in the spec.
package struct ChosenAddress: Sendable, Equatable, Codable {
  /// The spec fields that determined the address, which is reused as long as they are unchanged.
  package struct Source: Sendable, Equatable, Codable {
    private var ssh: SSHSpec?
    private var interface: String?

    package init(ssh: SSHSpec?, interface: String?) {
      self.ssh = ssh.map { SSHSpec(address: $0.address, port: $0.port, jump: $0.jump) }
      self.interface = interface
    }

    package init(_ host: HostSpec) { self.init(ssh: host.ssh, interface: host.nodeInterface) }
  }

  package var nodeIP: PerFamily<IPAddress>
  /// nil if the host must be asked again, as after its reset.
  package var source: Source?

  package init(_ nodeIP: PerFamily<IPAddress>, from source: Source?) {
    self.nodeIP = nodeIP
    self.source = source
  }
}
