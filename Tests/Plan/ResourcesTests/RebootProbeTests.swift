// SPDX-License-Identifier: Apache-2.0

import Facts
import TestSupport
import TestTraits
import Testing

/// Whether the probe finds that a host needs a reboot.
///
/// Each run in the sandbox is a boot.
@Suite(.needsRoot) struct RebootProbeTests {
  private static func probe(
    _ userland: Userland,
    kernel: String = "6.1.0-9-amd64",
    files: [String: String] = [:],
    sinceBoot commands: String = ""
  ) async throws -> HostFacts {
    let sandbox = try await Sandbox(userland)
    try sandbox.write(kernel + "\n", to: "/settings/kernel/osrelease")
    try sandbox.write("5f0c\n", to: "/settings/kernel/random/boot_id")
    for (path, text) in files { try sandbox.write(text, to: path, mode: 0o755) }
    let wait = commands.isEmpty ? "" : "sleep 2; mkdir -p /boot; \(commands)\n"
    let result = try await sandbox.run(wait + Probe.script())
    #expect(result.error.isEmpty, "\(result.error)")
    return try Probe.parse(result.output).facts
  }

  @Test(arguments: Userland.allCases) func pinnedKernelNeedsNoReboot(_ userland: Userland)
    async throws
  {
    let facts = try await Self.probe(
      userland,
      files: ["/boot/vmlinuz-6.1.0-10-amd64": "", "/run/reboot-required.pkgs": "libc6\n"]
    )
    #expect(facts.bootID == "5f0c" && !facts.needsReboot)
  }

  @Test(arguments: [
    (Userland.dash, "6.1.0-9-amd64", "6.1.0-10-amd64 6.1.0-8-amd64", "6.1.0-10-amd64"),
    (.busybox, "6.8.0-51-generic", "6.11.0-9-generic 6.8.0-52-generic", "6.11.0-9-generic"),
    (
      .bash, "5.14.0-427.el9.x86_64", "5.14.0-427.13.1.el9_4.x86_64", "5.14.0-427.13.1.el9_4.x86_64"
    ),
    (.dash, "6.1.0-10-amd64", "6.1.0-9-amd64 6.1.0-10-amd64 0-rescue-99 linux", ""),
  ])
  func newerKernel(userland: Userland, running: String, new: String, found: String) async throws {
    let facts = try await Self.probe(
      userland,
      kernel: running,
      sinceBoot: "for new in \(new); do : >/boot/vmlinuz-$new; done"
    )
    #expect(facts.rebootReasons == (found.isEmpty ? nil : [.kernel(release: found)]))
  }

  @Test(arguments: [
    (["/run/reboot-required": ""], "/run/reboot-required exists"),
    (["/run/reboot-needed": "kexec"], "/run/reboot-needed exists"),
    (["/run/reboot-required": "", "/run/reboot-required.pkgs": "dbus\ndbus"], "dbus was updated"),
    (
      ["/run/reboot-required": "", "/run/reboot-required.pkgs": "e\nd\nc\nb\na\n"],
      "a, b, c and 2 more were updated"
    ),
  ])
  func markers(files: [String: String], reason: String) async throws {
    #expect(try await Self.probe(.dash, files: files).rebootReasons?.map(\.description) == [reason])
  }

  @Test(arguments: Userland.allCases) func theScriptWorksAlone(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let updates = "sleep 2; mkdir /boot; touch /boot/vmlinuz-99.1 /run/reboot-needed\n"
    let output = try await sandbox.run(updates + RebootReason.script).output
    #expect(
      RebootReason.all(in: output) == [
        .kernel(release: "99.1"), .marker(path: "/run/reboot-needed"),
      ]
    )
  }

  @Test(arguments: Userland.wrappable) func packagesOfRPM(_ userland: Userland) async throws {
    let rpm = """
      #!/bin/sh
      echo 'package kernel-rt is not installed'
      echo '1600000000 systemd'
      echo "$(date +%s) glibc"
      echo '9000000000 dbus'
      exit 1
      """
    let facts = try await Self.probe(
      userland,
      files: ["/stub/rpm": rpm, "/stub/dnf": ""],
      sinceBoot: ":"
    )
    #expect(facts.rebootReasons == [.packages(names: ["glibc"])])
  }

  /// The machine's `btime` is 1000.9, and process 1 starts 5.9 s later, in the second 1006.
  @Test(arguments: [(1005, false), (1006, false), (1007, true)])
  func theSecondOfTheBoot(installed: Int, needsReboot: Bool) async throws {
    let sandbox = try await Sandbox(.dash)
    try sandbox.write("btime 1000\n", to: "/clock/stat")
    try sandbox.write("1 (init) \(String(repeating: "0 ", count: 19))590 0\n", to: "/clock/1/stat")
    try sandbox.write("#!/bin/sh\necho \(installed) glibc\n", to: "/stub/rpm", mode: 0o755)
    try sandbox.write("", to: "/stub/dnf", mode: 0o755)
    let script = RebootReason.script.replacing(/\/proc\/(1\/)?stat/) { "/clock/\($0.1 ?? "")stat" }
    let reasons = RebootReason.all(in: try await sandbox.run(script).output) ?? []
    #expect(reasons == (needsReboot ? [.packages(names: ["glibc"])] : []))
  }

  @Test(arguments: Userland.allCases) func packagesOfDebian(_ userland: Userland) async throws {
    let facts = try await Self.probe(
      userland,
      sinceBoot: """
        mkdir -p /var/lib/dpkg/info; cd /var/lib/dpkg/info
        for name in libc6:amd64 libc6:i386 libssl1.1:amd64 intel-microcode libc6-dev:amd64 \\
          libssl-dev:amd64 systemd-sysv; do touch $name.list; touch -t 202001010000 $name.md5sums; done
        touch systemd.list; cd /
        """
    )
    #expect(facts.rebootReasons == [.packages(names: ["libc6", "libssl1.1", "intel-microcode"])])
  }
}
