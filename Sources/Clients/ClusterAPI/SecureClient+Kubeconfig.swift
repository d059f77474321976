// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

extension SecureClient {
  /// Returns a kubeconfig for the server at `base`.
  static func kubeconfig(base: String, authority: String, identity: Identity) -> Sensitive {
    func data(_ bytes: some Sequence<UInt8>) -> JSONValue {
      .string(Data(bytes).base64EncodedString())
    }
    let user: JSONValue =
      switch identity {
      case .token(let token): ["token": .string(token.revealText())]
      case .certificate(let certificate, let key):
        ["client-certificate-data": data(certificate.utf8), "client-key-data": data(key.reveal())]
      }
    var cluster = ["server": .string(base), "certificate-authority-data": data(authority.utf8)]
    if base.hasPrefix("https://\(forwardedServer):") {
      cluster["server"] = .string(base.replacing(forwardedServer, with: "127.0.0.1"))
      cluster["tls-server-name"] = .string(forwardedServer)
    }
    let file: JSONValue = [
      "apiVersion": "v1", "kind": "Config", "current-context": "run",
      "clusters": [["name": "run", "cluster": .object(cluster)]],
      "users": [["name": "run", "user": user]],
      "contexts": [["name": "run", "context": ["cluster": "run", "user": "run"]]],
    ]
    return Sensitive(file.encoded)
  }
}
