// SPDX-License-Identifier: Apache-2.0

import Facts
import Manifests
import TestSupport
import TestTraits
import Testing
import Values

@testable import Findings

/// Faults of the machine: the errors that show them, and the probes that find them.
struct MachineTests {
  private static let shells: [[String]] = [["dash"], ["bash"], ["busybox", "sh"]]
  private static let functions: String = HostSample.script(forLogsOf: [])

  @Test(arguments: [
    ("open /etc/a: read-only file system", "disk-read-only"),
    ("write /opt/a: No space left on device", "disk-full"),
    ("inotify_add_watch /sys/a: no space left on device", "limit-reached"),
    ("accept4: too many open files", "limit-reached"),
    ("read /var/lib/kubelet/cpu_manager_state checkpoint: input/output error", "disk-failing"),
    ("fork/exec /usr/bin/mount: cannot allocate memory", "memory-low"),
    ("mkdir /var/lib/kubelet/pods: read-only file system", nil),
    ("MountVolume.SetUp failed: mkdir /data: read-only file system", nil),
    ("mkdir /sys/fs/cgroup/memory/kubepods/a: no space left on device", "limit-reached"),
    ("failed to StartContainer for a: mkdir /data: read-only file system", nil),
    ("dial tcp: i/o timeout", nil),
  ])
  func theErrorComesFirstAndReplacesTheRebuild(line: String, rule: String?) {
    var log = ClusterFixture()
    log.say("b", "writable /var/lib/kubelet")
    var (event, step) = (log, log)
    log.say("b", "unit kubelet.service failed unknown")
    log["b"].logs["kubelet.service"] = [line]
    event["b"].node?.stuckPods = [StuckPod([:], reason: "FailedCreatePodSandBox", message: line)]
    step["b"].failedSteps = ["copying\n\(line)"]
    for (fixture, next) in [(log, "service-down"), (event, "sandbox-fails"), (step, nil)] {
      #expect(fixture.findings.map(\.rule) == [rule, next].compactMap(\.self))
      #expect(fixture.findings.text.contains("--rebuild") == (rule == nil && next != nil))
      #expect(!fixture.findings.text.contains(".damaged"))
    }
  }

  @Test(arguments: [("ro", "`mount -o remount,rw /var`"), ("rw", "`kubewright reboot b`")])
  func onlyAReadOnlyMountIsRemounted(flag: String, remedy: String) {
    var fixture = ClusterFixture()
    fixture.say(
      "b",
      "unwritable /var/a /var Read-only file system\ndisk /var/a 1 \(flag) 1 9 9 0 0"
    )
    #expect(fixture.findings.first?.remedies.first?.contains(remedy) == true)
  }

  @Test(arguments: [
    (PackageManager.apt, "apt-get install -y --reinstall libz`"), (.yum, "`yum reinstall -y libz`"),
  ])
  func thePackageOfALostFileIsReinstalled(manager: PackageManager, command: String) {
    var probed = ClusterFixture()
    probed["b"].facts = HostFacts(hostname: "b", packageManager: manager)
    var other = probed
    probed.say("b", "unrunnable runc libz.so.1 libz cannot open shared object file")
    other.say("b", "unit containerd.service failed unknown")
    other["b"].changes = HostChanges(["lost libz /usr/lib/libz.so.1"])
    for fixture in [probed, other] {
      #expect(fixture.findings.first?.remedies.first?.hasSuffix(command) == true)
      #expect(fixture.findings.text.contains("libz.so.1"))
    }
    #expect(!probed.findings.text.contains("--rebuild"))
  }

  @Test(arguments: [
    ("panic: bad (in go.etcd.io/bbolt.Open) (for snapshots)", "metadata.db"),
    ("failed to open database file: invalid database", "metadata.db"),
    ("panic: freepages: failed", "meta.db"), ("it ends", "damaged files: /var/lib/a"),
  ])
  func aDamagedFileIsNamed(line: String, name: String) {
    var fixture = ClusterFixture()
    fixture.say("b", "unit containerd.service failed unknown")
    fixture["b"].logs["containerd.service"] = [line]
    fixture["b"].changes = HostChanges(["damaged /var/lib/a"])
    #expect(fixture.findings.first?.evidence.joined().contains(name) == true)
  }

  @Test(.needsLinux, .needsPackages, arguments: shells)
  func onlyStateThatProvesItsDamageIsListed(shell: [String]) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let library: String = Shell.library(PackageResources.changes_sh).replacing(
      "/var/lib/",
      with: ""
    )
    let script: String = #"""
      blobs=containerd/io.containerd.content.v1.content/blobs/sha256
      mkdir -p $blobs kubelet
      echo a >"$blobs/$(echo a | sha256sum | cut -c 1-64)"; echo a >$blobs/0
      printf '{"\303\244":\t1}\n' >kubelet/a_state; printf '{\0}' >kubelet/b_state
      : >kubelet/c_state; damaged_files | sed 's,.*/,,'
      """#
    let text: String = "cd \(Shell.quote(scratch.path))\n\(library)\n\(script)"
    #expect(try await Command.run(shell + ["-c", text]).output == "0\nb_state\nc_state\n")
  }

  @Test(.needsLinux, .needsPackages, arguments: shells)
  func nothingLooksBelowADirectoryThatHangs(shell: [String]) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let script: String = """
      cd \(Shell.quote(scratch.path)); home=.; mkdir a ab; : >a/c
      attempt() { [ "$3" != a ]; }
      printf 'file:a/gone\\nfile:ab/gone\\n' >manifest
      find_hung a ab; try_write k a; disks a; certificates a/c; installed
      """
    let output: String = try await Command.run(shell + ["-c", Self.functions + script]).output
    #expect(output == "hung a\ngone ab/gone\n")
  }

  /// `listing` is the body of a function that stands in for ctr.
  @Test(
    .needsLinux,
    arguments: [
      ("a/pause:1", "echo a/pause:10", true), ("a/pause:1", "echo a/pause:1", false),
      ("a/pause:1", "false", false), ("a/pause:10", "true", false),
    ]
  )
  func onlyAPauseImageThatWasLoadedIsMissed(loaded: String, listing: String, isLost: Bool)
    async throws
  {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let script: String = """
      cd \(Shell.quote(scratch.path)); home=.; timeout() { \(listing); }
      echo '  sandbox_image = "a/pause:1"' >config.toml; echo 'image:\(loaded) x' >manifest
      sandbox_image
      """
    let functions: String = Self.functions.replacing("/etc/containerd/", with: "")
    let output: String = try await Command.run(["dash", "-c", functions + script]).output
    #expect(output == (isLost ? "lost-image a/pause:1\n" : ""))
  }

  @Test(arguments: [true, false]) func afterAnEvictionTheImagesAreLoadedAgain(evicts: Bool) {
    var fixture = ClusterFixture()
    fixture.say("b", "disk /x 1 rw 4096 100 4 0 0")
    if evicts { fixture["b"].node?.pressures["DiskPressure"] = "" }
    #expect(fixture.findings.text.contains("then run `kubewright up`") == evicts)
  }

  @Test(.needsLinux, .needsPackages, arguments: shells)
  func aWriteLeavesNothingBehind(shell: [String]) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let script: String = """
      cd \(Shell.quote(scratch.path)); limit=60; : >.kubewright-probe-old
      try_write a .; try_write b absent; try_write c /proc; ls -A
      """
    let output: String = try await Command.run(shell + ["-c", Self.functions + script]).output
    let lines: [Substring] = output.split(separator: "\n").filter { !$0.hasPrefix("slow ") }
    #expect(lines.map { $0.prefix(22) } == ["writable .", "unwritable /proc /proc"])
  }

  /// The FIFO blocks the probe until the script has seen both attempts fail.
  @Test(.needsLinux, .needsPackages, arguments: shells)
  func aProbeThatHangsIsLeftAndNotRepeated(shell: [String]) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let script: String = """
      cd \(Shell.quote(scratch.path)); limit=1; mkfifo pipe
      hang() { echo $1 >>started; read -r _ <pipe; }
      attempt t$$ hang first || echo silent
      until [ -s started ]; do sleep 1; done
      # A later run is younger than the probe.
      process() { if [ $1 = $$ ]; then echo S 100; else echo S 0; fi; }
      find_stuck
      attempt t$$ hang second || echo silent
      cat started; echo >pipe
      """
    let output: String = try await Command.run(shell + ["-c", Self.functions + script]).output
    #expect(output == "silent\nsilent\nfirst\n")
  }

  @Test(.needsLinux, .needsPackages, arguments: shells)
  func theLostFilesOfHandlersCount(shell: [String]) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let script: String = #"""
      home=$(pwd -P); limit=60
      for name in whole damaged; do
        mkdir $name; : >$name/.kubewright-archive; echo 'f kernel' >$name/.kubewright-files
      done
      echo a >whole/kernel
      for name in whole damaged gone; do echo "unpacked:$home/$name"; done >manifest
      echo file:/etc/kata-containers/lost.toml >>manifest
      try_handlers /bin/sh "$home/shim"
      """#
    let output: String = try await Command.run(
      shell + ["-c", Self.functions + "cd \(Shell.quote(scratch.path))\n" + script]
    ).output
    let found: [HostProbes.Program] = HostSample(output, during: 0...0).probes.programs
    #expect(
      found.map { $0.file.split(separator: "/").last } == [
        "shim", "kernel", ".kubewright-archive", "lost.toml",
      ]
    )
    #expect(found.map(\.origin) == [.owner, .kubewright, .kubewright, .kubewright])
  }

  @Test(.needsLinux, .needsPackages, arguments: shells)
  func onlyAnInstalledProgramThatCannotBeExecutedCounts(shell: [String]) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let script: String = #"""
      home=$(pwd -P); limit=60
      printf '#!/bin/sh\nexit 2\n' >strict
      printf '#!/bin/sh\necho a: error while loading shared libraries: libz.so.1: no; exit 127\n' >a
      : >empty; chmod +x strict a empty
      for name in strict empty gone; do echo "binary:$home/$name"; done >manifest
      package_of() { [ "$1" != libz.so.1 ] || echo zlib; }
      for name in strict empty gone unused a; do try_program "$home/$name"; done
      """#
    let output: String = try await Command.run(
      shell + ["-c", Self.functions + "cd \(Shell.quote(scratch.path))\n" + script]
    ).output
    let found: [HostProbes.Program] = HostSample(output, during: 0...0).probes.programs
    #expect(found.map { $0.file.split(separator: "/").last } == ["empty", "gone", "libz.so.1"])
    #expect(found.map(\.package) == [nil, nil, "zlib"])
  }

  @Test(.needsLinux) func slowSyncsAreReadFromTheLogsOfBothReleases() async throws {
    let script: String = """
      limit=5
      timeout() {
        echo '{"level":"warn","msg":"slow fdatasync","took":"1m2.5s","expected-duration":"1s"}'
        echo '{"level":"warn","msg":"apply request took too long","took":"9s"}'
        echo 'W | wal: sync duration of 1.6s, expected less than 1s'
      }
      slow_syncs 5
      """
    let output: String = try await Command.run(["dash", "-c", Self.functions + script]).output
    #expect(output == "slow-syncs 5 2 64 62\n")
  }
}
