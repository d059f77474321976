// SPDX-License-Identifier: Apache-2.0

import Catalog
import ClusterAPI
import Essentials
import Findings
import Manifests
import Objects
import PKI
import Values

/// The certificates that Kubewright has written into the Secrets of charts, which nothing renews.
struct ChartCertificates: Sendable {
  let api: KubernetesAPI
  var now = Timestamp.now()

  /// The object kinds that embed a copy of a CA, which must be generated together with its
  /// certificates.
  private static let clients = [
    "MutatingWebhookConfiguration": "admissionregistration.k8s.io/v1",
    "ValidatingWebhookConfiguration": "admissionregistration.k8s.io/v1",
    "APIService": "apiregistration.k8s.io/v1",
  ]

  /// Returns the certificate that expires first in each chart release, if it is due for renewal.
  func expiries() async throws -> [Expiry] {
    // A Secret without a key only lists trusted certificates.
    let secrets = try await members("Secret", "v1").filter { secret in
      Self.texts(secret).values.contains { $0.contains("PRIVATE KEY-----") }
        && !Self.certificates(secret).isEmpty
    }
    var found: [Expiry] = []
    for release in secrets.map(\.release).distinct {
      let own = secrets.filter { $0.release == release }
      let all = own.flatMap { due(in: $0) }.sorted { $0.daysLeft < $1.daysLeft }
      guard let first = all.first else { continue }
      found.append(
        Expiry(
          name: first.name,
          daysLeft: first.daysLeft,
          isLate: first.daysLeft < 0,
          others: all.count - 1,
          remedy: try await remedy(for: own, of: release)
        )
      )
    }
    return found
  }

  /// Returns the CAs of presets that are too close to expiry for a CronJob to sign with them.
  func expiries(of presets: [Preset]) async throws -> [Expiry] {
    var found: [Expiry] = []
    for preset in presets {
      guard let signer = preset.signer,
        try await api.get("/apis/batch/v1/namespaces/\(preset.namespace)/cronjobs/\(signer.job)")
          != nil,
        let secret = try await api.get(
          "/api/v1/namespaces/\(preset.namespace)/secrets/\(signer.secret)"
        ),
        let expiry = Self.expiry(of: signer, in: preset.namespace, secret, at: now)
      else { continue }
      found.append(expiry)
    }
    return found
  }

  static func expiry(
    of signer: Preset.Signer,
    in namespace: String,
    _ secret: JSONValue,
    at now: Timestamp
  )
    -> Expiry?
  {
    guard let pem = secret["data"]?["ca.crt"]?.string.flatMap({ Data(base64Encoded: $0) }),
      let end = CertificateFacts(pem: Array(pem))?.notAfter.timeIntervalSince1970
    else { return nil }
    let days: Int = Int(((end - Double(now.seconds)) / 86_400).rounded(.down))
    guard days < signer.leafDays + 30 else { return nil }
    return Expiry(
      name: "ca.crt of secret/\(signer.secret) -n \(namespace)",
      daysLeft: days,
      isLate: days < signer.renewalDays,
      others: 0,
      remedy: "its CronJob needs \(signer.leafDays) days; unless other clusters share this CA, run "
        + "`kubectl delete secret -n \(namespace) \(signer.secret)` and "
        + "`kubectl create job -n \(namespace) new-ca-\(now.seconds) --from cronjob/\(signer.job)`"
    )
  }

  private func due(in secret: APIObject) -> [(name: String, daysLeft: Int)] {
    Self.certificates(secret).sorted { $0.key < $1.key }.compactMap { key, facts in
      let left = facts.notAfter.timeIntervalSince1970 - Double(now.seconds)
      let life = facts.notAfter.timeIntervalSince(facts.notBefore)
      guard left < min(30 * 86_400, life / 3) else { return nil }
      return (name: "\(key) of \(secret.title)", daysLeft: Int((left / 86_400).rounded(.down)))
    }
  }

  private func remedy(for secrets: [APIObject], of release: String) async throws -> String {
    let replacement = "set a new certificate in the values of the chart \(release)"
    // Suggest deleting the Secrets only if they hold nothing but PEM data and are not Helm hooks. A
    // deletion would also regenerate passwords, and `up` does not recreate a hook.
    let areDisposable = secrets.allSatisfy { secret in
      secret.hookEvents.isEmpty
        && Self.texts(secret).values.allSatisfy { $0.contains("-----BEGIN") }
    }
    guard areDisposable else { return replacement + ", and run `kubewright up`" }
    var objects = secrets
    for (kind, apiVersion) in Self.clients.sorted(by: { $0.key < $1.key }) {
      objects += try await members(kind, apiVersion).filter {
        $0.release == release && $0.hookEvents.isEmpty
      }
    }
    let commands = objects.map { "kubectl delete \($0.title)" }.joined(separator: "; ")
    return "\(replacement), or if the chart generates it, run `\(commands)`; "
      + "then run `kubewright up`, and restart the chart's pods"
  }

  private func members(_ kind: String, _ apiVersion: String) async throws -> [APIObject] {
    let plural = kind.lowercased() + "s"
    let resource = APIResources.Entry(apiVersion: apiVersion, plural: plural, isNamespaced: false)
    let selector = "\(ApplySet.memberLabel)=\(ApplySet.id)".percentEncoded
    return try await api.list("\(resource.everywhere)?labelSelector=\(selector)") {
      APIObject(item: $0, apiVersion: apiVersion, kind: kind)
    }.filter { !$0.release.isEmpty }
  }

  private static func texts(_ secret: APIObject) -> [String: String] {
    (secret.content["data"]?.object ?? [:]).mapValues {
      String(decoding: Data(base64Encoded: $0.string ?? "") ?? Data(), as: UTF8.self)
    }
  }

  /// Returns the first certificate under each key of the Secret that Kubewright manages.
  ///
  /// Keys that an in-cluster operator has written are skipped.
  private static func certificates(_ secret: APIObject) -> [String: CertificateFacts] {
    let owners = FieldOwners(of: secret.content)["data"]
    var found: [String: CertificateFacts] = [:]
    for (key, text) in texts(secret) where owners[key].managers.contains(ApplySet.manager) {
      let block = text.firstMatch(of: /-{5}BEGIN CERTIFICATE-{5}[^-]+-{5}END CERTIFICATE-{5}/)
      if let block { found[key] = CertificateFacts(pem: Array(block.output.utf8)) }
    }
    return found
  }
}
