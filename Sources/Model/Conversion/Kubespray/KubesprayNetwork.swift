// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts kubespray's address ranges, pod network, kube-proxy and HTTP proxy.
struct KubesprayNetwork {
  let cluster: KubesprayCluster

  func convert(_ draft: inout SpecDraft) {
    let used = cluster.families(&draft)
    let networks: [(String, String, KeyPath<KubesprayCluster.Family, String>)] = [
      ("podCIDR", "kube_pods_subnet", \.pods),
      ("serviceCIDR", "kube_service_addresses", \.services),
      ("nodePrefix", "kube_network_node_prefix", \.prefix),
    ]
    for (key, name, usual) in networks {
      let sources: [Source?] = used.map { cluster[name + $0.suffix] }
      // The networks cannot be changed later, so an unresolved value is an error instead of the
      // default.
      let texts = zip(sources, used).map { source, family -> String in
        source == nil ? family[keyPath: usual] : source?.text ?? ""
      }
      let value = SpecDraft.scalar(texts.map(NetworkConverter.masked).joined(separator: ","))
      draft.set(SpecDraft.network[key], value, from: sources, .kept)
    }
    let domain = cluster["dns_domain"] ?? cluster["cluster_name"]
    if !draft.same(domain, as: "cluster.local") {
      draft.copy(domain, to: SpecDraft.network["dnsDomain"], .kept)
    }
    draft.same(cluster["cluster_name"], as: .string(domain?.text ?? ""))
    setPodNetwork(&draft)
    setKubeProxy(&draft)
    for name in ["https_proxy", "http_proxy"] {
      ProxyConverter.set(proxy: cluster[name], in: &draft)
    }
    for name in ["no_proxy", "additional_no_proxy"] {
      ProxyConverter.add(noProxy: cluster[name], in: &draft)
    }
  }

  private func setPodNetwork(_ draft: inout SpecDraft) {
    let plugin = cluster["kube_network_plugin"]
    let path = SpecDraft.network["cni"]
    switch cluster.podNetwork {
    case "calico", "cilium", "flannel", "none":
      PodNetworkConverter.set(
        podNetwork: cluster.podNetwork,
        from: [plugin],
        root: cluster.root,
        in: &draft
      )
    case "cni":
      draft.set(path["type"], "none", from: plugin)
      draft.remark(plugin, PodNetworkConverter.noPodNetwork)
    case "kube-router":
      draft.set(SpecDraft.network["policy"], "kube-router", from: plugin)
      draft.warn(plugin, "the spec has Kubewright's own pod network without BGP, and policies")
    default:
      draft.set(path["type"], "none")
      draft.leaveOut(plugin, "add this pod network to spec.charts or spec.manifests")
    }
    if cluster.podNetwork == "flannel" {
      draft.copy(cluster["flannel_backend_type"], to: path["backend"])
    }
  }

  private func setKubeProxy(_ draft: inout SpecDraft) {
    let mode = cluster["kube_proxy_mode"]
    let path = SpecDraft.network["proxy"]
    var isRemoved = cluster.isOn("kube_proxy_remove", &draft)
    if cluster.podNetwork == "cilium" {
      let name = "cilium_kube_proxy_replacement"
      if draft.same(cluster[name], as: "strict") || cluster.isOn(name, &draft) { isRemoved = true }
    }
    guard !isRemoved else { return draft.set(path["mode"], "none") }
    draft.set(path["mode"], .string(mode?.text ?? "ipvs"), from: mode)
    let ipvs = path["config"]["ipvs"]
    let arp = "kube_proxy_strict_arp"
    if cluster.isOn(arp, &draft) { draft.set(ipvs["strictARP"], true, from: cluster[arp]) }
    draft.copy(cluster["kube_proxy_scheduler"], to: ipvs["scheduler"])
    if let metrics = cluster["kube_proxy_metrics_bind_address"],
      !draft.same(metrics, as: "127.0.0.1:10249"), metrics.text == "0.0.0.0:10249"
    {
      MetricsConverter.openMetrics(metrics, in: &draft)
    }
    for name in ["kube_proxy_nodeport_addresses", "kube_proxy_nodeport_addresses_cidr"] {
      for item in cluster[name]?.items ?? [] {
        draft.add(path["config"]["nodePortAddresses"], item.node.value, from: item)
      }
    }
  }
}
