// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Spec

/// `hostsFrom` with what the real Ansible prints.
@Suite(.needsPackages) struct AnsibleInventoryTests {
  private static let inventory = """
    printer ansible_host="{{ swordfish }}"
    [control]
    c ansible_host=old ansible_ssh_host=192.0.2.1 kubewright="{'nodeIP': '192.0.2.1'}"
    [rack]
    W_1 ansible_port="'2222'" kubewright="{'name': 'w', 'nodeIP': '192.0.2.2'}"
    [workers:children]
    rack
    [rack:vars]
    ansible_user=inner
    [workers:vars]
    ansible_user=outer
    [all:vars]
    ansible_password=swordfish
    ansible_ssh_private_key_file=id

    """

  private func list(
    _ text: String = AnsibleInventoryTests.inventory,
    variables: String = "{}",
    options: [String] = []
  ) async throws -> String {
    let directory = try Scratch()
    defer { directory.remove() }
    let main = try directory.write(text, to: "hosts.ini")
    let more = try directory.write("all: {hosts: {c: \(variables)}}", to: "more.yaml")
    let command = ["env", "LC_ALL=C.UTF-8", "ansible-inventory", "-i", main, "-i", more, "--list"]
    let result = try await Command.run(command + options)
    try #require(result.exitCode == 0, "\(result.error)")
    return result.output
  }

  @Test(arguments: [[], ["--export"]] as [[String]])
  func takesOnlyTheClustersHostsAndTheirLogins(options: [String]) async throws {
    let file = try await list(variables: "{ansible_ssh_host: !unsafe new}", options: options)
    let result = HostsFromTests.read(file)
    #expect(result.diagnostics == [])
    let hosts = try #require(result.spec).hosts
    #expect(hosts.map(\.name) == ["c", "w"])
    #expect(hosts.map(\.roles.count) == [3, 1])
    let logins = hosts.compactMap(\.ssh)
    #expect(logins.map(\.address) == ["new", "W_1"])
    #expect(logins.map(\.user) == ["ubuntu", "inner"])
    #expect(logins.map(\.port) == [nil, 2222])
    #expect(logins.map(\.identityFile) == ["id", "id"])
    #expect(result.resolvedText?.contains("swordfish") == false)
  }

  @Test(arguments: [
    ("{ansible_user: '{{ swordfish }}'}", "error: hosts.c['ansible_user']: has a template"),
    ("{ansible_user: !vault swordfish}", "error: hosts.c['ansible_user']: has a template"),
    ("{ansible_connection: local}", "error: hosts.c['ansible_connection']: is not SSH"),
    ("{ansible_port: 0}", "error: hosts.c.ssh.port: "),
    ("{kubewright: swordfish}", "error: hosts.c.kubewright: must be a mapping"),
    ("{ansible_ssh_common_args: -J swordfish}", "warning: spec.hostsFrom: the jump host"),
    ("{ansible_ssh_common_args: -F swordfish}", "warning: spec.hostsFrom: the file after -F"),
    ("{ip: 192.0.2.7, kubewright: {}}", "warning: spec.hostsFrom: the variables ip and ip6 of 'c'"),
  ])
  func namesWhatItCannotUse(variables: String, expected: String) async throws {
    let found = HostsFromTests.read(try await list(variables: variables)).diagnostics
    let text = found.map(\.description).joined(separator: "\n")
    #expect(text.contains(expected))
    #expect(!text.contains("swordfish"))
  }

  @Test(arguments: ["ada@other", "{user: ada, address: other}"])
  func bothFormsOfALoginKeepAnsiblesOtherKeys(ssh: String) async throws {
    let file = try await list(variables: "{ansible_port: 2200, kubewright: {ssh: \(ssh)}}")
    let login = try #require(HostsFromTests.read(file).spec?.hosts.first?.ssh)
    #expect(login.address == "other" && login.user == "ada")
    #expect(login.port == 2200 && login.identityFile == "id")
  }

  @Test(arguments: [("{}", true), ("{kubewright: {ssh: {jump: j}}}", false)])
  func warnsOfABastionThatIsNotUsed(variables: String, warns: Bool) async throws {
    let file = try await list(Self.inventory + "[bastion]\ngate\n", variables: variables)
    let keys = "hostsFrom: {file: h.json, groups: [control]}"
    let found = HostsFromTests.read(file, keys: keys).diagnostics
    #expect(found.contains { $0.message.contains("bastion is not used") } == warns)
  }

  @Test func aHostInTwoGroupsNeedsTheirOrder() async throws {
    let file = try await list(Self.inventory + "[workers]\nc\n")
    #expect(HostsFromTests.read(file).diagnostics.map(\.keyPath) == ["hosts.c"])
    let keys = "hostsFrom: {file: h.json, groups: [rack, control, workers]}"
    #expect(HostsFromTests.read(file, keys: keys).spec?.hosts.map(\.roles.count) == [3, 1])
  }

  /// Ansible keeps the hosts before the bad line, and exits with 0.
  @Test func anInventoryThatAnsibleCannotReadIsAnError() async throws {
    let result = HostsFromTests.read(
      try await list(Self.inventory.replacing("[rack]", with: "[rack"))
    )
    #expect(result.spec == nil)
    #expect(result.diagnostics.contains { $0.message.contains("no host in the group 'workers'") })
  }
}
