// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import TestSupport
import TestTraits
import Testing
import Values

@testable import Components
@testable import Spec

/// The files of a switch whose systemd is older than 219.
struct OldSystemdTests {
  private static let units = "/mnt/flash/kubernetes/etc/systemd/system"

  @Test(arguments: [(197, false), (198, true), (219, true)])
  func etcdIsGuardedWithAndWithoutDropIns(systemd: Int, hasDropIn: Bool) throws {
    var fixture = Fixture.eos()
    fixture.facts.systemdVersion = systemd
    let resources = try fixture.resources("veos-b")
    let lines =
      "ExecStartPre=/bin/sh /etc/etcd/check-cluster before\n"
      + "ExecStartPost=-/bin/sh /etc/etcd/check-cluster after\n"
    let dropIn: String = resources.text("\(Self.units)/etcd.service.d/80-kubewright.conf")
    #expect(dropIn == (hasDropIn ? "[Service]\n" + lines : ""))
    #expect(resources.text("\(Self.units)/etcd.service").contains(lines) == !hasDropIn)
  }

  @Test(arguments: [(197, true), (198, false)])
  func aDropInThatWouldBeIgnoredIsRefused(systemd: Int, isRefused: Bool) throws {
    var fixture = Fixture.eos()
    fixture.facts.systemdVersion = systemd
    fixture.cluster.network.httpProxy = HTTPProxySpec(url: "http://proxy:3128")
    var message = ""
    do { _ = try fixture.resources("veos-l1") } catch { message = "\(error)" }
    #expect(message.isEmpty == !isRefused, "\(message)")
    #expect(message.contains("remove spec.network.httpProxy") == isRefused, "\(message)")
  }

  @Test(arguments: [
    (197, "OnUnitInactiveSec"), (201, "OnUnitInactiveSec"), (219, "OnUnitActiveSec"),
  ])
  func aSlowRunEndsNoTimer(systemd: Int, key: String) {
    var fixture = Fixture.eos()
    fixture.facts.systemdVersion = systemd
    let timed = TimerUnit(
      service: UnitFile(name: "a.service", description: "A", command: ["/bin/true"]),
      description: "A",
      delay: "1min",
      interval: "2min",
      reason: "Runs."
    )
    let resources = OldSystemd.adaptingTimers(
      in: timed.resources.staged(.prepare),
      fixture.context("veos-b")
    )
    #expect(resources.text("/etc/systemd/system/a.timer").contains("1min\n\(key)=2min\n\n"))
  }
}

/// The scripts for hosts, with a systemctl and a journalctl that behave like those of systemd 197.
@Suite(.needsRoot) struct OldSystemdScriptTests {
  @Test(arguments: Userland.wrappable)
  func aSwitchIsInstalledRestoredAndReset(_ userland: Userland) async throws {
    let box = try await SwitchBox(userland)
    try box.sandbox.useSystemd197()
    // The sandbox's systemctl does not know the state of a unit file that is a link.
    let real = try #require(box.sandbox.text(of: "/stub/real/systemctl"))
      .replacing("enabled=disabled;", with: "enabled=linked;")
    try box.sandbox.write(real, to: "/stub/real/systemctl", mode: 0o755)
    let desired = try box.desired()
    try await box.apply(desired)
    #expect(try await box.pending(desired) == [])
    let units = try await box.active()
    #expect(units.contains("etcd.service") && box.sandbox.rejectedCalls == "")

    try await box.reload()
    try box.sandbox.write(real, to: "/stub/systemctl", mode: 0o755)
    try box.sandbox.useSystemd197()
    #expect(try await box.sandbox.run("sh /mnt/flash/rc.eos\n").exitCode == 0)
    #expect(try await box.active() == units)

    let reset = try await box.sandbox.run(
      HostScript.reset(cluster: "demo", manifest: try box.manifest())
    )
    #expect(reset.exitCode == 0, "\(Unexpected(reset))")
    #expect(try await box.active().isDisjoint(with: ["etcd.service", "kubelet.service"]))
    #expect(box.sandbox.rejectedCalls == "")
  }

  @Test func aFailedStartShowsTheLog() async throws {
    let sandbox = try await Sandbox()
    try sandbox.write("#!/bin/sh\necho \"log: $*\"\n", to: "/stub/journalctl", mode: 0o755)
    try sandbox.useSystemd197()
    try sandbox.write("", to: "/stub/failing/a.service")
    let error = await #expect(throws: Unexpected.self) {
      try await sandbox.converge([.unit(Unit(name: "a.service", reason: "Runs."))])
    }
    #expect(error?.description.contains("log: --lines=20") == true, "\(error?.description ?? "")")
  }

  @Test func theProbeFindsAServiceAfterOneThatIsNotLoaded() async throws {
    let sandbox = try await Sandbox()
    try sandbox.useSystemd197()
    try sandbox.write("", to: "/stub/active/systemd-timesyncd.service")
    let output = try await sandbox.run(Probe.script()).output
    let facts = try Probe.parse(output).facts
    #expect(facts.systemdVersion == 197 && facts.timeService == "systemd-timesyncd.service")
    #expect(sandbox.rejectedCalls == "")
  }

  @Test(arguments: [
    ("systemctl disable --now a", "systemctl: unrecognized option '--now'"),
    ("systemctl show --value -p Id a", "systemctl: unrecognized option '--value'"),
    ("systemctl list-units --state=failed", "systemctl: unrecognized option '--state=failed'"),
    ("systemctl -l status a", "systemctl: invalid option -- 'l'"),
    ("systemctl cat a", "Unknown operation 'cat'."),
    ("systemctl is-system-running", "Unknown operation 'is-system-running'."),
    (
      "mkdir /run/systemd/system/a.service.d; : >/run/systemd/system/a.service.d/b.conf; "
        + "systemctl daemon-reload",
      "systemd 197 would ignore the drop-in /run/systemd/system/a.service.d/b.conf"
    ),
    ("journalctl -u a -n 20", "Failed to add match '20': Invalid argument"),
    ("journalctl -k", "journalctl: invalid option -- 'k'"),
    ("journalctl --utc", "journalctl: unrecognized option '--utc'"),
    ("journalctl -o short-iso", "Unknown output format 'short-iso'."),
    ("journalctl --since=@5", "Failed to parse timestamp: @5"),
  ])
  func theWrappersRejectWhatCameLater(command: String, message: String) async throws {
    let sandbox = try await Sandbox()
    try sandbox.useSystemd197()
    let result = try await sandbox.run(command + "\n")
    #expect(result.exitCode == 1 && result.error == message + "\n")
    #expect(sandbox.rejectedCalls.hasSuffix(": \(message)\n"))
  }
}
