// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts kubespray's DNS, metrics, storage and load balancer add-ons.
struct KubesprayAddons {
  let cluster: KubesprayCluster

  private static let addons = SpecPath("addons")

  func convert(_ draft: inout SpecDraft) {
    let switches: [(String, String, JSONValue)] = [
      ("metrics_server_enabled", "metrics", "metrics-server"),
      ("local_path_provisioner_enabled", "storage", "local-path"),
    ]
    for (name, key, value) in switches where cluster.isOn(name, &draft) {
      draft.set(Self.addons[key], value, from: cluster[name])
    }
    let dns = Self.addons["dns"]
    if cluster["dns_mode"]?.text == "none" { draft.copy(cluster["dns_mode"], to: dns["type"]) }
    for server in cluster["upstream_dns_servers"]?.items ?? [] {
      draft.add(dns["upstreams"], server.node.value, from: server)
    }
    if cluster.isOn("metallb_enabled", &draft) { setLoadBalancer(&draft) }
  }

  /// Converts the load balancer settings; the add-on has one address pool, which it announces on
  /// layer 2 for any Service.
  private func setLoadBalancer(_ draft: inout SpecDraft) {
    let config = cluster["metallb_config"]
    var ranges: [Source] = []
    if cluster["metallb_protocol"]?.text != "bgp" {
      ranges = cluster["metallb_ip_range"]?.items ?? []
    }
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
    draft.sourceSettings.omit(
      cluster["metallb_enabled"],
      "spec.addons.loadBalancer needs addresses that are announced on layer 2"
    )
  }
}
