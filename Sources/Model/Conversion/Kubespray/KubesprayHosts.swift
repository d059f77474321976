// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts the names, SSH logins, addresses and roles of kubespray's hosts.
struct KubesprayHosts {
  let cluster: KubesprayCluster

  private typealias Own = [String: Source]

  static let separateEtcd =
    "Kubewright does not use a separate etcd: it installs and manages its own etcd, on the hosts "
    + "with the role etcd"

  func convert(_ draft: inout SpecDraft) throws {
    let bastion = cluster.inventory.hosts.first(where: \.isBastion)
    for host in cluster.inventory.hosts
    where KubesprayCluster.roles(of: host).isEmpty && host.name != bastion?.name {
      draft.sourceSettings.omit(
        place(of: host),
        "the host is not in kube_control_plane, kube_node or etcd"
      )
    }
    let hasEtcd: Bool = !cluster.inventory.hosts(in: "etcd").isEmpty
    for (index, host) in cluster.hosts.enumerated() {
      try Task.checkCancellation()
      let path = SpecDraft.hosts[index]
      let own: Own = cluster.variables.ofHosts[host.name] ?? [:]
      let chosen = own["kube_override_hostname"]
      let name = (chosen?.text ?? host.name).lowercased()
      draft.set(path["name"], .string(name), from: chosen, .kept)
      setLogin(host, path["ssh"], &draft)
      if let bastion, bastion.name != host.name { setJump(bastion, host, path["ssh"], &draft) }
      setAddresses(own, path, &draft)
      setRoles(host, hasEtcd: hasEtcd, path, &draft)
      if KubesprayCluster.roles(of: host) != [.etcd] {
        KubesprayNode(variables: own, path: path).convert(&draft)
      }
      for item in own["additional_sysctl"]?.items ?? [] {
        guard let key = item["name"]?.text, let value = item["value"]?.text else { continue }
        let sources = [item["name"], item["value"]]
        draft.set(path["system"]["sysctls"][key], SpecDraft.scalar(value), from: sources)
      }
    }
  }

  private func place(of host: AnsibleInventory.Host) -> Source {
    AnsibleVariables.place(AnsibleVariables.Owner.host(host.name).path, at: cluster.root.position)
  }

  private func ssh(_ key: String, _ host: AnsibleInventory.Host) -> Source? {
    host.variable(forSSH: key).flatMap { cluster.variables.ofHosts[host.name]?[$0.name] }
  }

  /// Returns a host's address, or an empty one if it is unresolved, because the host's name may
  /// point to another machine.
  private func address(_ host: AnsibleInventory.Host) -> String {
    guard let source = ssh("address", host) else { return host.name }
    return source.text ?? ""
  }

  private func setLogin(_ host: AnsibleInventory.Host, _ path: SpecPath, _ draft: inout SpecDraft) {
    draft.set(path["address"], .string(address(host)), from: ssh("address", host), .kept)
    draft.copy(ssh("user", host), to: path["user"], .kept)
    if let port = ssh("port", host), let text = port.text {
      draft.set(path["port"], SpecDraft.scalar(text), from: port, .kept)
    }
    let key = ssh("identityFile", host)
    draft.copy(key, to: path["identityFile"], .kept)
    if let first = key?.text?.first, first != "/", first != "~" {
      draft.remark(key, "this path is now relative to the directory of the spec: check it")
    }
  }

  private func setJump(
    _ bastion: AnsibleInventory.Host,
    _ host: AnsibleInventory.Host,
    _ path: SpecPath,
    _ draft: inout SpecDraft
  ) {
    let user = ssh("user", bastion) ?? ssh("user", host)
    let port = ssh("port", bastion)
    let jump = HostConverter.jump(user: user?.text, address: address(bastion), port: port?.text)
    draft.set(path["jump"], jump, from: [ssh("address", bastion), user, port], .kept)
    draft.warn(ssh("identityFile", bastion), "add the bastion's key to your agent or to ssh_config")
  }

  private func setAddresses(_ own: Own, _ path: SpecPath, _ draft: inout SpecDraft) {
    var sources: [Source?] = []
    for family in cluster.families(&draft) {
      let bound = own[family.address]
      let access = own["access_\(family.address)"]
      sources.append(bound)
      guard let text = access?.text else { continue }
      if draft.same(access, as: .string(bound?.text ?? "")) { continue }
      draft.sourceSettings.omit(access, "hosts reach each other at nodeIP, not at \(text)")
    }
    let addresses = sources.compactMap { $0?.text }.joined(separator: ",")
    if !addresses.isEmpty { draft.set(path["nodeIP"], .string(addresses), from: sources, .kept) }
  }

  private func setRoles(
    _ host: AnsibleInventory.Host,
    hasEtcd: Bool,
    _ path: SpecPath,
    _ draft: inout SpecDraft
  ) {
    var roles = KubesprayCluster.roles(of: host)
    if roles == [.etcd] {
      draft.warn(place(of: host), "\(Self.separateEtcd), such as this one; it starts empty")
    }
    if roles.contains(.worker), host.groups.isDisjoint(with: KubesprayCluster.nodeGroups) {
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
      draft.remark(cluster.root, "the group etcd is empty, so the control planes run etcd")
    }
    let isTainted = roles.contains(.controlPlane) && !roles.contains(.worker)
    if isTainted { roles.append(.worker) }
    draft.set(path["roles"], .strings(roles.map(\.rawValue)), .kept)
    if isTainted { draft.add(path["taints"], SpecDraft.controlPlaneTaint) }
  }
}
