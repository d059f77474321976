// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Networks, and the addresses at which programs listen.
extension Draft {
  /// Sets a network, or a pair.
  mutating func set(network key: String, _ sources: Source?..., usual: String? = nil) {
    let texts = sources.compactMap { $0?.text }.flatMap { $0.split(separator: ",") }
    let networks = (sources.first??.text == nil ? usual.map { [$0[...]] } ?? [] : []) + texts
    guard !networks.isEmpty else { return }
    let value = networks.map { Self.masked(String($0)) }.joined(separator: ",")
    set(Self.network[key], .string(value), from: sources, .kept)
  }

  /// Returns a network without the bits of a host, which the installers ignore.
  static func masked(_ text: String) -> String {
    let parts = text.split(separator: "/")
    guard parts.count == 2, let base = IPAddress(String(parts[0])), let prefix = Int(parts[1]),
      (0...base.family.width).contains(prefix)
    else { return text }
    return CIDR(base: base, prefix: prefix).description
  }

  /// Sets the range of NodePort services; port 0, which API servers accept, is never given out.
  mutating func set(nodePorts text: String, from source: Source?) {
    let range: String = text.hasPrefix("0-") ? "1" + text.dropFirst() : text
    set(Self.network["nodePorts"], .string(range), from: source)
  }

  mutating func add(names: Source?) {
    for name in names?.items ?? [] {
      if let text = name.text { add(Self.controlPlane["extraSANs"], .string(text), from: name) }
    }
  }

  func networks(_ key: String, usual: String) -> [CIDR] {
    (value(at: Self.network[key])?.string ?? usual).split(separator: ",").compactMap {
      CIDR(String($0))
    }
  }

  static let maskFlag = "node-cidr-mask-size-ipv"

  /// Sets the size of the nodes' subnets from the flags for each IP family of `podCIDR`.
  mutating func setNodePrefix(_ flags: [Flag]) {
    var sizes: [String] = []
    var sources: [Source?] = []
    var isUsual = true
    for pods in networks("podCIDR", usual: "10.244.0.0/16") {
      let isIPv4 = pods.family.width == 32
      let flag = flags.last { $0.name == Self.maskFlag + (isIPv4 ? "4" : "6") }
      // k0s documents a /108, which has no room for the usual /64, and gives each node a /117.
      let isSmall = pods.prefix > 100
      sizes.append(flag?.value ?? (isIPv4 ? "24" : isSmall ? "117" : "64"))
      sources.append(flag?.source)
      if flag != nil || isSmall && !has(Self.network["nodePrefix"]) { isUsual = false }
    }
    guard !isUsual else { return }
    set(Self.network["nodePrefix"], Self.scalar(sizes.joined(separator: ",")), from: sources, .kept)
  }

  /// Kubelets must not send pods to the address that the previous tool gave its DNS service.
  mutating func withdrawFormerDNS() {
    guard value(at: SpecPath("addons", "dns", "type"))?.string != "none",
      let services = networks("serviceCIDR", usual: "10.96.0.0/16").first,
      let ours = services.address(at: 10)
    else { return }
    withdraw("the cluster's DNS is at \(ours)") { path, value in
      guard case .key(let key)? = path.steps.last, ["clusterDNS", "cluster-dns"].contains(key)
      else { return false }
      let texts = (value.array + [value]).flatMap { ($0.string ?? "").split(separator: ",") }
      return texts.compactMap { IPAddress(String($0)) }.contains {
        $0 != ours && services.contains($0)
      }
    }
  }

  static func opensMetrics(_ flag: Flag, of program: SpecPath) -> Bool {
    if flag.name == "listen-metrics-urls" { return flag.value == "http://0.0.0.0:2381" }
    return flag.name == "bind-address" && ["0.0.0.0", "::"].contains(flag.value)
      && [controlPlane["controllerManager"], controlPlane["scheduler"]].contains(program)
  }

  mutating func openMetrics(_ source: Source) {
    set(SpecPath("addons", "componentMetrics"), [:], from: source)
    remark(source, "addons.componentMetrics opens the metrics of all programs to the cluster")
  }
}
