// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import Testing

/// The packages of a host stay, with the real dnf, zypper and rpm.
struct RPMRemovalTests {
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
    let script = Maintenance.updatePackages(manager: manager).script(cluster: "demo")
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
}
