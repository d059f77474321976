// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// The data that a machine has posted about itself; anybody who has the group's token may have
/// written it.
package struct JoinAnnouncement: Sendable, Equatable {
  package let group: String
  package let name: String
  package let address: IPAddress
  package let hostKey: String
  package let providerID: String?

  /// Reads the `data` of a ConfigMap.
  /// - Throws: `Failure` (`invalidInput`) with the reason, which quotes little of the input.
  package init(_ data: JSONValue?, in group: OpenGroup) throws(Failure) {
    func malformed(_ why: String) -> Failure {
      Failure(.invalidInput, "the announcement is malformed: \(why)")
    }
    let fields: [String: String] = (data?.object ?? [:]).compactMapValues(\.string)
    guard Set(fields.keys).isSubset(of: ["name", "address", "hostKey", "providerID"]),
      fields.values.allSatisfy({ $0.utf8.count <= 2048 })
    else { throw malformed("it has an unknown key or too long a value") }
    guard let name = fields["name"], ClusterSpec.isHostName(name), name != "localhost" else {
      throw malformed("\(Excerpt.quoted(fields["name"] ?? "")) is not a name for a node")
    }
    guard let address = fields["address"].flatMap({ IPAddress($0) }) else {
      throw malformed("\(Excerpt.quoted(fields["address"] ?? "")) is not an IP address")
    }
    guard case .key(let key)? = HostKeyRule(fields["hostKey"] ?? "") else {
      throw malformed("it has no SSH host key")
    }
    let provider: String = fields["providerID"] ?? ""
    guard
      group.providerID.map({ ProviderIDSource.command($0).accepts(provider) }) ?? provider.isEmpty
    else {
      let why: String = group.providerID == nil ? "does not match join.providerID" : "is incomplete"
      throw malformed("the provider ID \(Excerpt.quoted(provider)) \(why)")
    }
    self.group = group.name
    self.name = name
    self.address = address
    hostKey = key
    providerID = provider.isEmpty ? nil : provider
  }

  package var title: String { "\(name) at \(address)" }

  /// The line that announce.sh has saved on the machine.
  package var confirmation: String { "\(group) \(name) \(address) \(providerID ?? "")" }

  package func host(in group: OpenGroup, phase: Membership.Phase) -> HostSpec {
    group.member(name, at: address, hostKey: hostKey, providerID: providerID, phase: phase)
  }

  package func isFrom(_ host: HostSpec) -> Bool { host.nodeIP == address && isMachine(of: host) }

  /// Whether this is the member `host`, at any address.
  package func isMachine(of host: HostSpec) -> Bool {
    host.name == name && host.ssh?.hostKey == hostKey && host.membership?.group == group
  }
}
