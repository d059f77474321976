// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Findings

/// Runs the script that samples a host in real shells.
struct SampleScriptTests {
  @Test(
    .needsLinux,
    arguments: [
      ("hello\nit is too large", ["hello", "it is too large"]),
      ("E0105 1:2 3 a.go:4] err=<\n\tcode 2\n\tno library\n >", ["err=< code 2 no library"]),
      ("panic: bad\n  frame\n  frame", ["panic: bad"]),
      (
        "panic: bad\ngoroutine 1 [running]:\nruntime.gopanic({0x1})\n\t/go/panic.go:1\n"
          + "a.org/b/vendor/go.etcd.io/bbolt.(*DB).page(0xc0, {0x1})\nb.org/c.main()",
        ["panic: bad (in go.etcd.io/bbolt.(*DB).page)"]
      ),
      (
        "panic: bad\ngo.etcd.io/bbolt.Open(0x1)\na.org/containerd/snapshots/storage.Get(0x1)",
        ["panic: bad (in go.etcd.io/bbolt.Open) (for snapshots)"]
      ),
    ]
  )
  func theScriptFindsWhyAUnitExits(log: String, wanted: [String]) async throws {
    let text = Shell.quote("\(log)\nu: Main process exited, status=1\nu: Scheduled restart")
    let script = "journalctl() { echo \(text); }\n" + HostSample.script(forLogsOf: ["u"])
    let lines = try await Command.run(["dash", "-c", script]).output.split(separator: "\n")
    #expect(UnitLog.essence(of: lines.map { String($0.dropFirst(2)) }) == wanted)
  }

  @Test(.needsLinux, .needsPackages, arguments: [["dash"], ["bash"], ["busybox", "sh"]])
  func theScriptReadsDisksMemoryAndCertificates(shell: [String]) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let script =
      HostSample.script(forLogsOf: []) + """
        cd \(Shell.quote(scratch.path))
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=a -days 1 -keyout k -out c 2>/dev/null
        machine; disks . ./ absent; certificates c
        echo data+keys >.copied; touch -d @700 .copied; etcd_files .
        echo time 9999999999; certificates ./c
        """
    let output = try await Command.run(shell + ["-c", script]).output
    let sample = HostSample(output, during: 0...0)
    #expect(sample.disks.map(\.path) == ["."] && sample.freeMemoryMiB != nil)
    #expect(sample.expiredCertificates == ["./c"])
    #expect(sample.lastCopy?.time == 700 && sample.lastCopy?.hasKeys == true)
  }
}
