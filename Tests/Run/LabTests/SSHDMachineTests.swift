// SPDX-License-Identifier: Apache-2.0

import Platform
import TestSupport
import TestTraits
import Testing
import Values

@testable import Lab

/// Hosts on which nothing runs but sshd.
@Suite(.needsLinux) struct SSHDMachineTests {
  @Test func onlySuchHostsHaveFakes() {
    let machines = Machine.System.allCases.map {
      Machine(name: $0.rawValue, address: IPAddress(raw: 0x0A00_0001), system: $0)
    }
    let topology = Topology(
      name: "lab",
      management: Topology.standardManagement,
      machines: machines
    )
    let withFakes = machines.filter { machine in
      let seed = MachineSeed(
        topology: topology,
        machine: machine,
        loginKey: "",
        lower: { _ in nil }
      )
      return seed.files.contains { $0.path == "usr/bin/systemctl" && $0.mode == 0o755 }
    }
    #expect(withFakes.map(\.system) == [.sshd])
  }

  /// The fake systemctl answers as the real one does, and runs the commands of oneshot units.
  @Test func recordsUnits() async throws {
    let root = try Scratch()
    let systemctl = MachineSeed.systemctl
      .replacing("/etc/systemd/system", with: "\(root.path)/units")
      .replacing("/var/lib/lab-units", with: "\(root.path)/active")
    try root.write("[Install]\nWantedBy=multi-user.target\n", to: "units/a.service")
    try root.write(
      "[Service]\nType=oneshot\nExecStart=/bin/touch \\\n  \(root.path)/done\n",
      to: "units/b.service"
    )
    func answer(_ words: String...) async throws -> String {
      let outcome = try await LocalCommand(["sh", "-s", "--"] + words).outcome(input: systemctl)
      return "\(outcome.exitCode) \(outcome.output)"
    }
    #expect(try await answer("is-enabled", "a") == "1 disabled\n")
    #expect(try await answer("is-active", "a", "b.service") == "3 inactive\ninactive\n")
    #expect(try await answer("--no-reload", "enable", "a") == "0 ")
    #expect(try await answer("start", "a", "b") == "0 ")
    #expect(Files.exists(root.path + "/done"))
    let shown = ["-p", "Id", "-p", "ActiveState", "-p", "UnitFileState", "-p", "LoadState"]
    let outcome = try await LocalCommand(["sh", "-s", "--", "show"] + shown + ["a", "x"])
      .outcome(input: systemctl)
    #expect(
      outcome.output == """
        Id=a.service
        ActiveState=active
        UnitFileState=enabled
        LoadState=loaded

        Id=x.service
        ActiveState=inactive
        UnitFileState=
        LoadState=not-found

        """
    )
    #expect(try await answer("stop", "a") == "0 ")
    #expect(try await answer("is-active", "a", "b") == "3 inactive\nactive\n")
    #expect(try await answer("start", "x") == "5 ")
  }
}
