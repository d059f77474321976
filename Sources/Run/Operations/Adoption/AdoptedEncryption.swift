// SPDX-License-Identifier: Apache-2.0

import Essentials
import Manifests
import PKI
import Spec
import Values

/// How the API servers of an existing cluster encrypt secrets.
struct AdoptedEncryption: Sendable {
  /// The provider that the API servers encrypt with.
  private(set) var provider = EncryptionProvider.identity
  /// The encryption keys, starting with the key used for writing.
  private(set) var keys: [EncryptionKey] = []
  /// The settings that Kubewright's own configuration cannot express.
  private(set) var faults: [String] = []

  /// Parses the API servers' encryption configuration; nil means that there is none.
  init(_ configuration: Sensitive?) {
    guard let configuration else { return }
    let entries = ManifestReader.document(configuration.revealText())?["resources"]?.array ?? []
    let names = entries.flatMap { $0["resources"]?.array ?? [] }.compactMap(\.string)
    guard names == ["secrets"], let providers = entries.first?["providers"]?.array else {
      faults = ["resources: \(names.joined(separator: ", "))"]
      return
    }
    for (index, entry) in providers.enumerated() {
      guard let (name, settings) = entry.object.first,
        let found = EncryptionProvider(rawValue: name)
      else {
        faults.append(entry.object.first?.key ?? "an empty provider")
        continue
      }
      if index == 0 { provider = found }
      for key in settings["keys"]?.array ?? [] { add(key, of: found) }
    }
  }

  /// Adds an encryption key, or records why it cannot be adopted.
  ///
  /// In Kubewright's configuration, all providers share one list of keys, so key names must be
  /// unique.
  private mutating func add(_ key: JSONValue, of provider: EncryptionProvider) {
    let name = key["name"]?.string ?? ""
    let secret = key["secret"]?.string ?? ""
    let isPlain = name.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7f && $0 != UInt8(ascii: ":") }
    if !isPlain || name.isEmpty {
      faults.append("a key of \(provider.rawValue) with the name '\(name)'")
    } else if Data(base64Encoded: secret)?.count != 32 {
      faults.append("the key \(name) of \(provider.rawValue), which does not have 32 bytes")
    } else if let known = keys.first(where: { $0.name == name }) {
      if known.secret != Sensitive(secret) { faults.append("two keys with the name \(name)") }
    } else {
      keys.append(EncryptionKey(name: name, secret: Sensitive(secret)))
    }
  }
}
