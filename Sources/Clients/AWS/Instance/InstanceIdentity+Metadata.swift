// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Facts
import Values

extension InstanceIdentity {
  /// Reads the instance's identity from instance metadata.
  /// - Throws: `Failure` if the service does not answer, or lacks something that a node needs.
  package init(_ metadata: InstanceMetadata) async throws {
    let found = try await InstanceFacts(metadata)
    // Validate these values, because they end up in paths and files.
    func word(_ text: String?, _ name: String) throws -> String {
      guard let text, Self.isHostname(text) else {
        throw Failure(.preflight, "the instance metadata has no usable \(name)", why: text)
      }
      return text
    }
    guard let address = found.address else {
      throw Failure(.preflight, "the instance metadata has no local-ipv4")
    }
    self.init(
      id: try word(found.instanceID, "instance-id"),
      type: try word(found.instanceType, "instance-type"),
      zone: try word(found.zone, "placement/availability-zone"),
      region: try word(found.region?.name, "placement/region"),
      address: address,
      ipv6Address: found.ipv6Address,
      // local-hostname lists one name for each domain in the VPC's DHCP options; use the first.
      hostname: try word(
        found.localHostname?.split(separator: " ").first.map(String.init),
        "local-hostname"
      ),
      vpcNetworks: found.vpcNetworks,
      showsTags: found.showsTags ? true : nil,
      profile: try? await metadata.profile()
    )
  }
}

extension InstanceMetadata {
  /// Returns the instance profile and its role, without reading credentials.
  /// - Throws: the errors of `text`.
  func profile() async throws -> InstanceProfile {
    struct Response: Decodable {
      let code: String?
      let arn: String?

      enum CodingKeys: String, CodingKey {
        case code = "Code"
        case arn = "InstanceProfileArn"
      }
    }
    guard let bytes = try await self.bytes("/latest/meta-data/iam/info") else { return .absent }
    let answer = try? JSONDecoder().decode(Response.self, from: Data(bytes))
    let roles = try await text("/latest/meta-data/iam/security-credentials/", multiline: true)
    return InstanceProfile(
      code: answer?.code ?? "Success",
      arn: answer?.arn,
      role: roles?.split(whereSeparator: \.isNewline).first.map(String.init)
    )
  }
}
