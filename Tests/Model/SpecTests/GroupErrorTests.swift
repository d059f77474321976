// SPDX-License-Identifier: Apache-2.0

import Spec
import Testing
import Values

/// Errors in what hosts inherit, and in their preparation: each once, at the line of its value.
struct GroupErrorTests {
  private static func file(
    defaults: String = "{roles: [worker]}",
    group: String = "{}",
    host: String = "",
    edit: (String, String) = ("kind", "kind"),
    _ expected: String...
  ) -> BadFile {
    let text = GroupTests.text(defaults: defaults, group: group, host: host)
    return BadFile(expected[0], text: text.replacing(edit.0, with: edit.1), expected: expected)
  }

  private static let layers = [
    file(defaults: "{roles: [workr]}", "5 spec.hostDefaults.roles[0]: 'workr' is not a role"),
    file(defaults: "{}", group: "{role: [worker]}", "6 spec.groups.big.role: is unknown"),
    file(
      defaults: "{roles: [worker], ssh: {port: 0}}",
      group: "{ssh: {port: 22}}",
      edit: ("{address: a}", "{address: a, port: 22}"),
      "5 spec.hostDefaults.ssh.port: '0' is not a number from 1 to 65535"
    ),
    file(
      group: "{name: x, nodeIP: 192.0.2.9, ssh: {address: x}, group: big}",
      "6 spec.groups.big.name: differs from host to host: set it in spec.hosts",
      "6 spec.groups.big.nodeIP: differs from host to host: set it in spec.hosts",
      "6 spec.groups.big.ssh.address: differs from host to host: set it in spec.hosts",
      "6 spec.groups.big.group: is a key of a host only: groups do not nest"
    ),
    file(
      defaults: "{}",
      group: "{roles: [worker]}",
      edit: ("b, group: big", "b, group: bgi"),
      "9 spec.hosts[1].group: 'bgi' is not in spec.groups"
    ),
    file(edit: ("group: big, ", ""), "6 spec.groups.big: has no effect: no host has `group: big`"),
    file(
      defaults: "{}",
      group: "[worker]",
      "6 spec.groups.big: must be a mapping of keys to values, not a list"
    ),
    file(
      group: "{runtime: {version: '1.34'}}",
      "6 spec.groups.big.runtime.version: needs the engine crio, not containerd (b inherits it)"
    ),
    file(
      group: "{ssh: {user: u}}",
      edit: ("ssh: {address: b}, ", ""),
      "9 spec.hosts[1]: inherits ssh, but has no address: add `ssh: {address: ADDRESS}`, or "
        + "`ssh: null` if it is this machine"
    ),
    file(
      group: "{labels: {a: b}}",
      host: "labels: ",
      "9 spec.hosts[1].labels: is empty: give its keys below it, indented, or remove it"
    ),
    file(
      group: "{labels: {a: b}}",
      host: "labels: {a: c, a: d}",
      "9 spec.hosts[1].labels.a: is given twice, first at c.yaml:9:76"
    ),
    file(host: "roles: null", "9 spec.hosts[1].roles: is missing"),
  ]

  private static func system(_ text: String, _ expected: String) -> BadFile {
    file(host: "system: \(text)", "9 spec.hosts[1].system." + expected)
  }

  private static let preparation = [
    system(
      "{sysctls: {vm.overcommit_memory: 0}}",
      "sysctls['vm.overcommit_memory']: must be 1 on a worker (the kubelet demands it: memory is "
        + "never refused)"
    ),
    file(
      host: "system: {sysctls: {net.netfilter.nf_conntrack_max: 9}}",
      edit: ("  kubernetes:", "  network: {proxy: {conntrack: proxy}}\n  kubernetes:"),
      "9 spec.hosts[1].system.sysctls['net.netfilter.nf_conntrack_max']: kube-proxy sets it too: "
        + "set spec.network.proxy.conntrack to kernel"
    ),
    system("{sysctls: {vm.a: true}}", "sysctls['vm.a']: must be 1 or 0, not true"),
    system(
      "{sysctls: {vm./../x: 1}}",
      "sysctls['vm./../x']: 'vm./../x' is not a sysctl's name, such as vm.max_map_count"
    ),
    system(
      "{packages: [ssh-]}",
      "packages[0]: 'ssh-' is not a package's name without a version, such as nfs-common"
    ),
    system(
      "{packages: [kubeadm]}",
      "packages[0]: Kubewright installs Kubernetes itself: remove kubeadm, and set "
        + "spec.kubernetes.version"
    ),
    system(
      "{files: [{path: /a}]}",
      "files[0]: needs `from` with a file to copy, or `content` with its text"
    ),
    system(
      "{files: [{path: /a, from: a, content: a}]}",
      "files[0].content: cannot be combined with `from`"
    ),
    system(
      "{files: [{path: /a, content: a, secret: true}]}",
      "files[0].content: is a secret: keep it in a file, and name that in `from`"
    ),
    system(
      "{files: [{path: /a, from: a, mode: 0644}]}",
      "files[0].mode: must be text, and YAML parses 0644 as a number: write \"0644\""
    ),
    system(
      "{files: [{path: /a/../etc/hosts, from: a}]}",
      "files[0].path: '/a/../etc/hosts' is not the absolute path of a file, without `..`, such as "
        + "/etc/example.conf"
    ),
    system(
      "{files: [{path: /etc/hosts, from: a}]}",
      "files[0].path: /etc/hosts has lines that Kubewright changes: use system.hostAliases"
    ),
    system(
      "{files: [{path: /a, from: a}, {path: /a/b, from: a}]}",
      "files[1].path: /a/b is inside /a, which is a file"
    ),
  ]

  @Test(arguments: layers + preparation)
  func isReportedOnce(file: BadFile) {
    let found = SpecFixture.read(file.text).diagnostics
    #expect(found.map { "\($0.position.line) \($0.keyPath): \($0.message)" } == file.expected)
  }
}
