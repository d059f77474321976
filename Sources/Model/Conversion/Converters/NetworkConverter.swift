// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Converts address ranges, port ranges and the API server's extra names.
enum NetworkConverter {
  /// Sets a CIDR, or a dual-stack pair of CIDRs.
  static func set(
    network key: String,
    _ sources: Source?...,
    usual: String? = nil,
    in draft: inout SpecDraft
  ) {
    let texts = sources.compactMap { $0?.text }.flatMap { $0.split(separator: ",") }
    let networks = (sources.first??.text == nil ? usual.map { [$0[...]] } ?? [] : []) + texts
    guard !networks.isEmpty else { return }
    let value = networks.map { masked(String($0)) }.joined(separator: ",")
    draft.set(SpecDraft.network[key], .string(value), from: sources, .kept)
  }

  /// Returns a network without host bits, which the installers ignore.
  static func masked(_ text: String) -> String {
    let parts = text.split(separator: "/")
    guard parts.count == 2, let base = IPAddress(String(parts[0])), let prefix = Int(parts[1]),
      (0...base.family.width).contains(prefix)
    else { return text }
    return CIDR(base: base, prefix: prefix).description
  }

  /// Sets the range of NodePort services; port 0, which API servers accept, is never allocated.
  static func set(nodePorts text: String, from source: Source?, in draft: inout SpecDraft) {
    let range: String = text.hasPrefix("0-") ? "1" + text.dropFirst() : text
    draft.set(SpecDraft.network["nodePorts"], .string(range), from: source)
  }

  static func add(names: Source?, in draft: inout SpecDraft) {
    for name in names?.items ?? [] {
      if let text = name.text {
        draft.add(SpecDraft.controlPlane["extraSANs"], .string(text), from: name)
      }
    }
  }

  static func networks(_ key: String, usual: String, in draft: SpecDraft) -> [CIDR] {
    (draft.value(at: SpecDraft.network[key])?.string ?? usual).split(separator: ",").compactMap {
      CIDR(String($0))
    }
  }

  static let maskFlag = "node-cidr-mask-size-ipv"

  /// Sets the size of the nodes' subnets from the flags for each IP family of `podCIDR`.
  static func setNodePrefix(_ flags: [Flag], in draft: inout SpecDraft) {
    var sizes: [String] = []
    var sources: [Source?] = []
    var isUsual = true
    for pods in networks("podCIDR", usual: "10.244.0.0/16", in: draft) {
      let isIPv4 = pods.family.width == 32
      let flag = flags.last { $0.name == maskFlag + (isIPv4 ? "4" : "6") }
      // k0s documents a /108, which has no room for the usual /64, and gives each node a /117.
      let isSmall = pods.prefix > 100
      sizes.append(flag?.value ?? (isIPv4 ? "24" : isSmall ? "117" : "64"))
      sources.append(flag?.source)
      if flag != nil || isSmall && !draft.has(SpecDraft.network["nodePrefix"]) { isUsual = false }
    }
    guard !isUsual else { return }
    draft.set(
      SpecDraft.network["nodePrefix"],
      SpecDraft.scalar(sizes.joined(separator: ",")),
      from: sources,
      .kept
    )
  }

  /// Drops the previous tool's DNS service address, which kubelets must not give to pods.
  static func withdrawPreviousDNS(in draft: inout SpecDraft) {
    guard draft.value(at: SpecPath("addons", "dns", "type"))?.string != "none",
      let services = networks("serviceCIDR", usual: "10.96.0.0/16", in: draft).first,
      let ours = services.address(at: 10)
    else { return }
    draft.withdraw("the cluster's DNS is at \(ours)") { path, value in
      guard case .key(let key)? = path.steps.last, ["clusterDNS", "cluster-dns"].contains(key)
      else { return false }
      let texts = (value.array + [value]).flatMap { ($0.string ?? "").split(separator: ",") }
      return texts.compactMap { IPAddress(String($0)) }.contains {
        $0 != ours && services.contains($0)
      }
    }
  }
}
