// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Manifests
import PKI
import Transport
import Values

/// The service account tokens that are stored in Secrets, which never expire.
///
/// API servers reject such a token as soon as its Secret holds a different token.
struct StoredTokens: Sendable {
  private let session: ClusterSession
  private let timeout: Duration

  private static let mark = "kubewright/token-key"

  init(_ session: ClusterSession, timeout: Duration) {
    self.session = session
    self.timeout = timeout
  }

  /// Gives every token Secret a token signed by the current key.
  ///
  /// The controller manager generates a new token for each Secret that lacks one.
  /// - Throws: `Failure` (`deadline`) if it does not.
  func renew() async throws {
    await session.events(.phase("renew the tokens in secrets"))
    let clients = try await session.stateReader.recordedControlPlane().clients
    // During a revocation, salt the annotation that marks a token as renewed. The revoked party
    // could otherwise compute it from the public key, and set it to keep an old token.
    let isRevoking: Bool = try session.state.read().revocation != nil
    let salt: String = isRevoking ? clients.pki?.leaves[.admin]?.certificate ?? "" : ""
    let key = clients.pki.map { Digest(of: $0.serviceAccountPublicKey + salt).hex } ?? ""
    var before: Int?
    var poll = Poll(until: "all secrets have new tokens", timeout: timeout, session.events)
    while true {
      let secrets = try await clients.withAnyAPI { api in
        try await api.list(
          "/api/v1/secrets?fieldSelector=type%3Dkubernetes.io%2Fservice-account-token"
        ) { StoredToken($0, mark: Self.mark) }
      }.compactMap(\.self)
      if before == nil { await warn(of: secrets.filter(\.isImmutable)) }
      let old = secrets.filter { !$0.isImmutable && ($0.key != key || !$0.hasToken) }
      guard let first = old.first else { return }
      // Restart the timeout on progress, because large clusters have thousands of these Secrets.
      if before.map({ old.count < $0 }) ?? true { poll.extend() }
      before = old.count
      try await clients.withAnyAPI { api in
        _ = try await old.filter { $0.key != key }.concurrentMap(limit: KubernetesAPI.requestLimit)
        {
          try await replace($0, key, api)
        }
      }
      guard try await poll.again(first.title) else {
        throw Failure(
          .deadline,
          "\(old.count) secrets have no new token yet",
          why: old.prefix(10).map(\.title).joined(separator: "\n"),
          remedy: "see whether the controller manager works, then run the same command again "
            + "(no secret got a token for \(timeout.components.seconds) s; "
            + "\(MinimumTimeout.option(beyond: timeout)) waits longer)"
        )
      }
    }
  }

  /// Removes a Secret's token; the next poll detects a concurrent change to the Secret.
  private func replace(_ secret: StoredToken, _ key: String, _ api: KubernetesAPI) async throws {
    let patch: JSONValue = [
      "metadata": ["annotations": .object([Self.mark: .string(key)])], "data": ["token": .null],
    ]
    do {
      _ = try await api.merge(patch, into: secret.path)
    } catch let failure as Failure where failure.status == 404 {
      // The Secret was deleted in between.
    }
  }

  private func warn(of secrets: [StoredToken]) async {
    guard !secrets.isEmpty else { return }
    await session.events(
      .note(
        "warning: these secrets are immutable, and their tokens become invalid, so recreate them: "
          + secrets.map(\.title).sorted().prefix(20).joined(separator: ", ")
      )
    )
  }
}

/// A Secret that holds a service account token.
private struct StoredToken: Sendable {
  let title: String
  let path: String
  let isImmutable: Bool
  let hasToken: Bool
  /// The key that has signed it, if `tokens rotate-key` renewed it.
  let key: String?

  /// Returns nil for other secrets.
  init?(_ secret: JSONValue, mark: String) {
    guard secret["type"]?.string == "kubernetes.io/service-account-token" else { return nil }
    let object = ObjectView(secret)
    title = object.qualifiedName
    path = "/api/v1/namespaces/\(object.namespace)/secrets/\(object.name)"
    isImmutable = secret["immutable"]?.bool == true
    hasToken = secret["data"]?["token"]?.string != nil
    key = object.annotation(mark)
  }
}
