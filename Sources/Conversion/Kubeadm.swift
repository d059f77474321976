// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts a configuration of kubeadm, from v1beta1 to v1beta4.
struct Kubeadm {
  static let group = "kubeadm.k8s.io/"

  private let documents: [Source]

  init(documents: [Source]) {
    self.documents = documents
  }

  private func first(_ kind: String) -> Source? { documents.first { $0["kind"]?.text == kind } }

  private var cluster: Source? { first("ClusterConfiguration") }
  var name: Source? { cluster?["clusterName"] }
  var version: Source? { cluster?["kubernetesVersion"] }

  /// `logins` replace the hosts of the file, which seldom names all.
  func convert(into draft: inout Draft, logins: [SSHSpec]) {
    let nodes = documents.filter {
      ["InitConfiguration", "JoinConfiguration"].contains($0["kind"]?.text)
    }
    for document in nodes + [cluster].compactMap(\.self) {
      for key in ["apiVersion", "kind"] { draft.use(document[key]) }
    }
    controlPlane(&draft)
    network(&draft)
    draft.set(
      fields: first("KubeletConfiguration"),
      at: SpecPath("hostDefaults", "kubelet", "config")
    )
    for (index, node) in nodes.enumerated() {
      draft.skip(node, "bootstrapTokens", "certificateKey", "discovery", "timeouts", "caCertPath")
      draft.skip(node["nodeRegistration"], "imagePullPolicy", "imagePullSerial")
      draft.skip(node["nodeRegistration"], "ignorePreflightErrors")
      draft.leaveOut(node["patches"], "write them as flags, or as kubelet.config")
      for phase in node["skipPhases"]?.items ?? [] { skip(phase, &draft) }
      if logins.isEmpty {
        host(node, index, &draft)
      } else {
        settings(of: node["nodeRegistration"], SpecPath("hostDefaults"), &draft)
        draft.skip(node, "localAPIEndpoint", "controlPlane")
        draft.skip(node["nodeRegistration"], "name")
      }
    }
    for (index, login) in logins.enumerated() { host(login, index, of: logins.count, &draft) }
    guard logins.isEmpty, let place = nodes.first ?? cluster else { return }
    if nodes.isEmpty {
      draft.set(SpecPath("hosts")[0]["name"], "node-1", .kept)
      draft.set(SpecPath("hosts")[0]["roles"], .strings(Role.allCases.map(\.rawValue)), .kept)
    }
    draft.remark(
      place,
      "kubeadm does not list the hosts and their logins: complete spec.hosts, or name them: "
        + "kubewright init --from FILE USER@HOST…"
    )
  }

  private func controlPlane(_ draft: inout Draft) {
    draft.copy(cluster?["controlPlaneEndpoint"], to: Draft.controlPlane["endpoint"], .kept)
    draft.add(names: cluster?["apiServer"]?["certSANs"])
    draft.skip(cluster, "certificatesDir", "useHyperKubeImage")
    let images = cluster?["imageRepository"]
    if let name = draft.take(images), !["registry.k8s.io", "k8s.gcr.io"].contains(name) {
      draft.leaveOut(images, Draft.mirrorAdvice)
    }
    draft.skip(cluster?["apiServer"], "timeoutForControlPlane")
    for name in ["apiServer", "controllerManager", "scheduler"] {
      draft.set(flags: Flag.all(in: cluster?[name]?["extraArgs"]), of: Draft.controlPlane[name])
      draft.leaveOut(
        cluster?[name]?["extraVolumes"],
        "the program sees the host's files, and system.files puts them there"
      )
    }
    let etcd = cluster?["etcd"]?["local"]
    draft.set(flags: Flag.all(in: etcd?["extraArgs"]), of: SpecPath("etcd"))
    if etcd?["dataDir"]?.text == "/var/lib/etcd" { draft.use(etcd?["dataDir"]) }
    draft.leaveOut(cluster?["etcd"]?["external"], "add hosts with `roles: [etcd]`")
    let periods = [
      ("caCertificateValidityPeriod", "authorityHours"), ("certificateValidityPeriod", "leafHours"),
    ]
    for (theirs, ours) in periods {
      guard let parts = cluster?[theirs]?.text?.split(separator: "h"), let hours = parts.first
      else {
        continue
      }
      draft.set(SpecPath("pki", ours), Draft.scalar(String(hours)), from: cluster?[theirs])
    }
  }

  private func network(_ draft: inout Draft) {
    let networking = cluster?["networking"]
    draft.set(network: "podCIDR", networking?["podSubnet"])
    draft.set(network: "serviceCIDR", networking?["serviceSubnet"], usual: "10.96.0.0/12")
    draft.copy(networking?["dnsDomain"], to: Draft.network["dnsDomain"], .kept)
    draft.set(Draft.network["cni"]["type"], "none")
    if let place = networking ?? cluster {
      draft.remark(
        place,
        "kubeadm installs no pod network: add yours to spec.charts or spec.manifests, or remove "
          + "spec.network.cni to get Kubewright's (docs/pod-networks.md)"
      )
    }
    let proxy = first("KubeProxyConfiguration")
    let path = Draft.network["proxy"]
    draft.copy(proxy?["mode"], to: path["mode"])
    draft.set(fields: proxy, at: path["config"], except: "mode")
    for (key, path) in [("proxy", path["mode"]), ("dns", SpecPath("addons", "dns", "type"))] {
      let disabled = cluster?[key]?["disabled"]
      draft.use(disabled)
      if disabled?.isTrue == true { draft.set(path, "none", from: disabled) }
    }
    if cluster?["dns"]?["type"]?.text == "CoreDNS" { draft.use(cluster?["dns"]?["type"]) }
  }

  private func skip(_ phase: Source, _ draft: inout Draft) {
    switch phase.text {
    case "addon/kube-proxy": draft.set(Draft.network["proxy"]["mode"], "none", from: phase)
    case "addon/coredns": draft.set(SpecPath("addons", "dns", "type"), "none", from: phase)
    default: break
    }
  }

  // MARK: Hosts

  private func host(_ node: Source, _ index: Int, _ draft: inout Draft) {
    let path = SpecPath("hosts")[index]
    let registration = node["nodeRegistration"]
    let server = node["kind"]?.text == "InitConfiguration" ? node : node["controlPlane"]
    let name = draft.take(registration?["name"])?.lowercased() ?? "node-\(index + 1)"
    draft.set(path["name"], .string(name), .kept)
    let endpoint = server?["localAPIEndpoint"]
    // `kubeadm config print` writes 1.2.3.4 as a placeholder.
    if let address = draft.take(endpoint?["advertiseAddress"]),
      !["1.2.3.4", "0.0.0.0", "::"].contains(address)
    {
      draft.set(path["ssh"]["address"], .string(address), .kept)
      draft.set(path["nodeIP"], .string(address), .kept)
    }
    if endpoint?["bindPort"]?.text == "\(Endpoint.defaultPort)" { draft.use(endpoint?["bindPort"]) }
    let roles = server == nil ? [Role.worker] : Role.allCases
    draft.set(path["roles"], .strings(roles.map(\.rawValue)), .kept)
    // Only an empty list takes kubeadm's own taint away.
    if server != nil, registration?["taints"]?.node.isNull != false {
      draft.add(path["taints"], Draft.controlPlaneTaint)
    }
    for taint in registration?["taints"]?.items ?? [] {
      guard let key = taint["key"]?.text, let effect = taint["effect"]?.text else { continue }
      let value = taint["value"]?.text.map { "=\($0)" } ?? ""
      draft.add(path["taints"], "\(key)\(value):\(effect)", from: taint)
    }
    settings(of: registration, path, &draft)
  }

  private func settings(of registration: Source?, _ path: SpecPath, _ draft: inout Draft) {
    let socket = registration?["criSocket"]
    if let engine = RuntimeEngine.allCases.first(where: {
      socket?.text?.contains($0.rawValue) == true
    }) {
      draft.use(socket)
      if engine != .containerd {
        draft.set(path["runtime"]["engine"], .string(engine.rawValue), from: socket)
      }
    }
    let flags = Flag.all(in: registration?["kubeletExtraArgs"]).filter {
      path.steps.count > 1 || !["node-ip", "hostname-override"].contains($0.name)
    }
    draft.set(flags: flags, of: path["kubelet"], host: path)
  }

  private func host(_ login: SSHSpec, _ index: Int, of count: Int, _ draft: inout Draft) {
    let path = SpecPath("hosts")[index]
    draft.set(path["name"], "node-\(index + 1)", .kept)
    let keys: [(String, JSONValue?)] = [
      ("address", .string(login.address)), ("user", login.user.map(JSONValue.string)),
      ("port", login.port.map(JSONValue.integer)),
      ("identityFile", login.identityFile.map(JSONValue.string)),
      ("jump", login.jump.map(JSONValue.string)),
    ]
    for case (let key, let value?) in keys { draft.set(path["ssh"][key], value, .kept) }
    if IPAddress(login.address) != nil { draft.set(path["nodeIP"], .string(login.address), .kept) }
    let roles = SpecExample.roles(ofHost: index, among: count)
    draft.set(path["roles"], .strings(Role.allCases.filter(roles.contains).map(\.rawValue)), .kept)
  }
}
