// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Essentials
import Manifests
import PKI
import Spec
import Values

/// Re-encrypts all Secrets with the API servers' current write key.
struct SecretsRewrite: Sendable {
  let session: ClusterSession

  /// Rewrites every Secret, which encrypts it with the first key, and checks the result in etcd.
  func run() async throws -> Int {
    await session.events(.phase("encrypt all secrets again"))
    let clients = try await session.stateReader.recordedControlPlane().clients
    let secrets = try await clients.withAnyAPI { api in
      let secrets = try await api.listMetadata("/api/v1/secrets") { secret in
        (ObjectView(secret).namespace, ObjectView(secret).name)
      }
      for (namespace, name) in secrets {
        try await rewrite("/api/v1/namespaces/\(namespace)/secrets/\(name)", api)
      }
      return secrets
    }
    let key = try await session.stateReader.recordedControlPlane().clients.pki?.encryptionKeys.first
    let mark = ":\(key?.name ?? ""):"
    let members = session.cluster.hosts(with: .etcd).map(\.name)
    let left = try await clients.withAnyEtcd(of: members) { etcd in
      var left: [String] = []
      for (namespace, name) in secrets {
        // Secrets that were deleted meanwhile have no value.
        guard let value = try await etcd.value(of: "/registry/secrets/\(namespace)/\(name)") else {
          continue
        }
        // The value starts with `k8s:enc:secretbox:v1:key2:`. Decode only ASCII, because the
        // ciphertext could form a combining character that merges with the last colon and breaks
        // the match.
        let start = String(decoding: value.prefix { $0 < 128 }, as: UTF8.self)
        if !start.hasPrefix("k8s:enc:") || !start.contains(mark) {
          left.append("\(namespace)/\(name)")
        }
      }
      return left
    }
    guard left.isEmpty else {
      throw Failure(
        .step,
        "\(left.count) secrets are not encrypted with the new key, so the old one stays",
        why: left.prefix(10).joined(separator: "\n"),
        remedy: "run the same command again"
      )
    }
    return secrets.count
  }

  private func rewrite(_ path: String, _ api: KubernetesAPI) async throws {
    for _ in 0..<Self.attempts {
      guard let secret = try await api.get(path) else { return }
      do {
        _ = try await api.replace(secret, at: path)
        return
      } catch let failure as Failure where failure.status == 409 {
        // The Secret changed in the meantime.
        continue
      }
    }
  }

  private static let attempts = 5
}
