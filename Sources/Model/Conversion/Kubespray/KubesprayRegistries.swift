// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Converts kubespray's registry mirrors and credentials.
struct KubesprayRegistries {
  let cluster: KubesprayCluster

  func convert(_ draft: inout SpecDraft) {
    func bare(_ url: String) -> String {
      url.replacing(#/^https?://|/+$/#, with: "")
    }
    func entry(_ url: String, from source: Source?) -> SpecPath {
      let name = String(bare(url).prefix { $0 != "/" })
      let path = RegistryConverter.registry(name, from: source, in: &draft)
      if url.hasPrefix("http://") { draft.set(path["protocol"], "http", from: source) }
      return path
    }
    func mirror(_ source: Source?, of registry: String, named: Source?) {
      guard let url = source?.text else { return }
      guard !url.contains("@"), !registry.contains("/"), registry != "_default" else {
        return draft.leaveOut(
          source,
          "a mirror must cover one whole registry, and its URL must have no credentials"
        )
      }
      let path = entry(registry, from: named)
      let place = RegistryConverter.registryName(bare(url).replacing(#/[/]v2(?=/|$)/#, with: ""))
      if url.hasPrefix("http://") || place == registry { _ = entry(url, from: source) }
      if place != registry { draft.add(path["mirrors"], .string(place), from: source) }
    }
    let isCRIO = cluster["container_manager"]?.text == "crio"
    for item in cluster[isCRIO ? "crio_registries" : "containerd_registries_mirrors"]?.items ?? [] {
      guard let prefix = item["prefix"], let registry = prefix.text else { continue }
      for place in item["mirrors"]?.items ?? [] {
        mirror(place["host"] ?? place["location"], of: registry, named: prefix)
        draft.same(place, keys: ["skip_verify": false, "insecure": false])
        draft.same(place["capabilities"], as: ["pull", "resolve"], ["pull", "resolve", "push"])
      }
    }
    for (registry, urls) in cluster["containerd_registries"]?.members ?? [] where !isCRIO {
      for url in urls.items { mirror(url, of: registry, named: nil) }
    }
    for item in cluster[isCRIO ? "crio_registry_auth" : "containerd_registry_auth"]?.items ?? [] {
      guard let url = item["registry"]?.text, !url.contains("@"), let user = item["username"]?.text,
        let password = item["password"]?.text
      else { continue }
      let path = entry(url, from: item["registry"])
      let sources = [item["username"], item["password"]]
      Secrets.set(
        login: path,
        name: bare(url),
        user: user,
        password: password,
        from: sources,
        in: &draft
      )
    }
  }
}
