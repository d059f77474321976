// SPDX-License-Identifier: Apache-2.0

import Conversion
import Spec
import Testing
import Values
import YAML

struct KubesprayTests {
  /// Returns the listing of a control plane `a` and a worker `b`, with variables for both.
  private static func listing(_ variables: String, etcd: String = "a") -> InputFile {
    let text = """
      _meta: {hostvars: {a: {ip: 192.0.2.1}, b: {ip: 192.0.2.2}}}
      all: {vars: {kube_version: 1.34.3, \(variables)}}
      k8s_cluster: {children: [kube_control_plane, kube_node]}
      kube_control_plane: {hosts: [a]}
      kube_node: {hosts: [b]}
      etcd: {hosts: [\(etcd)]}
      """
    return InputFile(path: "listing.json", text: text)
  }

  private static func value(_ path: String, in conversion: Conversion) throws -> JSONValue? {
    var reader = try YAMLReader(conversion.text, file: "")
    var value = try reader.next()?.value["spec"]
    for key in path.split(separator: ".") {
      if let index = Int(key) { value = value?[index] } else { value = value?[String(key)] }
    }
    return value
  }

  private static let defaults: [(String, JSONValue)] = [
    ("network.podCIDR", "10.233.64.0/18"), ("network.serviceCIDR", "10.233.0.0/18"),
    ("network.cni.type", "calico"), ("network.proxy.mode", "ipvs"),
    ("hosts.0.roles", ["etcd", "control-plane", "worker"]), ("hosts.1.roles", ["worker"]),
    ("hosts.0.taints", ["node-role.kubernetes.io/control-plane:NoSchedule"]),
  ]

  @Test func keepsKubespraysDefaults() throws {
    let conversion = try Conversion([Self.listing("")])
    for (path, wanted) in Self.defaults { #expect(try Self.value(path, in: conversion) == wanted) }
  }

  static let settings: [(String, String, JSONValue)] = [
    (
      "kube_network_plugin: flannel, flannel_backend_type: host-gw", "network.cni.backend",
      "host-gw"
    ),
    (
      "kube_network_plugin: cilium, cilium_kube_proxy_replacement: true", "network.proxy.mode",
      "none"
    ),
    ("cluster_name: k.example, dns_domain: '{{ cluster_name }}'", "network.dnsDomain", "k.example"),
    ("loadbalancer_apiserver: {address: 192.0.2.9, port: 8383}", "controlPlane.apiPort", 6443),
    ("loadbalancer_apiserver: {address: 192.0.2.9}", "controlPlane.endpoint", "192.0.2.9:6443"),
    (
      "kube_vip_enabled: true, kube_vip_controlplane_enabled: true, kube_vip_address: 192.0.2.9",
      "controlPlane.virtualIP", "192.0.2.9"
    ),
    (
      "kube_oidc_auth: true, kube_oidc_url: 'https://id.example', kube_oidc_client_id: k",
      "controlPlane.oidc.usernamePrefix", "https://id.example#"
    ),
    ("kubernetes_audit: true, audit_log_maxage: 7", "audit.maxAge", 7),
    ("metrics_server_enabled: 'True'", "addons.metrics", "metrics-server"),
    (
      "metallb_enabled: true, "
        + "metallb_config: {layer2: [p], address_pools: {p: {ip_range: [192.0.2.64/28]}}}",
      "addons.loadBalancer.addresses", ["192.0.2.64/28"]
    ),
    (
      "containerd_registries_mirrors: "
        + "[{prefix: quay.io, mirrors: [{host: 'http://m.example/v2/q'}]}]",
      "registries.0.mirrors", ["m.example/q"]
    ),
    (
      "containerd_registry_auth: [{registry: index.docker.io, username: u, password: p}]",
      "registries.0.name", "docker.io"
    ),
    ("container_manager: crio", "hostDefaults.runtime.engine", "crio"),
    ("kubelet_max_pods: 50", "hostDefaults.kubelet.config.maxPods", 50),
    ("node_labels: {rack: 1}", "hostDefaults.labels.rack", "1"),
    ("node_taints: ['a=b:NoSchedule']", "hosts.1.taints", ["a=b:NoSchedule"]),
  ]

  @Test(arguments: settings)
  func carriesOver(variables: String, path: String, wanted: JSONValue) throws {
    let input = Self.listing(variables)
    let conversion = try Conversion([input])
    #expect(try Self.value(path, in: conversion) == wanted)
    let found = SpecReader.read(text: conversion.text, file: "").diagnostics
    #expect(found.filter { $0.severity == .error } == [])
    #expect(conversion.notes.filter { $0.severity == .warning && !$0.keyPath.isEmpty } == [])
    // The other keys are the structure of the listing, which Ansible writes.
    let silent = try UnreportedChanges.of([input])
    #expect(silent.filter { $0.contains("all.vars") } == [])
  }

  @Test(arguments: [false, true])
  func warnsOnlyOfFeaturesThatAreOn(isOn: Bool) throws {
    let variables = "enable_nodelocaldns: false, kube_ovn_a: 1, ntp_a: 1, ntp_enabled: \(isOn)"
    let paths = try Conversion([Self.listing(variables)]).lost
    #expect(paths.sorted() == (isOn ? ["all.vars['ntp_a']"] : []))
  }

  @Test(arguments: [
    "node_labels: {a: '{{ hunter2 }}'}", "node_labels: {'{{ hunter2 }}': a}",
    "ansible_user: {__ansible_vault: hunter2}", "ansible_become_password: hunter2",
    "word: hunter2, ansible_user: '{{ word }}'", "kube_pods_subnet: '{% hunter2 %}'",
    "https_proxy: 'http://me:hunter2@proxy.example:3128'",
    "containerd_registry_auth: [{registry: r.example, username: me, password: hunter2}]",
    "containerd_registries: {quay.io: 'https://me:hunter2@m.example'}",
  ])
  func copiesNoSecretAndNoTemplate(variables: String) throws {
    let conversion = try Conversion([Self.listing(variables)])
    #expect(!conversion.text.contains("hunter2") && !conversion.text.contains("{{"))
    let isNamed = conversion.notes.contains { $0.keyPath.hasPrefix("all.vars") }
    #expect(isNamed || Array(conversion.files.values) == ["hunter2"])
  }

  @Test func saysThatASeparateEtcdIsNotUsed() throws {
    let conversion = try Conversion([Self.listing("", etcd: "c")])
    #expect(try Self.value("hosts.2.roles.0", in: conversion)?.string == "etcd")
    #expect(conversion.text.contains("hostvars.c: Kubewright does not use a separate etcd"))
  }

  @Test func everyHostOfTheClustersGroupIsANode() throws {
    var input = Self.listing("", etcd: "c")
    input.text.replace("children: [", with: "children: [etcd, ")
    try Conversion([input]).expect(["hosts/2/roles": ["etcd", "worker"], "hosts/2/taints": .null])
  }

  @Test func aRouteReflectorKeepsItsTaint() throws {
    var input = Self.listing("")
    input.text.replace("children: [", with: "children: [calico_rr, ")
    input.text += "\ncalico_rr: {hosts: [b, c]}"
    try Conversion([input]).expect([
      "hosts/1/taints": .null, "hosts/2/taints": ["node-role.kubernetes.io/calico-rr:NoSchedule"],
    ])
  }

  @Test(arguments: ["ipvs", "nftables"], ["1.32.3", "1.34.3"])
  func warnsIfCalicosChartDoesNotFitTheProxy(mode: String, release: String) throws {
    var input = Self.listing("kube_proxy_mode: \(mode)")
    input.text.replace("1.34.3", with: release)
    let warns: Bool = try Conversion([input]).text.contains("default data plane")
    #expect(warns == (mode == "nftables" && release == "1.32.3"))
  }

  @Test func warnsOfAListingWithoutTheClustersGroup() throws {
    var input = Self.listing("")
    input.text.replace("k8s_cluster", with: "other")
    #expect(try Conversion([input]).text.contains("lacks the group k8s_cluster"))
  }

  /// The warning about the DNS cache must not pass for one about the whole listing.
  @Test func onlyAVariableWithoutEffectIsSilent() throws {
    let silent = try UnreportedChanges.of([Self.listing("ntp_a: 1, other: 1")])
    let variables = silent.filter { $0.contains("all.vars") }
    #expect(variables.map { $0.contains("ntp_a") } == [true])
  }

  @Test(arguments: [
    ("kubernetes_audit_webhook", true), ("cilium_deploy_additionally", true),
    ("kubernetes_audit", false), ("kube_encrypt_secret_data", false),
  ])
  func namesASwitchThatIsLost(name: String, value: Bool) throws {
    let text = try Conversion([Self.listing("\(name): \(value)")]).text
    #expect(text.contains("warning: all.vars.\(name): is not carried over"))
  }

  @Test func warnsIfOneHostsProxyReachesAll() throws {
    var input = Self.listing("")
    input.text.replace("ip: 192.0.2.2", with: "http_proxy: 'http://p.example:3128'")
    #expect(try Conversion([input]).text.contains("b.http_proxy: now applies to all hosts"))
  }
}
