// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Values

enum PresetRules {
  static let all = [version, entries, hostPorts, addresses]

  /// Returns the spec with the namespaces of preset entries filled in.
  static func completed(_ spec: ClusterSpec, _ context: DecodingContext) -> ClusterSpec {
    var completed = spec
    for (index, chart) in spec.charts.enumerated()
    where !context.isWritten(SpecPath("spec", "charts")[index]["namespace"]) {
      completed.charts[index].namespace =
        spec.preset(ofChart: chart.name)?.namespace ?? chart.namespace
    }
    return completed
  }

  private static let version = SpecRule(
    "A preset needs a minor for which Kubewright knows its chart, or a `version` in `charts`."
  ) { spec, context in
    guard let minor = context.minor(of: spec) else { return }
    for (path, preset) in spec.chosenPresets {
      let unknown = preset.releases.last {
        minor < $0.firstMinor && !spec.choosesVersion(of: $0, in: preset)
          && spec.entry(of: $0)?.isHandedOver != true
      }
      let ownChart = "turn the preset off, and add an older chart of \(preset.title) to spec.charts"
      if let unknown {
        let other =
          preset.releases.contains { $0.existsSince != nil }
          ? ownChart
          : "add {name: \(unknown.name), version: VERSION} to spec.charts with a version for \(minor)"
        context.error(
          path,
          "\(preset.title) needs Kubernetes \(unknown.firstMinor) or newer: upgrade first, or \(other)"
        )
      }
      for release in preset.releases {
        guard let first = release.existsSince,
          let chart = spec.allCharts.first(where: { $0.name == release.name }),
          chart.chart == release.chart,
          let chosen = chart.version.flatMap(KubernetesVersion.reported), chosen.minor < first
        else { continue }
        context.error(
          path,
          "the chart \(release.chart) exists only from \(preset.title) \(first) on: "
            + "choose a newer version, or \(ownChart)"
        )
      }
    }
  }

  private static let entries = SpecRule(
    "A preset's chart has at most one entry in `charts`, which names no other namespace, and no "
      + "`podSecurity` that refuses its pods."
  ) { spec, context in
    for (index, chart) in spec.charts.enumerated() {
      let path = SpecPath("spec", "charts")[index]
      guard let preset = spec.preset(ofChart: chart.name), context.isSound(path["namespace"]) else {
        continue
      }
      if chart.namespace != preset.namespace {
        context.error(
          path["namespace"],
          "the preset installs \(preset.title) in \(preset.namespace): for another namespace, use "
            + "this chart without the preset"
        )
      } else if spec.charts[..<index].contains(where: { $0.name == chart.name }) {
        context.error(path["name"], "is the second entry for this chart of \(preset.title)")
      } else if preset.isPrivileged, let level = chart.podSecurity, level != .privileged {
        context.error(path["podSecurity"], "refuses the pods of \(preset.title): remove this key")
      }
    }
  }

  private static let hostPorts: SpecRule = SpecRule(
    "With `ingress: traefik-host-ports`, neither the API nor SSH uses the port 80 or 443, and "
      + "Cilium replaces kube-proxy."
  ) { spec, context in
    guard spec.addons.ingress == .traefikOnHostPorts else { return }
    let used: [(port: Int?, user: String)] =
      [(spec.controlPlane.port, "the API")]
      + spec.hosts(with: .worker).map { ($0.ssh?.port, "SSH on \($0.name)") }
    if let taken = used.first(where: { $0.port == 80 || $0.port == 443 }), let port = taken.port {
      context.error(
        .ingress,
        "Traefik would take port \(port) from \(taken.user): use another port there, or `traefik`"
      )
    }
    // Source: cilium/cilium, Documentation/installation/cni-chaining-portmap.rst.
    if spec.network.cni == .cilium, spec.network.proxyMode != .none {
      context.error(
        .ingress,
        "Cilium supports host ports only if it replaces kube-proxy: set network.proxy.mode to none"
      )
    }
  }

  private static let addresses = SpecRule(
    "The addresses of `loadBalancer` have an IP family of the cluster, and do not overlap. They "
      + "contain no address of a host, of the API, of pods or of services."
  ) { spec, context in
    let path = SpecPath.loadBalancer["addresses"]
    guard let ranges = spec.addons.loadBalancer?.addresses, context.isSound(path) else { return }
    for (index, range) in ranges.enumerated() {
      if context.isSound(NetworkRules.serviceCIDR),
        !spec.network.serviceCIDRs.all.contains(where: { $0.family == range.lowerBound.family })
      {
        context.error(path[index], "the cluster's services have no addresses of this IP family")
      } else if let used = spec.usedAddress(in: range) {
        context.error(path[index], "contains \(used): choose addresses that nothing else uses")
      } else if let reserved = NetworkRules.reserved.first(where: {
        $0.family == range.lowerBound.family && range.overlaps($0.base...$0.last)
      }) {
        context.error(path[index], "overlaps \(reserved), which is reserved")
      } else if let other = ranges[..<index].first(where: { $0.overlaps(range) }) {
        context.error(path[index], "overlaps \(LoadBalancerSpec.text(of: other))")
      }
    }
  }
}

extension ClusterSpec {
  /// Describes an address in `range` that the cluster uses, so that no service may get it.
  package func usedAddress(in range: ClosedRange<IPAddress>) -> String? {
    var used: [(network: CIDR, text: String)] = []
    func add(_ address: IPAddress?, _ owner: String) {
      if let address { used.append((CIDR(only: address), "\(address), \(owner)")) }
    }
    for host in hosts {
      for address in host.nodeIPs.all { add(address, "the address of \(host.name)") }
      add(host.ssh.flatMap { IPAddress($0.address) }, "the address of \(host.name)")
    }
    add(controlPlane.virtualIP, "the virtual IP")
    add(controlPlane.endpoint?.address, "the API's endpoint")
    for pods in network.podCIDRs.all { used.append((pods, "addresses of pods (\(pods))")) }
    for own in network.serviceCIDRs.all { used.append((own, "cluster IPs (\(own))")) }
    return used.first {
      $0.network.family == range.lowerBound.family
        && range.overlaps($0.network.base...$0.network.last)
    }?.text
  }
}
