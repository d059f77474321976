// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Values

/// The details of an instance, from its metadata.
package struct InstanceFacts: Sendable, Equatable {
  package var instanceID: String
  package var instanceType: String?
  package var zone: String?
  package var region: Region?
  package var address: IPAddress?
  /// The first IPv6 address of the first interface.
  package var ipv6Address: IPAddress?
  package var localHostname: String?
  package var mac: String?
  /// The IPv4 networks of the VPC of the first interface.
  package var vpcNetworks: [CIDR]
  /// Whether the metadata shows tags; it never shows the cluster tag, whose key has slashes.
  package var showsTags: Bool

  /// The external cloud provider's ID of the node, such as aws:///us-west-2a/i-0abc.
  package var providerID: String? { zone.map { "aws:///\($0)/\(instanceID)" } }

  /// Reads all values from instance metadata.
  /// - Throws: `Failure` if the service does not answer, or is not instance metadata.
  package init(_ metadata: InstanceMetadata) async throws {
    func value(_ path: String) async throws -> String? {
      let text = try await metadata.text("/latest/meta-data/\(path)")
      return text?.isEmpty ?? true ? nil : text
    }
    guard let id = try await value("instance-id") else {
      throw Failure(.step, "instance metadata has no instance-id")
    }
    let document = try await Self.identityDocument(metadata)
    instanceID = id
    instanceType = try await value("instance-type") ?? document?.instanceType
    let zone = try await value("placement/availability-zone") ?? document?.availabilityZone
    self.zone = zone
    region =
      try await value("placement/region").flatMap { Region($0) }
      ?? document?.region.flatMap { Region($0) } ?? zone.flatMap { Region(ofZone: $0) }
    address = try await value("local-ipv4").flatMap { IPAddress($0) }
    localHostname = try await value("local-hostname")
    mac = try await value("mac").flatMap { Self.isMAC($0) ? $0 : nil }
    vpcNetworks = []
    if let mac {
      func list(_ name: String) async throws -> [String] {
        let path = "/latest/meta-data/network/interfaces/macs/\(mac)/\(name)"
        return (try await metadata.text(path, multiline: true) ?? "")
          .split(whereSeparator: \.isNewline).map(String.init)
      }
      vpcNetworks = try await list("vpc-ipv4-cidr-blocks").compactMap { CIDR($0) }
      ipv6Address = try await list("ipv6s").first.flatMap { IPAddress($0) }
    }
    showsTags = try await metadata.bytes("/latest/meta-data/tags/instance") != nil
  }

  private struct IdentityDocument: Decodable {
    let region: String?
    let availabilityZone: String?
    let instanceType: String?
  }

  private static func identityDocument(
    _ metadata: InstanceMetadata
  ) async throws -> IdentityDocument? {
    guard let bytes = try await metadata.bytes("/latest/dynamic/instance-identity/document") else {
      return nil
    }
    return try? JSONDecoder().decode(IdentityDocument.self, from: Data(bytes))
  }

  /// Validates the MAC address, because it becomes part of a path.
  private static func isMAC(_ text: String) -> Bool {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    return parts.count == 6 && parts.allSatisfy { $0.count == 2 && $0.allSatisfy(\.isHexDigit) }
  }
}
