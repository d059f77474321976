// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts the cluster's settings in a k0sctl.yaml.
///
/// Source: k0sproject/k0s, docs/configuration.md.
struct K0sctl: Tool {
  static let title = "k0sctl"
  static let group = "k0sctl.k0sproject.io/"

  private let root: Source
  /// k0s's configuration, which is inside the file or a document of its own.
  private let own: Source?
  private var config: Source? { own?["spec"] }

  static func recognizes(_ files: [InputFile]) -> Bool { files.contains { $0.has(group: group) } }

  init(documents: [Source], files: [InputFile]) throws {
    func first(of group: String) -> Source? {
      documents.first { $0["apiVersion"]?.text?.hasPrefix(group) == true }
    }
    guard let found = first(of: Self.group) else {
      throw Failure(.invalidInput, "no document is a Cluster of k0sctl")
    }
    root = found
    own = found["spec"]?["k0s"]?["config"] ?? first(of: "k0s.k0sproject.io/")
  }

  var name: Source? { root["metadata"]?["name"] }
  var version: Source? { root["spec"]?["k0s"]?["version"] }

  func convert(into draft: inout SpecDraft, choices: Conversion.Choices) throws {
    try choices.refuseLogins(for: root)
    compareDefaults(&draft)
    draft.set(SpecPath("addons", "metrics"), "metrics-server")
    network(&draft)
    api(&draft)
    storage(&draft)
    for component in ["controllerManager", "scheduler"] {
      FlagConverter.set(
        flags: FlagReader.flags(in: config?[component]?["extraArgs"], &draft),
        of: SpecDraft.controlPlane[component],
        in: &draft
      )
    }
    for gate in config?["featureGates"]?.items ?? [] {
      guard let name = gate["name"]?.text else { continue }
      draft.set(
        SpecPath("kubernetes", "featureGates", name),
        gate["enabled"]?.node.value ?? .bool(false),
        from: [gate["name"], gate["enabled"]]
      )
      draft.leaveOut(gate["components"], "all components get the feature gate")
    }
    let drain = root["spec"]?["options"]?["drain"]
    draft.set(SpecPath("upgrade", "drainTimeout"), duration: drain?["timeout"], unit: 1)
    if drain?["enabled"]?.node.value.bool == false {
      draft.set(SpecPath("upgrade", "pods"), "stay", from: drain?["enabled"])
    }
    charts(&draft)
    HostConverter.keepSwap(in: &draft)
    var hosts = K0sctlHosts(
      profiles: config?["workerProfiles"]?.items ?? [],
      directory: choices.directory
    )
    for host in root["spec"]?["hosts"]?.items ?? [] {
      try Task.checkCancellation()
      hosts.convert(host, into: &draft)
    }
    draft.leaveOut(config?["workerProfiles"], "no host uses it")
    HostConverter.set(externalEtcd: config?["storage"]?["etcd"]?["externalCluster"], in: &draft)
    HostConverter.remarkOnNames(at: root, in: &draft)
    addresses(&draft)
    for leaf in root.leaves + (own?.leaves ?? []) where draft.sourceSettings.isSettled(leaf) {
      guard let text = leaf.text, text.contains("$"), text.contains(/\$[{A-Za-z_$]/) else {
        continue
      }
      draft.warn(
        leaf,
        "k0sctl replaces $NAME and ${NAME}, and Kubewright does not: write the value"
      )
    }
  }

  private func compareDefaults(_ draft: inout SpecDraft) {
    draft.same(root, keys: K0sctlDefaults.cluster)
    draft.same(own, keys: K0sctlDefaults.config)
    draft.same(own?["kind"], as: "Cluster", "ClusterConfig")
    draft.same(own?["metadata"]?["name"], as: "k0s", .string(name?.text ?? ""))
    for key in [
      "api", "controllerManager", "scheduler", "storage", "network", "extensions", "featureGates",
    ] {
      draft.emptyIsUnset(in: config?[key])
    }
    draft.same(config?["workerProfiles"], as: [])
    draft.skip(root["metadata"], "user")
    draft.skip(root["spec"], "options")
    draft.skip(root["spec"]?["k0s"], "dynamicConfig", "versionChannel")
    draft.skip(config, "konnectivity", "installConfig")
    draft.leaveOut(config?["telemetry"], "Kubewright sends no telemetry")
    draft.leaveOut(config?["images"], SpecDraft.mirrorAdvice)
  }

  /// Converts the configured addresses, which may be public or outdated, so they do not become a
  /// `nodeIP`.
  private func addresses(_ draft: inout SpecDraft) {
    let known = (root["spec"]?["hosts"]?.items ?? []).compactMap { host -> String? in
      host["privateAddress"]?.text ?? (host["ssh"] ?? host["openSSH"])?["address"]?.text
    }
    let api = config?["api"]?["address"]
    NetworkConverter.add(names: api, in: &draft)
    for source in [api, config?["storage"]?["etcd"]?["peerAddress"]] {
      guard let address = source?.text,
        !known.contains(where: { draft.same(source, as: .string($0)) })
      else { continue }
      draft.warn(source, "hosts reach a controller at its nodeIP: set nodeIP if it is \(address)")
    }
  }

  private func api(_ draft: inout SpecDraft) {
    let api = config?["api"]
    let balancing = config?["network"]?["controlPlaneLoadBalancing"]
    let virtual = balancing?["keepalived"]?["vrrpInstances"]?.items.first?["virtualIPs"]?.items
      .first
    let port = api?["port"]?.text.flatMap { Int($0) } ?? Endpoint.defaultPort
    if port != Endpoint.defaultPort {
      draft.set(SpecDraft.controlPlane["apiPort"], .integer(port), from: api?["port"], .kept)
    }
    if balancing?["enabled"]?.isTrue == true, let address = virtual?.text {
      let value = JSONValue.string(String(address.prefix { $0 != "/" }))
      draft.set(SpecDraft.controlPlane["virtualIP"], value, from: [virtual, balancing?["enabled"]])
      NetworkConverter.add(names: api?["externalAddress"], in: &draft)
    } else if let host = api?["externalAddress"]?.text {
      let endpoint = Endpoint(host: host, port: port)
      draft.set(
        SpecDraft.controlPlane["endpoint"],
        "\(endpoint)",
        from: api?["externalAddress"],
        .kept
      )
    }
    NetworkConverter.add(names: api?["sans"], in: &draft)
    draft.skip(api, "k0sApiPort")
    for ca in [config?["storage"]?["etcd"]?["ca"], api?["ca"]] {
      draft.set(SpecPath("pki", "authorityHours"), duration: ca?["expiresAfter"], unit: 3600)
      draft.set(SpecPath("pki", "leafHours"), duration: ca?["certificatesExpireAfter"], unit: 3600)
    }
    FlagConverter.set(
      flags: FlagReader.flags(in: api?["extraArgs"], &draft),
      of: SpecDraft.controlPlane["apiServer"],
      in: &draft
    )
  }

  private func network(_ draft: inout SpecDraft) {
    let network = config?["network"]
    let second = network?["dualStack"].flatMap { $0["enabled"]?.isTrue == true ? $0 : nil }
    draft.same(network?["dualStack"]?["enabled"], as: .bool(second?["IPv6podCIDR"]?.text != nil))
    NetworkConverter.set(
      network: "podCIDR",
      network?["podCIDR"],
      second?["IPv6podCIDR"],
      usual: "10.244.0.0/16",
      in: &draft
    )
    NetworkConverter.set(
      network: "serviceCIDR",
      network?["serviceCIDR"],
      second?["IPv6serviceCIDR"],
      usual: "10.96.0.0/12",
      in: &draft
    )
    draft.copy(network?["clusterDomain"], to: SpecDraft.network["dnsDomain"], .kept)
    draft.skip(network, "nodeLocalLoadBalancing", "calico")
    draft.leaveOut(network?["kuberouter"], "kube-router is not the pod network here")
    draft.same(
      network?["nodeLocalLoadBalancing"]?["enabled"],
      as: .bool(config?["api"]?["externalAddress"]?.text == nil)
    )
    let provider = network?["provider"]?.text ?? "kuberouter"
    let place = network?["provider"] ?? root
    if provider == "kuberouter" {
      draft.set(SpecDraft.network["policy"], "kube-router", from: network?["provider"])
      draft.remark(
        place,
        "kube-router only enforces NetworkPolicy here, from Kubernetes 1.21 on. Kubewright's pod "
          + "network has no BGP, and needs hosts in one subnet; docs/pod-networks.md has others"
      )
    } else if provider == "calico" {
      PodNetworkConverter.set(podNetwork: provider, from: [place], root: root, in: &draft)
      draft.leaveOut(network?["calico"], "these are values of Calico's chart")
    } else {
      draft.set(SpecDraft.network["cni"]["type"], "none", from: provider == "custom" ? place : nil)
      draft.remark(place, PodNetworkConverter.noPodNetwork)
    }
    let proxy = network?["kubeProxy"]
    let path = SpecDraft.network["proxy"]
    guard proxy?["disabled"]?.isTrue != true else {
      draft.leaveOut(proxy, "there is no kube-proxy")
      return draft.set(path["mode"], "none", from: proxy?["disabled"], .kept)
    }
    draft.copy(proxy?["mode"], to: path["mode"])
    FieldConverter.set(fields: proxy, at: path["config"], except: "disabled", "mode", in: &draft)
  }

  private func storage(_ draft: inout SpecDraft) {
    let storage = config?["storage"]
    for key in ["type", "kine"] {
      draft.leaveOut(storage?[key], "Kubewright keeps the data in etcd")
    }
    FlagConverter.set(
      flags: FlagReader.flags(in: storage?["etcd"]?["extraArgs"], &draft),
      of: SpecPath("etcd"),
      in: &draft
    )
  }

  private func charts(_ draft: inout SpecDraft) {
    let helm = config?["extensions"]?["helm"]
    draft.skip(helm, "concurrencyLevel")
    func order(_ chart: Source) -> Int? { chart["order"]?.text.flatMap { Int($0) } }
    let charts = (helm?["charts"]?.items ?? []).sorted { (order($0) ?? 0) < (order($1) ?? 0) }
    for chart in charts {
      let path: SpecPath = draft.nextChart
      let name = chart["name"]?.text ?? ""
      draft.set(
        path["name"],
        .string(name),
        from: [chart["name"], order(chart) == nil ? nil : chart["order"]],
        .kept
      )
      draft.copy(chart["namespace"], to: path["namespace"], .kept)
      var place = chart["chartname"]?.text ?? ""
      if let slash = place.lastIndex(of: "/") {
        let start = String(place[..<slash])
        let repository = helm?["repositories"]?.items.first { $0["name"]?.text == start }
        if let url = start.hasPrefix("oci://") ? start : repository?["url"]?.text {
          draft.set(
            path["repository"],
            .string(url),
            from: [chart["chartname"], repository?["name"], repository?["url"]],
            .kept
          )
          place = String(place[slash...].dropFirst())
        }
      }
      draft.set(path["chart"], .string(place), from: chart["chartname"], .kept)
      draft.copy(chart["version"], to: path["version"], .kept)
      guard let values = chart["values"]?.text else { continue }
      let file = draft.file("\(name)-values.yaml", values)
      draft.set(path["values"], file, from: chart["values"], .kept)
    }
  }
}
