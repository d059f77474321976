// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// The check of owner and identity before a script, in real shells.
@Suite(.needsRoot) struct HostGuardTests {
  private static let ours = Digest(of: "ours")
  private static let state = HostScript.stateDirectory
  private static let flash = "/mnt/flash/kubernetes" + state

  private func expecting(
    _ machine: HostGuard.Machine,
    owner: Digest? = Self.ours,
    cluster: String = "demo",
    isOnFlash: Bool = false
  ) -> HostGuard {
    HostGuard(cluster: cluster, owner: owner, machine: machine, isOnFlash: isOnFlash)
  }

  private func member(_ userland: Userland, _ identity: String?, in directory: String = Self.state)
    async throws -> Sandbox
  {
    let sandbox = try await Sandbox(userland)
    try sandbox.write(Manifest.header(cluster: "demo") + "\n", to: directory + "/manifest")
    try sandbox.write(Self.ours.hex + "\n", to: directory + "/owner")
    if let identity { try sandbox.write(identity, to: directory + "/identity") }
    return sandbox
  }

  private func facts(_ sandbox: Sandbox) async throws -> HostFacts {
    try Probe.parse(try await sandbox.run(Probe.script()).output).facts
  }

  @Test(arguments: Userland.allCases, [state, flash])
  func onlyTheExpectedMachineRunsAScript(_ userland: Userland, _ directory: String) async throws {
    let sandbox = try await member(userland, "ab12 one\n", in: directory)
    let found = try await facts(sandbox)
    #expect(found.identity == MachineIdentity(id: "ab12", host: "one") && found.owner == Self.ours)
    let before = try await sandbox.snapshot()
    let cases: [(HostGuard.Machine, Digest?, Bool)] = [
      (.known(id: "ab12"), Digest(of: "other"), false), (.any, Digest(of: "other"), false),
      (.known(id: "cd34"), Self.ours, false), (.new(id: "cd34"), Self.ours, false),
      (.named("two"), nil, false), (.named("one"), Self.ours, true), (.any, nil, true),
      (.known(id: "ab12"), Self.ours, true), (.new(id: "ab12"), Self.ours, true),
    ]
    for (machine, owner, runs) in cases {
      let expected = expecting(machine, owner: owner, isOnFlash: directory == Self.flash)
      let text = "set -e\necho out\n(exit 3)\necho more\n"
      for script in [expected.checked(text), expected.locked(text)] {
        let result = try await sandbox.run(script)
        #expect(result.exitCode == (runs ? 3 : HostScript.foreignExitCode), "\(machine)")
        #expect(result.output == (runs ? "out" : HostGuard.refusal) + "\n", "\(machine)")
      }
      if !runs { #expect(try await sandbox.snapshot() == before) }
    }
  }

  @Test(arguments: [nil, "", "ab12\n", "damaged file\n"])
  func aMachineWithoutAnIdentityGetsOne(_ text: String?) async throws {
    let sandbox = try await member(.dash, text)
    #expect(try await facts(sandbox).identity == nil)
    let known = expecting(.known(id: "cd34")).checked("true\n")
    #expect(try await sandbox.run(known).exitCode == HostScript.foreignExitCode)
    let script = expecting(.new(id: "cd34")).locked(HostGuard.identifying("one", as: "cd34"))
    for _ in 1...2 { #expect(try await sandbox.run(script).exitCode == 0) }
    #expect(try await facts(sandbox).identity == MachineIdentity(id: "cd34", host: "one"))
    #expect(try await sandbox.run(known).exitCode == 0)
    #expect(Set(sandbox.unitCalls()) == ["--version", "show-environment"], "those of the probe")
    #expect(try await sandbox.reset().exitCode == 0 && !sandbox.exists(Self.state))
  }

  @Test(arguments: [false, true])
  func aMachineIsNewUntilSomethingIsInstalled(_ isOnFlash: Bool) async throws {
    let sandbox = try await Sandbox()
    for id in ["ab12", "cd34"] {
      let expected = expecting(.new(id: id), isOnFlash: isOnFlash)
      _ = try await sandbox.run(expected.locked(HostGuard.identifying("one", as: id)))
      #expect(
        sandbox.text(of: (isOnFlash ? Self.flash : Self.state) + "/identity") == "\(id) one\n"
      )
    }
    #expect(try await facts(sandbox).identity == nil)
  }

  @Test(arguments: Userland.allCases)
  func aLockedScriptIsAloneAndLeavesNothing(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try sandbox.write(expecting(.any).locked("echo second"), to: "/second.sh")
    let before = try await sandbox.snapshot()
    let script = expecting(.new(id: "ab12")).locked("echo first; sh /second.sh")
    let result = try await sandbox.run(script)
    #expect(result.exitCode == HostScript.busyExitCode && result.output == "first\n")
    let cut = try await sandbox.run(String(script.dropLast(16)))
    #expect(cut.exitCode != 0 && cut.output.isEmpty)
    #expect(try await sandbox.snapshot() == before)
  }

  @Test func aLockedScriptRefusesAnotherCluster() async throws {
    let script = expecting(.any, owner: nil, cluster: "other").locked("echo ran")
    #expect(try await member(.dash, nil).run(script).output == HostGuard.refusal + "\n")
  }
}
