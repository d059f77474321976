// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// A registry that may have an image, or a mirror of one.
package struct RegistryEndpoint: Sendable, Equatable {
  /// `docker.io`, `registry.example.com:5000`.
  let host: String
  /// The prefix of the images' paths; may be empty.
  let path: String
  let isSecure: Bool
  let caFile: String?
  /// `USER:PASSWORD`.
  let login: String?

  package init(
    host: String,
    path: String = "",
    isSecure: Bool = true,
    caFile: String? = nil,
    login: String? = nil
  ) {
    self.host = host
    self.path = path
    self.isSecure = isSecure
    self.caFile = caFile
    self.login = login
  }

  /// Returns the base URL of the manifests and blobs of `repository`.
  func url(of repository: String) -> String {
    let server = host == "docker.io" ? "registry-1.docker.io" : host
    let prefix = path.isEmpty ? "" : "\(path)/"
    return "\(isSecure ? "https" : "http")://\(server)/v2/\(prefix)\(repository)"
  }
}

/// Asks a registry about images, without fetching their layers.
///
/// Source: the OCI distribution specification, and distribution's "Token Authentication".
struct Registry: Sendable {
  /// An image's metadata from a registry.
  struct Image: Sendable, Equatable {
    var digest: Digest
    /// The architectures that it has for Linux, named as in Go.
    var architectures: Set<String>
  }

  /// A request that failed.
  struct Rejection: Error {
    let outcome: Download.Outcome
  }

  private let endpoint: RegistryEndpoint
  private let download: Download

  init(_ endpoint: RegistryEndpoint, download: Download) {
    var download = download
    download.authorityFile = endpoint.caFile ?? download.authorityFile
    self.endpoint = endpoint
    self.download = download
  }

  private static let accept =
    "Accept: "
    + [
      "oci.image.index.v1", "docker.distribution.manifest.list.v2", "oci.image.manifest.v1",
      "docker.distribution.manifest.v2",
    ].map { "application/vnd.\($0)+json" }.joined(separator: ", ")

  /// An image index, or a single image's manifest.
  private struct Manifest: Decodable {
    struct Entry: Decodable {
      var digest: String
      var platform: Platform?
    }

    var manifests: [Entry]?
    var config: Entry?
  }

  private struct Platform: Decodable {
    var os: String
    var architecture: String
  }

  /// Returns the image of `repository` with a tag or a digest.
  /// - Throws: `Rejection`, `CancellationError`, and `Failure` if curl cannot run.
  func image(_ repository: String, _ reference: String) async throws -> Image {
    let base = endpoint.url(of: repository)
    let text = try await get("\(base)/manifests/\(reference)")
    let manifest = try Self.decode(Manifest.self, text)
    let platforms: [Platform]
    if let entries = manifest.manifests {
      platforms = entries.compactMap(\.platform)
    } else if let name = manifest.config?.digest, name.hasPrefix("sha256:"),
      let digest = Digest(hex: String(name.dropFirst("sha256:".count)))
    {
      platforms = [try Self.decode(Platform.self, await get("\(base)/blobs/sha256:\(digest)"))]
    } else {
      throw Rejection(outcome: .broken("the registry's response is not a manifest"))
    }
    return Image(
      digest: Digest(of: text),
      architectures: Set(platforms.filter { $0.os == "linux" }.map(\.architecture))
    )
  }

  private struct TagList: Decodable {
    var tags: [String]
  }

  func tags(of repository: String) async throws -> [String] {
    let text: String = try await get("\(endpoint.url(of: repository))/tags/list")
    return try Self.decode(TagList.self, text).tags
  }

  /// Returns the body at `url`, and authenticates if the registry requires it.
  private func get(_ url: String) async throws -> String {
    var (outcome, transfer) = try await download.answer(url, headers: [Self.accept])
    if let denial = transfer, denial.status == 401,
      let challenge = Challenge(RegistryResponse(denial.output).headers["www-authenticate"] ?? ""),
      // Do not send the credentials to a registry that is the target of a redirect.
      let authorization = try await authorization(
        challenge,
        isOwn: denial.url.urlHost == url.urlHost
      )
    {
      (outcome, transfer) = try await download.answer(
        denial.url,
        headers: [Self.accept, authorization]
      )
    }
    guard outcome == .done, let transfer else { throw Rejection(outcome: outcome) }
    return RegistryResponse(transfer.output).body
  }

  /// Returns the header that answers `challenge`; nil if that needs credentials and there are none.
  private func authorization(_ challenge: Challenge, isOwn: Bool) async throws -> String? {
    let login = (isOwn ? endpoint.login : nil).map {
      "Authorization: Basic " + Data($0.utf8).base64EncodedString()
    }
    guard case .bearer(let url) = challenge else { return login }
    guard url.hasPrefix("https://") || (!endpoint.isSecure && url.hasPrefix("http://")) else {
      throw Rejection(outcome: .broken("the registry's token service does not use HTTPS"))
    }
    let (outcome, transfer) = try await download.answer(url, headers: login.map { [$0] } ?? [])
    guard outcome == .done, let transfer else {
      throw Rejection(outcome: .broken("cannot get a token from \(url): \(outcome.reason ?? "")"))
    }
    let grant = try Self.decode(Grant.self, RegistryResponse(transfer.output).body)
    guard let token = grant.token ?? grant.accessToken,
      token.utf8.allSatisfy({ (33...126).contains($0) })
    else { throw Rejection(outcome: .broken("\(url) did not return a token")) }
    return "Authorization: Bearer \(token)"
  }

  private struct Grant: Decodable {
    var token: String?
    var accessToken: String?

    enum CodingKeys: String, CodingKey {
      case token
      case accessToken = "access_token"
    }
  }

  private static func decode<Value: Decodable>(_ type: Value.Type, _ text: String) throws -> Value {
    guard let value = try? JSONDecoder().decode(type, from: Data(text.utf8)) else {
      throw Rejection(outcome: .broken("the response is not from a registry"))
    }
    return value
  }
}
