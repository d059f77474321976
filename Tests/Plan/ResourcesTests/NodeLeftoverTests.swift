// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// Changes that a node's components make to a host, and how `reset` handles them.
@Suite(.needsRoot) struct NodeLeftoverTests {
  private static let localnet = "/proc/sys/net/ipv4/conf/all/route_localnet"
  private static let delay = "/etc/systemd/logind.conf.d/99-kubelet.conf"
  private static let secrets = "/run/containerd/io.containerd.runtime.v2.task/k8s.io/c1/config.json"

  /// Resets a node after `before`, and returns the value of route_localnet.
  private static func reset(_ sandbox: Sandbox, after before: String = "") async throws -> String {
    var pods = Footprint(
      name: "pods",
      mountsBelow: ["/run/containerd"],
      containers: true,
      reason: "pods"
    )
    pods.networkPaths = ["/run/agent"]
    try await sandbox.converge([.footprint(pods)])
    try sandbox.write("", to: delay)
    try sandbox.write("", to: secrets)
    try sandbox.write(
      HostScript.reset(cluster: "demo", manifest: try sandbox.manifest().entries),
      to: "/reset"
    )
    let shell = sandbox.userland.shell.joined(separator: " ")
    let result = try await sandbox.run(
      "echo 1 >\(localnet)\n\(before)\n/usr/bin/\(shell) </reset >&2 && cat \(localnet)\n"
    )
    #expect(result.exitCode == 0, "\(Unexpected(result))")
    return result.output
  }

  @Test(arguments: Userland.allCases)
  func nothingStays(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    #expect(try await Self.reset(sandbox) == "0\n")
    #expect(!sandbox.exists("/etc/systemd/logind.conf.d") && !sandbox.exists("/run/containerd"))
    #expect(sandbox.unitCalls().contains("kill --signal=HUP"))
  }

  @Test(arguments: Userland.allCases)
  func aPodNetworksFilesGoButNotWhatItMounts(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try sandbox.write("", to: "/etc/groups/kept")
    let mount = "mkdir -p /run/agent/groups && mount --bind /etc/groups /run/agent/groups || exit 1"
    _ = try await Self.reset(sandbox, after: mount)
    #expect(!sandbox.exists("/run/agent") && sandbox.exists("/etc/groups/kept"))
  }

  @Test func whatOthersUseStays() async throws {
    let sandbox = try await Sandbox()
    try sandbox.write("net.ipv4.conf.all.route_localnet = 1\n", to: "/etc/sysctl.d/10-mine.conf")
    let shim = """
      cp /usr/bin/sleep /tmp/containerd-shim-runc-v2
      /tmp/containerd-shim-runc-v2 600 &
      until grep -q containerd /proc/$!/comm; do sleep 0.1; done
      """
    let other: String = Self.secrets.replacing("k8s.io", with: "moby")
    try sandbox.write("", to: other)
    #expect(try await Self.reset(sandbox, after: shim) == "1\n")
    #expect(sandbox.exists(other) && !sandbox.exists(Self.secrets))
  }

  @Test(arguments: Userland.allCases)
  func podsLeaveDirectoriesThatStay(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let removed = ["/var/lib/kubelet/pods/1/volumes/empty/file", "/var/log/pods/web/main/0.log"]
    let kept = ["/var/lib/kubelet/own", "/var/log/containers/own.log", "/srv/volume/data"]
    for path in removed + kept { try sandbox.write("", to: path) }
    let pods = Footprint(name: "p", mountsBelow: ["/var/lib/kubelet"], containers: true, reason: "")
    try await sandbox.converge([.footprint(pods)])
    try sandbox.write(try sandbox.script(for: [], await sandbox.changes(for: [])), to: "/apply")
    let result = try await sandbox.run(
      """
      mkdir /var/lib/kubelet/pods/1/v && mount --bind /srv/volume /var/lib/kubelet/pods/1/v || exit 9
      ln -s \(removed[1]) /var/log/containers/web.log
      /usr/bin/\(userland.shell.joined(separator: " ")) </apply >&2 && ls /var/log/containers

      """
    )
    #expect(result.output == "own.log\n", "\(Unexpected(result))")
    #expect((removed + kept).filter(sandbox.exists) == kept)
  }

  /// That daemon locks the database, so the host's own containerd could not start.
  @Test func theContainerdOfAnInterruptedRunEnds() async throws {
    let sandbox = try await Sandbox()
    let pods = Footprint(name: "p", mountsBelow: ["/run/containerd"], containers: true, reason: "")
    try await sandbox.converge([.footprint(pods)])
    try sandbox.write(try sandbox.script(for: [], await sandbox.changes(for: [])), to: "/apply")
    let files: String = "\(HostScript.stateDirectory)/tmp/containerd"
    let result = try await sandbox.run(
      """
      : >\(files).toml
      tail -f \(files).toml >/dev/null 2>&1 &
      echo $! >\(files).pid
      until grep -q toml /proc/$!/cmdline; do sleep 0.1; done
      sh </apply >&2
      kill $! 2>/dev/null
      wait $!
      echo $?

      """
    )
    #expect(result.output == "137\n", "\(Unexpected(result))")
  }

  /// A runtime that fails must not prevent the reset that repairs it.
  @Test(arguments: [
    ("containerd", "/run/containerd", "/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db"),
    ("crio", "/run/containers", "/var/lib/containers/storage/overlay-containers/containers.json"),
  ])
  func containersThatStayAreReported(_ runtime: String, _ state: String, _ records: String)
    async throws
  {
    let sandbox = try await Sandbox()
    try sandbox.write("#!/bin/sh\nexit 1\n", to: "/stub/\(runtime)", mode: 0o755)
    try sandbox.write(#"io.cri-containerd.kind {"pod-name":"web"}"#, to: records)
    let pods = Footprint(name: "pods", mountsBelow: [state], containers: true, reason: "")
    try await sandbox.converge([.footprint(pods)])
    let result = try await sandbox.reset()
    let events = result.output.split(separator: "\n").compactMap {
      HostScript.parse(resultLine: String($0))
    }
    #expect(result.exitCode == 0 && sandbox.exists(records), "\(Unexpected(result))")
    #expect(events.contains { $0.message.contains("cannot remove the containers of pods") })
  }

  @Test(arguments: Userland.allCases)
  func podsLeaveTheRootOfADamagedContainerd(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let bundle: String = "/srv/images/io.containerd.runtime.v2.task/k8s.io/c1/config.json"
    try sandbox.write("#!/bin/sh\nexit 1\n", to: "/stub/containerd", mode: 0o755)
    try sandbox.write(
      "root = \"/srv/images\"\n[plugins]\nroot = \"/srv/other\"\n",
      to: "/etc/containerd/config.toml"
    )
    try sandbox.write("", to: bundle)
    _ = try await Self.reset(sandbox)
    #expect(!sandbox.exists(bundle))
  }

  @Test(arguments: [true, false], [true, false])
  func aUnitReturnsToItsPreviousState(ranBefore: Bool, isReset: Bool) async throws {
    let sandbox = try await Sandbox()
    try sandbox.write("[Service]\n", to: "/etc/systemd/system/own.service")
    try sandbox.write("previous", to: "/etc/own.conf")
    if ranBefore { try sandbox.write("", to: "/stub/active/own.service") }
    let file = File(path: "/etc/own.conf", text: "ours", reason: "")
    let unit = Unit(name: "own.service", dependsOn: [file.id], reason: "")
    try await sandbox.converge([.file(file), .unit(unit)])
    func undo() async throws -> Int {
      let changes = try await sandbox.changes(for: [])
      let result =
        try await isReset ? sandbox.reset() : sandbox.run(sandbox.script(for: [], changes))
      return Int(result.exitCode)
    }
    // The next run repeats a start that has failed.
    try sandbox.write("", to: "/stub/failing/own.service")
    #expect(try await undo() == (ranBefore ? 1 : 0))
    _ = try await sandbox.run("rm /stub/failing/own.service")
    #expect(try await undo() == 0)
    #expect(sandbox.exists("/stub/active/own.service") == ranBefore)
    #expect(try sandbox.manifest().entries.isEmpty && sandbox.text(of: file.path) == "previous")
  }

  @Test("the probe finds logind, the cloud, subnets and servers", arguments: Userland.allCases)
  func facts(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try sandbox.write("[Service]\n", to: "/etc/systemd/system/systemd-logind.service")
    let manifest = "kubewright-manifest 1 demo\nunit:etcd.service @prior=-\nunit:kubelet.service\n"
    try sandbox.write(manifest, to: Probe.manifestPath)
    let machine = """
      mount -t tmpfs none /sys/class && mkdir -p /sys/class/dmi/id
      echo 'Amazon EC2' >/sys/class/dmi/id/sys_vendor
      for link in eth0:10.0.3.7/22 docker0:172.17.0.1/16; do
        ip link add "${link%:*}" type bridge && ip addr add "${link#*:}" dev "${link%:*}"
      done

      """
    // Whether the tests may set the clock depends on where they run.
    let probe = Probe.script().replacing("|| ! may_set_clock", with: "")
    let bare = try Probe.parse(try await sandbox.run(machine + probe).output).facts
    #expect(bare.cloud == .aws && bare.delaysShutdown == nil)
    #expect(bare.subnets?.map(\.description) == ["10.0.0.0/22"])
    #expect(bare.serverUnits == ["etcd.service"])
    try sandbox.write("", to: "/run/dbus/system_bus_socket")
    try sandbox.write("", to: "/run/systemd/container")
    let container = try Probe.parse(try await sandbox.run(machine + probe).output).facts
    #expect(container.cloud == nil && container.delaysShutdown == true)
  }
}
