// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values
import YAML

/// Converts a pod network to a preset or a chart.
enum PodNetworkConverter {
  static let noPodNetwork: String =
    "the files install no pod network: add yours to spec.charts or spec.manifests, or remove "
    + "spec.network.cni to get Kubewright's (docs/pod-networks.md)"

  private static let calicoValues: String = "calico-values.yaml"

  /// Sets the pod network's preset; an older Kubernetes release gets a compatible chart, or no pod
  /// network.
  ///
  /// A running cluster can go from `none` to a preset, but not back to an older release.
  static func set(
    podNetwork name: String,
    from sources: [Source?],
    root: Source,
    in draft: inout SpecDraft
  ) {
    let path = SpecDraft.network["cni"]["type"]
    let version = draft.value(at: SpecPath("kubernetes", "version"))?.string ?? ""
    guard let preset = CNIType(rawValue: name)?.preset, let main = preset.releases.last,
      let minor = KubernetesVersion(version)?.minor, minor < main.firstMinor
    else { return draft.set(path, .string(name), from: sources, .kept) }
    draft.set(path, "none", from: sources, .kept)
    let place: Source = sources.compactMap { $0 }.first ?? root
    let why: String =
      "Kubewright installs \(preset.title) only from Kubernetes \(main.firstMinor) on"
    let previous: String = Catalog.standard.fact(.previousCalicoChart, at: minor)
    if name == "calico", !previous.isEmpty {
      add(calico: previous, preset, main, in: &draft)
      let message: String = """
        \(why), so spec.charts has the chart \(main.chart) \(previous), which its maintainers test \
        with \(minor), and Kubewright does not: check its values, and upgrade it yourself
        """
      return draft.warn(place, message)
    }
    let message = """
      the spec has no pod network, as \(why). Set spec.kubernetes.version to \
      \(Catalog.standard.proven) and spec.network.cni.type to \(name). To stay on \(minor), add \
      your version of the chart \(main.chart) from \(preset.repository) to spec.charts \
      (docs/pod-networks.md)
      """
    draft.warn(place, message)
  }

  /// Warns about Calico's data plane: the values that `set(podNetwork:)` writes need kube-proxy
  /// with iptables or IPVS.
  static func warnOfCalicosDataPlane(at root: Source, in draft: inout SpecDraft) {
    guard draft.publicFiles.contains(where: { $0.hasSuffix(calicoValues) }),
      let mode = draft.value(at: SpecDraft.network["proxy"]["mode"])?.string,
      ["nftables", "none"].contains(mode)
    else { return }
    let message: String = """
      Calico's default data plane does not fit network.proxy.mode \(mode): choose iptables, or \
      configure another data plane in \(calicoValues)
      """
    draft.warn(root, message)
  }

  /// Adds the chart with the preset's network: VXLAN between the nodes' addresses.
  private static func add(
    calico version: String,
    _ preset: Preset,
    _ release: Preset.Release,
    in draft: inout SpecDraft
  ) {
    var lines: [String] = ["installation:", "  flexVolumePath: None", "  calicoNetwork:"]
    var pools: [String] = ["    ipPools:"]
    for pods in NetworkConverter.networks("podCIDR", usual: "10.244.0.0/16", in: draft) {
      let isIPv4: Bool = pods.family.width == 32
      lines.append("    nodeAddressAutodetectionV\(isIPv4 ? 4 : 6): {kubernetes: NodeInternalIP}")
      let pool: JSONValue = [
        "cidr": "\(pods)", "blockSize": .integer(max(pods.prefix, isIPv4 ? 26 : 122)),
        "encapsulation": "VXLAN", "natOutgoing": "Enabled", "nodeSelector": "all()",
      ]
      pools.append("      - \(pool.flow)")
    }
    let values: JSONValue = draft.file(calicoValues, (lines + pools).map { $0 + "\n" }.joined())
    if let name = values.string { draft.publicFiles.insert(name) }
    let chart: JSONValue = [
      "name": .string(release.name), "namespace": .string(preset.namespace),
      "repository": .string(preset.repository), "chart": .string(release.chart),
      "version": .string(version), "values": values, "podSecurity": "privileged",
    ]
    let path: SpecPath = draft.nextChart
    for (key, value) in chart.entries { draft.set(path[key], value, .kept) }
    for port in preset.ports {
      switch port {
      case .exposed: break
      case .tcp(let number, _): draft.add(SpecDraft.network["clusterPorts"], "\(number)/tcp")
      case .udp(let number, _), .tunnel(let number, _):
        draft.add(SpecDraft.network["clusterPorts"], "\(number)/udp")
      }
    }
  }
}
