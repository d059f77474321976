// SPDX-License-Identifier: Apache-2.0

import Conversion
import Operations
import TestSupport
import TestTraits
import Testing
import Values

/// Converts directories with the real Ansible.
@Suite(.needsPackages) struct InventoryListingTests {
  private static let inventory = """
    bastion ansible_host=192.0.2.9 ansible_user=gate
    [kube-master]
    a ansible_host=192.0.2.1 ip=192.0.2.1
    [etcd:children]
    kube-master
    [kube-node]
    b ansible_host=192.0.2.2 ip=192.0.2.2

    """

  private func convert(_ more: [String: String] = [:], from name: String = "") async throws
    -> String
  {
    let directory = try Scratch()
    defer { directory.remove() }
    let files = [
      "hosts.ini": Self.inventory, "inventory.ini": "[kube_control_plane]\n[kube_node]\n",
      "group_vars/all/all.yml": "kubelet_max_pods: 30\n",
      "group_vars/all/vault.yml": "$ANSIBLE_VAULT;1.1;AES256\n3030\n",
      "group_vars/k8s_cluster/main.yml": "kubelet_max_pods: 40\nargocd_enabled: true\n",
      "host_vars/b.yml": "kubelet_max_pods: 50\n",
    ]
    for (path, text) in files.merging(more, uniquingKeysWith: { $1 }) {
      _ = try directory.write(text, to: path)
    }
    let operation = ConvertOperation(
      from: ["\(directory.path)/\(name)"],
      to: "\(directory.path)/new.yaml"
    )
    let (conversion, errors) = try await operation.run(Conversion.Choices())
    #expect(errors.isEmpty)
    return conversion.text
  }

  @Test(arguments: ["", "hosts.ini"])
  func readsTheVariablesAsKubesprayDoes(name: String) async throws {
    let text = try await convert(from: name)
    let parts = [
      "maxPods: 40", "maxPods: 50", "gate@192.0.2.9", "vault.yml:1:1: warning",
      "main.yml:2:1: warning: k8s_cluster.vars.argocd_enabled",
    ]
    for part in parts { #expect(text.contains(part)) }
    #expect(!text.contains("maxPods: 30"))
  }

  @Test(arguments: [
    ("hosts.ini", "[kube_node]\na\nb ansible_password= hunter2\n", "cannot read"),
    ("host_vars/b.yml", "a: [hunter2\n", "cannot read"),
    ("group_vars/all/x.yml", "a: [hunter2\n", "group_vars/all/x.yml"),
    ("hosts.ini", "[kube_node]\n", "has no hosts"),
    ("hosts.ini", "[kube_node]\r\nh[0:29999] a=hunter2\r\n", "ranges up to line 2"),
    ("hosts.ini", "[kube_node]\nh[001:999][a:z]\n", "ranges up to line 2"),
    ("hosts.ini", "[kube_node]\n#h[0:29999]\n[x:children]\ny\n[y:children]\nx\n", "each other"),
    (
      "group_vars/all/x.yml",
      "x: " + String(repeating: "[", count: 150) + String(repeating: "]", count: 150),
      "x.yml:1:103: is nested more than 100 levels"
    ),
    ("hosts.yaml", "kube_node: {hosts: {c: {}}}\n", "several inventories"),
  ])
  func refuses(path: String, text: String, reason: String) async {
    let failure = await #expect(throws: Failure.self) { try await convert([path: text]) }
    let message = String(describing: failure)
    #expect(message.contains(reason) && !message.contains("hunter2"))
  }
}
