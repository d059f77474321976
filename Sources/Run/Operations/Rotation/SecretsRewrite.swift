// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import PKI
import Spec
import Values

/// Re-encrypts all Secrets with the API servers' current write key.
struct SecretsRewrite: Sendable {
  let session: ClusterSession

  /// Rewrites the Secrets that etcd has with another key, so a repeated run continues the last one.
  ///
  /// Returns the number of all Secrets.
  func run() async throws -> Int {
    let what: String = "encrypt all secrets again"
    await session.events(.phase(what))
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    let due: [String] = try await stored(clients).others
    var done: Int = 0
    for part in due.chunks(of: KubernetesAPI.requestLimit * 8) {
      await session.events(.counted(what: what, done: done, total: due.count))
      try await clients.withAnyAPI { api in
        _ = try await part.concurrentMap(limit: KubernetesAPI.requestLimit) {
          try await EncryptedSecrets.rewrite($0, through: api)
        }
      }
      done += part.count
    }
    let found: EncryptedSecrets = try await stored(clients)
    guard found.others.isEmpty else {
      throw Failure(
        .step,
        "\(found.others.count) secrets are not encrypted with the new key, so the old one stays",
        why: found.others.prefix(10).map { TerminalText.escape($0) }.joined(separator: "\n"),
        remedy: "run the same command again"
      )
    }
    if found.count == 0 { try await requireNone(clients) }
    return found.count
  }

  private func stored(_ clients: ClusterClients) async throws -> EncryptedSecrets {
    try await clients.withAnyEtcd(of: session.cluster.hosts(with: .etcd).map(\.name)) {
      try await EncryptedSecrets(in: $0, key: clients.pki?.encryptionKeys.first?.name ?? "")
    }
  }

  /// Secrets in another place than the usual one would be unreadable without the old key.
  private func requireNone(_ clients: ClusterClients) async throws {
    let isEmpty: Bool = try await clients.withAnyAPI {
      try await $0.listMetadata("/api/v1/secrets", limit: 1) { _ in }.isEmpty
    }
    guard !isEmpty else { return }
    throw Failure(
      .step,
      "the API has secrets that etcd does not show, so the old key stays",
      remedy: "run the same command again, and check that API servers use the etcd of the spec"
    )
  }
}
