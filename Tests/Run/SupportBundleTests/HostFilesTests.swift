// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing

@testable import SupportBundle

@Suite(.needsRoot) struct HostFilesTests {
  @Test(arguments: Userland.allCases) func logsAreCollected(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let journal = """
      #!/bin/sh
      case $1 in
        --unit=etcd.service) yes 'a line of etcd that is long' | head -n 100000 ;;
        --unit=kubelet.service) echo 'no journal' >&2; exit 1 ;;
        *) echo "$*" ;;
      esac
      """
    try sandbox.write(journal, to: "/stub/journalctl", mode: 0o755)
    try sandbox.write("", to: "/etc/systemd/system/kubewright-routes.service")
    let host = HostDiagnosticsScript(units: ["etcd.service", "kubelet.service"], range: .lines(7))
    let before = try await sandbox.snapshot()
    let files = host.parse(try await sandbox.run(host.script).output)
    #expect(try await sandbox.snapshot() == before)
    #expect(
      files.keys.sorted() == [
        "etcd.service.log", "kernel.log", "kubelet.service.log", "kubewright-routes.service.log",
        "network.txt", "system.txt", "units.txt",
      ]
    )
    let long = try #require(files["etcd.service.log"]).utf8
    #expect(long.count == 2_097_152 / 28 * 28, "only whole lines, so that no secret is cut")
    #expect(files["kubelet.service.log"]?.hasPrefix("no journal\n") == true)
    #expect(files["kubewright-routes.service.log"]?.hasSuffix("--lines=7\n") == true)
    #expect(files["system.txt"]?.contains("MemTotal") == true)
  }

  @Test(arguments: Userland.allCases) func anOldSystemctlShowsAllUnits(_ userland: Userland)
    async throws
  {
    let sandbox = try await Sandbox(userland)
    let systemctl = """
      #!/bin/sh
      for word; do
        case $word in *.service) echo "Id=$word"; exit 1 ;; esac
      done
      """
    try sandbox.write(systemctl, to: "/stub/systemctl", mode: 0o755)
    let host = HostDiagnosticsScript(units: ["etcd.service", "kubelet.service"], range: .lines(1))
    let files = host.parse(try await sandbox.run(host.script).output)
    #expect(files["units.txt"]?.hasPrefix("Id=etcd.service\n\nId=kubelet.service\n") == true)
  }

  @Test(arguments: Userland.wrappable) func systemd197HasLogsToo(_ userland: Userland) async throws
  {
    let sandbox = try await Sandbox(userland)
    try sandbox.write("#!/bin/sh\necho \"$TZ $*\"\n", to: "/stub/journalctl", mode: 0o755)
    try sandbox.useSystemd197()
    let range = LogRange.since("@86461")
    let wanted =
      "UTC --no-pager --quiet --all --no-tail --since=1970-01-02 00:01:01 --output=short "
      + "_SYSTEMD_UNIT=etcd.service + _PID=1 UNIT=etcd.service\n"
    let host = HostDiagnosticsScript(units: ["etcd.service"], range: range)
    #expect(host.parse(try await sandbox.run(host.script).output)["etcd.service.log"] == wanted)
    let log = HostLog.script(for: "etcd", options: range.options)
    #expect(try await sandbox.run(log).output == wanted)
    #expect(sandbox.rejectedCalls == "")
    try sandbox.write("#!/bin/sh\n", to: "/stub/real/journalctl", mode: 0o755)
    #expect(try await sandbox.run(log).exitCode == 64, "the unit has neither a file nor a log")
  }

  @Test func aHostCannotNameAFileElsewhere() throws {
    let host = HostDiagnosticsScript(units: [], range: .lines(1))
    let boundary = try #require(host.script.firstMatch(of: /boundary=(\S+)/)).1
    let output = ["../a", "/b", ".c", "d/e", "", "good"].map { "\n\(boundary) \($0)\ntext\n" }
    #expect(host.parse(output.joined()) == ["good": "text\n"])
  }
}

struct LogRangeTests {
  @Test(arguments: [
    ("10m", "-10m"), ("1h30m", "-1h30m"), ("1970-01-02", "@86400"), ("1970-01-01 00:01", "@60"),
    ("1970-01-01 00:01:01", "@61"), ("1970-01-01T02:00:00+01:00", "@3600"),
    ("1970-01-01T00:00:05+0000", "@5"), ("10", ""), ("soon", ""), ("-5m", ""), ("", ""),
    ("1970-13-01", ""), ("10m; true", ""),
  ])
  func timesAreParsed(text: String, time: String) {
    #expect(LogRange(since: text) == (time.isEmpty ? nil : .since(time)))
  }
}
