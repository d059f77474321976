// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

extension Kubespray {
  private typealias Own = [String: Source]

  static let separateEtcd =
    "Kubewright does not use a separate etcd: it installs and manages one of its own, on the hosts "
    + "with the role etcd"

  private static let kubeletFields: KeyValuePairs<String, String> = [
    "kubelet_max_pods": "maxPods", "kubelet_pod_pids_limit": "podPidsLimit",
    "kubelet_logfiles_max_nr": "containerLogMaxFiles",
    "kubelet_logfiles_max_size": "containerLogMaxSize",
    "kubelet_status_update_frequency": "nodeStatusUpdateFrequency",
    "kubelet_shutdown_grace_period": "shutdownGracePeriod",
    "kubelet_shutdown_grace_period_critical_pods": "shutdownGracePeriodCriticalPods",
    "kubelet_image_gc_high_threshold": "imageGCHighThresholdPercent",
    "kubelet_image_gc_low_threshold": "imageGCLowThresholdPercent",
    "kubelet_cpu_manager_policy": "cpuManagerPolicy",
    "kubelet_topology_manager_policy": "topologyManagerPolicy",
    "kubelet_seccomp_default": "seccompDefault", "kubelet_event_record_qps": "eventRecordQPS",
    "kubelet_streaming_connection_idle_timeout": "streamingConnectionIdleTimeout",
    "tls_min_version": "tlsMinVersion",
  ]

  static let clusterGroups: [String] = ["k8s_cluster", "k8s-cluster"]
  private static let nodeGroups: [String] = ["kube_node", "kube-node"]

  /// Returns the roles of a host's groups, which have had two names.
  ///
  /// kubespray joins every host of `k8s_cluster`.
  static func roles(of host: AnsibleInventory.Host) -> [Role] {
    let groups: [(role: Role, names: [String])] = [
      (.etcd, ["etcd"]), (.controlPlane, ["kube_control_plane", "kube-master"]),
      (.worker, nodeGroups),
    ]
    let roles: [Role] = groups.filter { $0.names.contains(where: host.groups.contains) }.map {
      $0.role
    }
    let joins: Bool = clusterGroups.contains(where: host.groups.contains)
    return joins && roles.allSatisfy { $0 == .etcd } ? roles + [.worker] : roles
  }

  func convertHosts(_ draft: inout Draft) throws {
    let bastion = inventory.hosts.first(where: \.isBastion)
    for host in inventory.hosts where Self.roles(of: host).isEmpty && host.name != bastion?.name {
      draft.ledger.omit(
        place(of: host),
        "the host is not in kube_control_plane, kube_node or etcd"
      )
    }
    let hasEtcd: Bool = !inventory.hosts(in: "etcd").isEmpty
    for (index, host) in hosts.enumerated() {
      try Task.checkCancellation()
      let path = Draft.hosts[index]
      let own: Own = variables.ofHosts[host.name] ?? [:]
      let chosen = own["kube_override_hostname"]
      let name = (chosen?.text ?? host.name).lowercased()
      draft.set(path["name"], .string(name), from: chosen, .kept)
      setLogin(host, path["ssh"], &draft)
      if let bastion, bastion.name != host.name { setJump(bastion, host, path["ssh"], &draft) }
      setAddresses(own, path, &draft)
      setRoles(host, hasEtcd: hasEtcd, path, &draft)
      if Self.roles(of: host) != [.etcd] { setNode(own, path, &draft) }
      for item in own["additional_sysctl"]?.items ?? [] {
        guard let key = item["name"]?.text, let value = item["value"]?.text else { continue }
        let sources = [item["name"], item["value"]]
        draft.set(path["system"]["sysctls"][key], Draft.scalar(value), from: sources)
      }
    }
  }

  private func place(of host: AnsibleInventory.Host) -> Source {
    AnsibleVariables.place(AnsibleVariables.Owner.host(host.name).path, at: root.position)
  }

  private func ssh(_ key: String, _ host: AnsibleInventory.Host) -> Source? {
    host.variable(forSSH: key).flatMap { variables.ofHosts[host.name]?[$0.name] }
  }

  /// An unresolved address stays empty, because the host's name may lead to another machine.
  private func address(_ host: AnsibleInventory.Host) -> String {
    guard let source = ssh("address", host) else { return host.name }
    return source.text ?? ""
  }

  private func setLogin(_ host: AnsibleInventory.Host, _ path: SpecPath, _ draft: inout Draft) {
    draft.set(path["address"], .string(address(host)), from: ssh("address", host), .kept)
    draft.copy(ssh("user", host), to: path["user"], .kept)
    if let port = ssh("port", host), let text = port.text {
      draft.set(path["port"], Draft.scalar(text), from: port, .kept)
    }
    let key = ssh("identityFile", host)
    draft.copy(key, to: path["identityFile"], .kept)
    if let first = key?.text?.first, first != "/", first != "~" {
      draft.remark(key, "this path now starts at the directory of the spec: check it")
    }
  }

  private func setJump(
    _ bastion: AnsibleInventory.Host,
    _ host: AnsibleInventory.Host,
    _ path: SpecPath,
    _ draft: inout Draft
  ) {
    let (user, port) = (ssh("user", bastion) ?? ssh("user", host), ssh("port", bastion))
    let jump = HostConverter.jump(user: user?.text, address: address(bastion), port: port?.text)
    draft.set(path["jump"], jump, from: [ssh("address", bastion), user, port], .kept)
    draft.warn(ssh("identityFile", bastion), "add the bastion's key to your agent or to ssh_config")
  }

  private func setAddresses(_ own: Own, _ path: SpecPath, _ draft: inout Draft) {
    var sources: [Source?] = []
    for family in families(&draft) {
      let (bound, access) = (own[family.address], own["access_\(family.address)"])
      sources.append(bound)
      guard let text = access?.text else { continue }
      if draft.same(access, as: .string(bound?.text ?? "")) { continue }
      draft.ledger.omit(access, "hosts reach each other at nodeIP, not at \(text)")
    }
    let addresses = sources.compactMap { $0?.text }.joined(separator: ",")
    if !addresses.isEmpty { draft.set(path["nodeIP"], .string(addresses), from: sources, .kept) }
  }

  private func setRoles(
    _ host: AnsibleInventory.Host,
    hasEtcd: Bool,
    _ path: SpecPath,
    _ draft: inout Draft
  ) {
    var roles = Self.roles(of: host)
    if roles == [.etcd] {
      draft.warn(place(of: host), "\(Self.separateEtcd), such as this one; it starts empty")
    }
    if roles.contains(.worker), host.groups.isDisjoint(with: Self.nodeGroups) {
      draft.remark(place(of: host), "is a worker, because kubespray joins all hosts of k8s_cluster")
      // Source: kubespray, roles/kubernetes/kubeadm/templates/kubeadm-client.conf.j2.
      if !host.groups.isDisjoint(with: ["calico_rr", "calico-rr"]) {
        draft.add(path["taints"], "node-role.kubernetes.io/calico-rr:NoSchedule")
        draft.warn(place(of: host), "is a tainted node, but no longer a route reflector of Calico")
      }
    }
    // With `etcd_deployment_type: kubeadm`, the group may be empty.
    if roles.contains(.controlPlane), !hasEtcd {
      roles.insert(.etcd, at: 0)
      draft.remark(root, "the group etcd is empty, so the control planes run etcd")
    }
    let isTainted = roles.contains(.controlPlane) && !roles.contains(.worker)
    if isTainted { roles.append(.worker) }
    draft.set(path["roles"], .strings(roles.map(\.rawValue)), .kept)
    if isTainted { draft.add(path["taints"], Draft.controlPlaneTaint) }
  }

  private func setNode(_ own: Own, _ path: SpecPath, _ draft: inout Draft) {
    for (key, label) in own["node_labels"]?.members ?? [] {
      guard !label.node.isNull, let text = label.node.text else { continue }
      draft.set(path["labels"][key], .string(text), from: label)
    }
    for taint in own["node_taints"]?.items ?? [] {
      if let text = taint.text { draft.add(path["taints"], .string(text), from: taint) }
    }
    let engine = own["container_manager"]
    if engine?.text == nil || draft.same(engine, as: "containerd") {
      draft.copy(own["containerd_storage_dir"], to: path["runtime"]["containerd"]["root"])
    } else {
      HostConverter.set(engine: engine?.text ?? "", of: path, from: engine, in: &draft)
    }
    if let swap = own["kubelet_fail_swap_on"], let fails = swap.ansibleBool {
      draft.set(path["system"]["swap"], fails ? "disable" : "keep", from: swap)
    }
    let config = path["kubelet"]["config"]
    for (name, field) in Self.kubeletFields {
      guard let text = own[name]?.text else { continue }
      draft.set(config[field], Draft.scalar(text), from: own[name])
    }
    if let suites = own["tls_cipher_suites"], !suites.isEmpty {
      draft.set(config["tlsCipherSuites"], suites.node.value, from: suites)
    }
    for scope in ["kube", "system"] {
      for resource in ["cpu", "memory", "ephemeral-storage", "pid"] {
        let name = "\(scope)_\(resource)_reserved".replacing("-", with: "_")
        draft.copy(own[name], to: config["\(scope)Reserved"][resource])
      }
    }
    FieldConverter.set(fields: own["eviction_hard"], at: config["evictionHard"], in: &draft)
    FieldConverter.set(fields: own["kubelet_config_extra_args"], at: config, in: &draft)
    let flags = FlagReader.flags(inWords: own["kubelet_custom_flags"], &draft)
    FlagConverter.set(flags: flags, of: path["kubelet"], host: path, in: &draft)
  }
}
