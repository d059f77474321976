// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts registries.yaml of k3s and RKE2.
///
/// Source: docs.rke2.io/install/private_registry.
enum RancherRegistries {
  static func recognizes(_ node: YAMLNode) -> Bool {
    let configs = node["configs"]?.entries ?? []
    return node["mirrors"]?.entries.isEmpty == false
      || configs.contains { $0.value["auth"] != nil || $0.value["tls"] != nil }
  }

  static func convert(_ root: Source, into draft: inout SpecDraft) {
    draft.remark(root, "all hosts get these registries")
    for (name, mirror) in Self.named(in: root["mirrors"], &draft) {
      // Without its rewrites, a mirror could serve another image of the same name.
      guard mirror["rewrite"]?.isEmpty != false else {
        draft.leaveOut(
          mirror,
          "mirrors cannot rewrite names: write a prefix as HOST/PREFIX in spec.registries"
        )
        continue
      }
      for endpoint in mirror["endpoint"]?.items ?? [] { add(endpoint, of: name, &draft) }
    }
    for (name, config) in Self.named(in: root["configs"], &draft) {
      login(config["auth"], at: name, &draft)
      tls(config["tls"], of: name, &draft)
    }
  }

  private static func named(in source: Source?, _ draft: inout SpecDraft) -> [(String, Source)] {
    var found: [(String, Source)] = []
    for (key, value) in source?.members ?? [] {
      if key.contains(where: { "*/@".contains($0) }) {
        draft.leaveOut(value, "spec.registries needs the host of each registry")
      } else {
        found.append((RegistryConverter.registryName(key), value))
      }
    }
    return found
  }

  private static func add(_ endpoint: Source, of name: String, _ draft: inout SpecDraft) {
    let form = #/(https?://)?([^/@?]+)(?:/v2(/[^@?]*[^/@?])?)?/?/#
    guard let match = endpoint.text?.wholeMatch(of: form) else {
      return draft.leaveOut(endpoint, "a mirror must be https://HOST or https://HOST/v2/PATH")
    }
    let host = RegistryConverter.registryName(String(match.output.2))
    let mirror = host + String(match.output.3 ?? "")
    let isPlain = match.output.1 == "http://"
    if mirror != name {
      let path = RegistryConverter.registry(name, in: &draft)
      draft.add(path["mirrors"], .string(mirror), from: endpoint)
    }
    if isPlain || mirror == name {
      let path = RegistryConverter.registry(host, in: &draft)
      draft.set(path["protocol"], isPlain ? "http" : "https", from: endpoint)
    }
  }

  private static func login(_ auth: Source?, at name: String, _ draft: inout SpecDraft) {
    draft.leaveOut(auth, "a login in spec.registries needs a username and a passwordFile")
    guard let user = auth?["username"]?.text, let password = auth?["password"]?.text else { return }
    let path = RegistryConverter.registry(name, in: &draft)
    Secrets.set(
      login: path,
      name: name,
      user: user,
      password: password,
      from: [auth?["username"], auth?["password"]],
      in: &draft
    )
  }

  private static func tls(_ tls: Source?, of name: String, _ draft: inout SpecDraft) {
    draft.same(tls?["insecure_skip_verify"], as: false)
    draft.leaveOut(tls?["insecure_skip_verify"], "nodes verify each registry: set its caFile")
    guard let source = tls?["ca_file"], let theirs = source.text else { return }
    let path = RegistryConverter.registry(name, in: &draft)
    let file = "\(Conversion.label(name))-ca.crt"
    draft.set(path["caFile"], .string(file), from: source)
    draft.warn(source, "copy \(theirs) from a host to \(file), beside the spec")
  }
}
