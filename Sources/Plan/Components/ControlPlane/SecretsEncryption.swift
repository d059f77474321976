// SPDX-License-Identifier: Apache-2.0

import Catalog
import PKI
import Resources
import Spec
import Values

/// How the API server encrypts secrets before it writes them to etcd.
enum SecretsEncryption {
  static func file(_ context: HostContext) -> Resource {
    .file(
      File(
        path: Layout.encryption,
        content: .secret(Sensitive(document(context).yaml)),
        mode: 0o600,
        reason: "The keys that encrypt secrets at rest (CIS 1.2.27, 1.2.28)."
      )
    )
  }

  static func document(_ context: HostContext) -> JSONValue {
    [
      "apiVersion": .string(Catalog.standard.fact(.encryptionAPIVersion, at: context.minor)),
      "kind": .string(Catalog.standard.fact(.encryptionKind, at: context.minor)),
      "resources": [["resources": ["secrets"], "providers": .array(providers(context))]],
    ]
  }

  /// Returns the providers: the API server writes with the first, and reads with all.
  ///
  /// The other ciphers follow the chosen one, so that secrets stay readable if the spec changes the
  /// provider. `identity` reads secrets that were stored before encryption was enabled.
  private static func providers(_ context: HostContext) -> [JSONValue] {
    let chosen = context.cluster.secretsEncryption.provider
    let others: [EncryptionProvider] = [.secretbox, .aescbc, .aesgcm, .identity]
    let keys = context.pki.encryptionKeys.map { key -> JSONValue in
      ["name": .string(key.name), "secret": .string(key.secret.revealText())]
    }
    return ([chosen] + others.filter { $0 != chosen }).compactMap { provider -> JSONValue? in
      if provider == .identity { return ["identity": [:]] }
      guard !keys.isEmpty else { return nil }
      let settings: JSONValue = ["keys": .array(keys)]
      return .ordered([(key: provider.rawValue, value: settings)])
    }
  }
}
