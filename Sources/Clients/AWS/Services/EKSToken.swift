// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Values

/// A bearer token for the API server of an EKS cluster.
///
/// It is a presigned request, which the server sends to STS to learn the caller's identity. It is
/// byte for byte what `aws eks get-token` would print at the same moment;
/// kubernetes-sigs/aws-iam-authenticator parses it in pkg/token/token.go.
package struct EKSToken: Sendable, Equatable {
  /// `k8s-aws-v1.` and the URL, in base64url without padding.
  package let token: Sensitive
  /// When a client should get a new token: after 14 minutes; the server accepts a token for 15.
  package let expiration: Timestamp

  /// - Parameters:
  ///   - cluster: the cluster's name, or the ID of a local cluster on an Outpost.
  ///   - region: the region of STS.
  ///   - endpoint: the STS endpoint that the server calls.
  ///   - credentials: the caller's credentials.
  ///   - date: the current time.
  package init(
    cluster: String,
    region: Region,
    endpoint: Endpoint,
    credentials: Credentials,
    at date: Timestamp
  ) {
    let request = HTTPRequest(
      "GET",
      endpoint,
      query: [.init("Action", "GetCallerIdentity"), .init("Version", "2011-06-15")],
      headers: [.init("x-k8s-aws-id", cluster)]
    )
    let signer = Signer(credentials, region: region.name, service: Service.sts.rawValue)
    let url = signer.presigned(request, validFor: 60, at: date).url
    token = Sensitive("k8s-aws-v1." + Self.base64URL(Array(url.utf8)))
    expiration = date.advanced(bySeconds: 14 * 60)
  }

  private static func base64URL(_ bytes: [UInt8]) -> String {
    let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".utf8)
    var text: [UInt8] = []
    for start in stride(from: 0, to: bytes.count, by: 3) {
      let group = bytes[start..<min(start + 3, bytes.count)]
      var bits = group.reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
      bits <<= UInt32(8 * (3 - group.count))
      for index in 0...group.count {
        text.append(alphabet[Int(bits >> UInt32(18 - 6 * index) & 63)])
      }
    }
    return String(decoding: text, as: UTF8.self)
  }
}

/// The output of a credential plugin for kubectl and the kubelet.
package struct ExecCredential: Sendable, Equatable {
  package enum APIVersion: String, Sendable, CaseIterable {
    case v1alpha1 = "client.authentication.k8s.io/v1alpha1"
    case v1beta1 = "client.authentication.k8s.io/v1beta1"
    case v1 = "client.authentication.k8s.io/v1"
  }

  package let apiVersion: APIVersion
  package let token: EKSToken

  package init(_ token: EKSToken, apiVersion: APIVersion) {
    self.token = token
    self.apiVersion = apiVersion
  }

  /// The JSON document in awscli's layout, for standard output only: it has the token.
  package var json: Sensitive {
    Sensitive(
      """
      {
          "kind": "ExecCredential",
          "apiVersion": "\(apiVersion.rawValue)",
          "spec": {},
          "status": {
              "expirationTimestamp": "\(token.expiration)",
              "token": "\(token.token.revealText())"
          }
      }

      """
    )
  }
}

/// The request of the calling client, from KUBERNETES_EXEC_INFO.
package struct ExecInfo: Sendable, Equatable {
  /// The API version of the response.
  package let apiVersion: ExecCredential.APIVersion
  /// A warning for standard error if the variable is invalid.
  package let warning: String?

  /// Reads the variable.
  ///
  /// The version is v1beta1 if it is invalid or missing, as in clients before 1.20.
  ///
  /// awscli has the same default: customizations/eks/get_token.py, discover_api_version.
  package init(_ text: String?) {
    guard let text, !text.isEmpty else {
      apiVersion = .v1beta1
      warning = nil
      return
    }
    guard let info = try? JSONDecoder().decode(Info.self, from: Data(text.utf8)) else {
      apiVersion = .v1beta1
      warning = "KUBERNETES_EXEC_INFO is not JSON with an apiVersion; using v1beta1"
      return
    }
    if let version = ExecCredential.APIVersion(rawValue: info.apiVersion) {
      apiVersion = version
      warning = nil
    } else {
      apiVersion = .v1beta1
      warning = "KUBERNETES_EXEC_INFO has an unknown apiVersion; using v1beta1"
    }
  }

  private struct Info: Decodable {
    let apiVersion: String
  }
}
