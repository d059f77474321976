// SPDX-License-Identifier: Apache-2.0

/// What people write who know other installers, for hints in errors.
enum OtherNames {
  /// The spec's keys with their other names, in lower case and without `_` and `-`.
  private static let keys: KeyValuePairs<String, [String]> = [
    "identityFile": [
      "key", "keypath", "keyfile", "privatekey", "privatekeyfile", "sshkey", "sshkeypath",
    ],
    "jump": ["bastion", "bastionhost", "jumphost", "proxyjump"],
    "user": ["username", "login"],
    "address": ["host", "hostname", "ip"],
    "nodeIP": ["ip", "internaladdress", "privateaddress"],
    "hosts": ["nodes", "machines"],
    "podCIDR": ["podsubnet", "clustercidr"],
    "serviceCIDR": ["servicesubnet"],
    "extraSANs": ["sans", "certsans", "tlssan"],
  ]

  /// Returns the one of `known` that means the same as `key`.
  static func key(_ key: String, among known: [String]) -> String? {
    let name = key.lowercased().filter { $0 != "_" && $0 != "-" }
    return keys.first { known.contains($0.key) && $0.value.contains(name) }?.key
  }

  /// Returns what to write for a word that is none of `known`.
  static func value(_ word: String, among known: [String]) -> String? {
    guard known.contains(Role.controlPlane.rawValue) else { return nil }
    return switch word.lowercased() {
    case "master", "controller", "server": "[etcd, control-plane]"
    case "node", "agent": "worker"
    default: nil
    }
  }

  /// Whether the key passes flags to a program: `extraArgs`, `kubelet-arg`, `featureGates`.
  static func setsFlags(_ key: String) -> Bool {
    ["arg", "args", "flags", "gates"].contains(where: key.lowercased().hasSuffix)
  }

  /// Returns the key in `name:shop`, which YAML takes for one word.
  static func gluedKey(_ text: String, among known: [String]) -> String? {
    known.first { text.hasPrefix("\($0):") && !text.hasPrefix("\($0): ") }
  }
}
