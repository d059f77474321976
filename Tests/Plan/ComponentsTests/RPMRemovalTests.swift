// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing

/// The packages of a host stay, with the real dnf, zypper and rpm.
@Suite(.needsRoot) struct RPMRemovalTests {
  private static func host(after command: String) async throws -> Sandbox {
    let sandbox = try await Sandbox()
    try await RPMRepository.made.value.prepare(sandbox)
    let result = try await sandbox.run(command + "\n")
    guard result.exitCode == 0 else { throw Unexpected(result) }
    return sandbox
  }

  private static func installed(in sandbox: Sandbox) async throws -> String {
    try await sandbox.run("rpm -qa --qf '%{name}\n' | sort | tr '\\n' ' '\n").output
  }

  @Test(arguments: ["dnf", "yum", "zypper"], ["rival", "heir"])
  func anInstallationRemovesNothing(manager: String, name: String) async throws {
    let sandbox = try await Self.host(after: "rpm -i /os/*/theirs-1-1.noarch.rpm")
    let error = await #expect(throws: Unexpected.self) {
      try await sandbox.converge([.package(Package(name: name, manager: manager, reason: ""))])
    }
    let text = error?.description ?? ""
    let other = name == "rival" ? "conflicts with" : "of the host: theirs;"
    #expect(text.contains(other) && text.contains("do without the new package"), "\(text)")
    #expect(try await Self.installed(in: sandbox) == "base theirs ")
  }

  @Test(arguments: ["dnf", "zypper"])
  func anUpdateFollowsARenamedPackage(manager: String) async throws {
    let sandbox = try await Self.host(after: "rpm -i /os/*/theirs-1-1.* /os/*/heir-1-1.*")
    let script = OSMaintenance.updatePackages(manager: manager).script(cluster: "demo")
    #expect(try await sandbox.run(script).exitCode == 0)
    #expect(try await sandbox.run("rpm -q heir-2\n").exitCode == 0)
  }

  @Test func onlyTheDependenciesThatCameWithAPackageLeaveWithIt() async throws {
    let sandbox = try await Self.host(after: "dnf -y install firewall && rpm -e firewall")
    try await sandbox.converge([.package(Package(name: "tool", manager: "dnf", reason: ""))])
    #expect(try await Self.installed(in: sandbox) == "base iptables socat tool ")
    try await sandbox.converge([])
    #expect(try await Self.installed(in: sandbox) == "base iptables ")
  }

  @Test(arguments: [("", "base "), ("/os/*/driver-*", "base driver modules modules ")])
  func severalVersionsStayForThoseWhoNeedThem(others: String, left: String) async throws {
    let sandbox = try await Self.host(after: ":")
    try await sandbox.converge([.package(Package(name: "modules", manager: "dnf", reason: ""))])
    #expect(
      try await sandbox.run("rpm -i --oldpackage /os/*/modules-1-* \(others)\n").exitCode == 0
    )
    try await sandbox.converge([])
    #expect(try await Self.installed(in: sandbox) == left)
  }

  @Test func aRejectedKeyStaysInThePlan() async throws {
    let sandbox = try await Self.host(after: "echo bad >/key")
    let key = Resource.rpmKey(RPMKey(name: "a", url: "file:///key", text: "bad", reason: ""))
    let error = await #expect(throws: Unexpected.self) { try await sandbox.converge([key]) }
    #expect(error?.description.contains("rpm rejects the key") == true)
    #expect(try await sandbox.changes(for: [key]).count == 1)
  }

  @Test func aNameMayHaveAVersion() async throws {
    let sandbox = try await Self.host(after: "rpm -i /os/*/modules-2-*")
    let desired: [Resource] = [.package(Package(name: "modules-1-1", manager: "dnf", reason: ""))]
    try await sandbox.converge(desired)
    #expect(try await sandbox.changes(for: desired).isEmpty)
    try await sandbox.converge([])
    #expect(try await sandbox.run("rpm -q modules\n").output == "modules-2-1.noarch\n")
  }

  @Test(arguments: [(":", "base "), ("rpm -i /os/*/modules-2-*", "base modules modules ")])
  func theRunningKernelGetsItsModules(before: String, left: String) async throws {
    let sandbox = try await Self.host(after: before)
    var modules = Package(name: "modules", manager: "dnf", reason: "")
    modules.kernelModule = "example"
    let desired: [Resource] = [.package(modules)]
    try sandbox.write("#!/bin/sh\nrpm --quiet -q modules-1\n", to: "/stub/modprobe", mode: 0o755)
    try sandbox.write("#!/bin/sh\ncat /kernel\n", to: "/stub/uname", mode: 0o755)
    try sandbox.write("0-1.noarch\n", to: "/kernel")
    let error = await #expect(throws: Unexpected.self) { try await sandbox.converge(desired) }
    #expect(error?.description.contains("and reboot it") == true)

    try sandbox.write("1-1.noarch\n", to: "/kernel")
    try await sandbox.converge(desired)
    #expect(try await sandbox.changes(for: desired).isEmpty)
    try await sandbox.converge([])
    #expect(try await Self.installed(in: sandbox) == left)
  }

  @Test func iptablesComesWithTheBackendOfTheDistribution() async throws {
    let sandbox = try await Self.host(after: "rm -r /os && ln -s repository /os")
    try await RPMRepository.made.value.publish("providers", in: sandbox)
    try await sandbox.converge([.package(Package(name: "iptables", manager: "dnf", reason: ""))])
    #expect(try await Self.installed(in: sandbox) == "base iptables-nft ")
    try await sandbox.converge([])
    #expect(try await Self.installed(in: sandbox) == "base ")
  }

  @Test func anUpdateFailsWithoutItsRepository() async throws {
    let sandbox = try await Self.host(
      after: "echo skip_if_unavailable=1 >>/etc/yum.repos.d/os.repo && dnf makecache && rm -r /os"
    )
    let result = try await sandbox.run(
      OSMaintenance.updatePackages(manager: "dnf").script(cluster: "demo")
    )
    #expect(result.exitCode == 1 && Unexpected(result).description.contains("repomd.xml"))
  }
}
