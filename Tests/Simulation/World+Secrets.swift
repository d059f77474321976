// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// Secrets in etcd, each encrypted with one of the API servers' keys.
///
/// The secret `quiet` never changes. After each change of a host, every API server writes `busy`.
extension World {
  /// Whether an API server can read every secret.
  func readsSecrets(_ host: SimulatedHost) -> Bool {
    guard let server = host.services["kube-apiserver"], let store = store(of: host) else {
      return false
    }
    return etcds[store].secrets.values.allSatisfy(server.secretKeys.contains)
  }

  /// Writes a secret through each API server, which all others must be able to read.
  func writeSecret(after what: String) {
    for name in readers.sorted() {
      guard let host = hosts[name], let store = store(of: host),
        let key = host.services["kube-apiserver"]?.secretKeys.first
      else { continue }
      if !readsSecrets(host) {
        violate(.secretsReadable, "\(name) after \(what)")
      }
      guard etcds[store].secrets["busy"] != key else { continue }
      etcds[store].secrets["quiet"] = etcds[store].secrets["quiet"] ?? key
      etcds[store].secrets["busy"] = key
    }
  }

  /// Writes a secret through the API server of one host, as a user does at any time.
  func writeSecret(through name: String) {
    guard let host = hosts[name], let store = store(of: host) else { return }
    etcds[store].secrets["busy"] = host.services["kube-apiserver"]?.secretKeys.first
  }

  /// Checks that every API server accepts the tokens that any of them signs.
  ///
  /// `readers` are the API servers that worked when the run began.
  func checkTokens(after what: String) {
    let servers = readers.sorted().compactMap { hosts[$0]?.services["kube-apiserver"] }
    for signer in servers
    where !servers.allSatisfy({ $0.validTokens.contains(signer.tokenKey) }) {
      violate(.tokensAccepted, "key \(signer.tokenKey) after \(what)")
    }
  }

  /// Returns `quiet` and `busy`, as soon as they exist.
  func ownSecrets(in store: Int) -> [JSONValue] {
    ["busy", "quiet"].filter { etcds[store].secrets[$0] != nil }
      .map { ["metadata": ["namespace": "default", "name": .string($0)]] }
  }

  /// Answers a request for one of them; nil if it is for something else.
  func answerSecret(
    _ method: String,
    _ request: APIRequest,
    _ store: Int,
    _ host: SimulatedHost
  ) -> JSONValue? {
    guard request.kind.name == "Secret", let name = request.name,
      let secret = ownSecrets(in: store).first(where: { $0["metadata"]?["name"]?.string == name })
    else { return nil }
    if method != "GET" {
      etcds[store].secrets[name] = host.services["kube-apiserver"]?.secretKeys.first
    }
    return secret
  }

  /// Answers a request to etcd for one secret, or for a range of them.
  func secrets(_ request: JSONValue, in cluster: Int) -> JSONValue {
    func text(_ field: String) -> String? {
      request[field]?.string.flatMap { Data(base64Encoded: $0) }.map {
        String(decoding: $0, as: UTF8.self)
      }
    }
    let start = text("key") ?? ""
    let range = start..<(text("range_end") ?? start + "\0")
    let items = etcds[cluster].secrets.sorted(by: <).compactMap { name, key -> JSONValue? in
      let stored = etcds[cluster].objects.keys.first { $0.hasSuffix("/secrets/\(name)") }
      let path =
        "/registry/secrets/\(stored.flatMap { APIRequest.of($0)?.namespace } ?? "default")/\(name)"
      guard range.contains(path) else { return nil }
      // An accent on the colon, as random bytes may be.
      let value = Data("k8s:enc:secretbox:v1:\(key):\u{301}".utf8).base64EncodedString()
      return ["key": .string(Data(path.utf8).base64EncodedString()), "value": .string(value)]
    }
    return ["kvs": .array(items)]
  }
}
