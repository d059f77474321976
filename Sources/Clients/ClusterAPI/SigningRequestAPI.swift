// SPDX-License-Identifier: Apache-2.0

import Essentials
import Manifests
package import Values

/// Reads and answers CertificateSigningRequests.
package struct SigningRequestAPI: Sendable {
  private let api: KubernetesAPI

  private static let certificates = "/apis/certificates.k8s.io/v1"

  package init(_ api: KubernetesAPI) { self.api = api }

  /// Returns all CertificateSigningRequests; nil before Kubernetes 1.19, which lacks their API.
  package func all() async throws -> [JSONValue]? {
    guard try await api.get(Self.certificates) != nil else { return nil }
    return try await api.list("\(Self.certificates)/certificatesigningrequests")
  }

  /// Adds a certificate in PEM to a request.
  /// - Returns: false, without a change, if the request has changed since it was read.
  package func issue(_ certificate: String, for request: JSONValue) async throws -> Bool {
    let encoded = Data(certificate.utf8).base64EncodedString()
    return try await update(request, status: ["certificate": .string(encoded)])
  }

  /// Marks a request as failed, so that its client stops waiting.
  /// - Returns: as `issue`.
  package func fail(_ request: JSONValue, because reason: String) async throws -> Bool {
    let failed: JSONValue = [
      "type": "Failed", "status": "True", "reason": "SignerValidationFailure",
      "message": .string(reason),
    ]
    let conditions = (request["status"]?["conditions"]?.array ?? []) + [failed]
    return try await update(request, status: ["conditions": .array(conditions)])
  }

  private func update(_ request: JSONValue, status: JSONValue) async throws -> Bool {
    // Unlike other object names, CertificateSigningRequest names may contain `?` and spaces.
    let name = ObjectView(request).name.percentEncoded
    let version = ObjectView(request).resourceVersion.map(JSONValue.string) ?? .null
    do {
      return try await api.merge(
        ["metadata": ["resourceVersion": version], "status": status],
        into: "\(Self.certificates)/certificatesigningrequests/\(name)/status"
      )
    } catch let failure as Failure where failure.status == 404 { return false }
  }
}
