// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

extension Kubespray {
  /// The variables and defaults of an IP family.
  struct Family {
    let address: String
    let suffix: String
    let pods: String
    let services: String
    let prefix: String
  }

  private static let ipv4 = Family(
    address: "ip",
    suffix: "",
    pods: "10.233.64.0/18",
    services: "10.233.0.0/18",
    prefix: "24"
  )
  private static let ipv6 = Family(
    address: "ip6",
    suffix: "_ipv6",
    pods: "fd85:ee78:d8a6:8607::1:0/112",
    services: "fd85:ee78:d8a6:8607::1000/116",
    prefix: "120"
  )

  var podNetwork: String { self["kube_network_plugin"]?.text ?? "calico" }

  func families(_ draft: inout Draft) -> [Family] {
    let isDual = isOn("enable_dual_stack_networks", &draft)
    var found = isOn("ipv4_stack", &draft, usually: true) ? [Self.ipv4] : []
    if isOn("ipv6_stack", &draft, usually: isDual) { found.append(Self.ipv6) }
    return found
  }

  func convertNetwork(_ draft: inout Draft) {
    let used = families(&draft)
    let networks: [(String, String, KeyPath<Family, String>)] = [
      ("podCIDR", "kube_pods_subnet", \.pods),
      ("serviceCIDR", "kube_service_addresses", \.services),
      ("nodePrefix", "kube_network_node_prefix", \.prefix),
    ]
    for (key, name, usual) in networks {
      let sources: [Source?] = used.map { self[name + $0.suffix] }
      // These cannot be changed later, so an unresolved one is an error, and not the default.
      let texts = zip(sources, used).map { source, family -> String in
        source == nil ? family[keyPath: usual] : source?.text ?? ""
      }
      let value = Draft.scalar(texts.map(NetworkConverter.masked).joined(separator: ","))
      draft.set(Draft.network[key], value, from: sources, .kept)
    }
    let domain = self["dns_domain"] ?? self["cluster_name"]
    if !draft.same(domain, as: "cluster.local") {
      draft.copy(domain, to: Draft.network["dnsDomain"], .kept)
    }
    draft.same(self["cluster_name"], as: .string(domain?.text ?? ""))
    setPodNetwork(&draft)
    setKubeProxy(&draft)
    for name in ["https_proxy", "http_proxy"] { ProxyConverter.set(proxy: self[name], in: &draft) }
    for name in ["no_proxy", "additional_no_proxy"] {
      ProxyConverter.add(noProxy: self[name], in: &draft)
    }
  }

  private func setPodNetwork(_ draft: inout Draft) {
    let (plugin, path) = (self["kube_network_plugin"], Draft.network["cni"])
    switch podNetwork {
    case "calico", "cilium", "flannel", "none":
      PodNetworkConverter.set(podNetwork: podNetwork, from: [plugin], root: root, in: &draft)
    case "cni":
      draft.set(path["type"], "none", from: plugin)
      draft.remark(plugin, PodNetworkConverter.noPodNetwork)
    case "kube-router":
      draft.set(Draft.network["policy"], "kube-router", from: plugin)
      draft.warn(plugin, "the spec has Kubewright's own pod network without BGP, and policies")
    default:
      draft.set(path["type"], "none")
      draft.leaveOut(plugin, "add this pod network to spec.charts or spec.manifests")
    }
    if podNetwork == "flannel" { draft.copy(self["flannel_backend_type"], to: path["backend"]) }
  }

  private func setKubeProxy(_ draft: inout Draft) {
    let (mode, path) = (self["kube_proxy_mode"], Draft.network["proxy"])
    var isRemoved = isOn("kube_proxy_remove", &draft)
    if podNetwork == "cilium" {
      let name = "cilium_kube_proxy_replacement"
      if draft.same(self[name], as: "strict") || isOn(name, &draft) { isRemoved = true }
    }
    guard !isRemoved else { return draft.set(path["mode"], "none") }
    draft.set(path["mode"], .string(mode?.text ?? "ipvs"), from: mode)
    let (ipvs, arp) = (path["config"]["ipvs"], "kube_proxy_strict_arp")
    if isOn(arp, &draft) { draft.set(ipvs["strictARP"], true, from: self[arp]) }
    draft.copy(self["kube_proxy_scheduler"], to: ipvs["scheduler"])
    if let metrics = self["kube_proxy_metrics_bind_address"],
      !draft.same(metrics, as: "127.0.0.1:10249"), metrics.text == "0.0.0.0:10249"
    {
      MetricsConverter.openMetrics(metrics, in: &draft)
    }
    for name in ["kube_proxy_nodeport_addresses", "kube_proxy_nodeport_addresses_cidr"] {
      for item in self[name]?.items ?? [] {
        draft.add(path["config"]["nodePortAddresses"], item.node.value, from: item)
      }
    }
  }
}
