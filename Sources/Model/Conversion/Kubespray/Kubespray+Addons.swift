// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

extension Kubespray {
  private static let addons = SpecPath("addons")

  func convertAddons(_ draft: inout Draft) {
    let switches: [(String, String, JSONValue)] = [
      ("metrics_server_enabled", "metrics", "metrics-server"),
      ("local_path_provisioner_enabled", "storage", "local-path"),
    ]
    for (name, key, value) in switches where isOn(name, &draft) {
      draft.set(Self.addons[key], value, from: self[name])
    }
    let dns = Self.addons["dns"]
    if self["dns_mode"]?.text == "none" { draft.copy(self["dns_mode"], to: dns["type"]) }
    for server in self["upstream_dns_servers"]?.items ?? [] {
      draft.add(dns["upstreams"], server.node.value, from: server)
    }
    if isOn("metallb_enabled", &draft) { setLoadBalancer(&draft) }
  }

  /// The add-on has one pool, which it announces on layer 2 and assigns to any service.
  private func setLoadBalancer(_ draft: inout Draft) {
    let config = self["metallb_config"]
    var ranges: [Source] = []
    if self["metallb_protocol"]?.text != "bgp" { ranges = self["metallb_ip_range"]?.items ?? [] }
    for item in config?["layer2"]?.items ?? [] {
      guard let name = item.text, let pool = config?["address_pools"]?[name],
        pool["auto_assign"]?.ansibleBool != false
      else { continue }
      draft.same(item, as: .string(name))
      draft.same(pool["auto_assign"], as: true)
      ranges += pool["ip_range"]?.items ?? []
    }
    for range in ranges {
      draft.add(Self.addons["loadBalancer"]["addresses"], range.node.value, from: range)
    }
    guard ranges.isEmpty else { return }
    draft.ledger.omit(
      self["metallb_enabled"],
      "spec.addons.loadBalancer needs addresses that are announced on layer 2"
    )
  }

  func convertRegistries(_ draft: inout Draft) {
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
          "a mirror is for one whole registry, and its URL has no login"
        )
      }
      let path = entry(registry, from: named)
      let place = RegistryConverter.registryName(bare(url).replacing(#/[/]v2(?=/|$)/#, with: ""))
      if url.hasPrefix("http://") || place == registry { _ = entry(url, from: source) }
      if place != registry { draft.add(path["mirrors"], .string(place), from: source) }
    }
    let isCRIO = self["container_manager"]?.text == "crio"
    for item in self[isCRIO ? "crio_registries" : "containerd_registries_mirrors"]?.items ?? [] {
      guard let prefix = item["prefix"], let registry = prefix.text else { continue }
      for place in item["mirrors"]?.items ?? [] {
        mirror(place["host"] ?? place["location"], of: registry, named: prefix)
        draft.same(place, keys: ["skip_verify": false, "insecure": false])
        draft.same(place["capabilities"], as: ["pull", "resolve"], ["pull", "resolve", "push"])
      }
    }
    for (registry, urls) in self["containerd_registries"]?.members ?? [] where !isCRIO {
      for url in urls.items { mirror(url, of: registry, named: nil) }
    }
    for item in self[isCRIO ? "crio_registry_auth" : "containerd_registry_auth"]?.items ?? [] {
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
