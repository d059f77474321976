// SPDX-License-Identifier: Apache-2.0

import Components
import TestSupport
import TestTraits
import Testing
import Values

/// Runs the scripts with a /srv, /run and /var/lib of their own.
@Suite("The scripts for volumes", .needsRoot) struct VolumeScriptTests {
  private static let scripts = VolumeScripts(among: ["/srv/a b", "/srv/a b/inner", "/srv/log", "/"])

  /// Each of `steps` is a command of that name.
  private func run(_ script: String, _ steps: [String: String]) async throws -> String {
    let scratch = try Scratch()
    for (name, text) in steps { try scratch.write("#!/bin/sh\n\(text)", to: name, mode: 0o700) }
    let result = try await Command.run(
      "unshare",
      "--mount",
      "--pid",
      "--fork",
      "--mount-proc",
      "sh",
      "-ec",
      """
      mount -t tmpfs none /srv; mount -t tmpfs none /run
      mkdir /srv/lib '/srv/a b'; tools=\(Shell.quote(scratch.path)); PATH=$tools:$PATH
      mount -t tmpfs none /var/lib
      trailer() { head -c 262144 /dev/zero; echo complete; }
      \(script)
      """
    )
    try #require(result.exitCode == 0, "\(result.output)\(result.error)")
    return result.output
  }

  @Test(arguments: [
    "/", "/etc", "/etc/ssh", "/var", "/var/lib/kubelet/pods", "/srv/../root", "/srv/link",
    "/home/a",
    "/home/a/.ssh", "/var/lib/kubewright-maintenance", "/var/lib/kubewright-offsite/cache",
    "/opt/local-path-provisioner", "/srv/a b/inner", "/srv/file", "srv/lib",
    "/srv/x\n/etc",
  ])
  func aClaimCannotNameOtherFiles(path: String) async throws {
    let output = try await run(
      """
      ln -s /etc /srv/link; ln -s /srv/lib '/srv/a b/inner'; : >/srv/file
      copy; if tar -c -C /srv/lib . | receive 2>/dev/null; then exit 1; fi
      if send >/dev/null 2>&1; then exit 1; fi
      """,
      [
        "copy": Self.scripts.copy([path, "/srv/a b", "/srv/none"], run: "r"),
        "receive":
          "{ cat; head -c 262144 /dev/zero; echo complete; } | {\n\(Self.scripts.receive(path))}",
        "send": Self.scripts.send(volume: path),
      ]
    )
    let verdicts = VolumeVerdict.all(3, in: output)
    let isRefused: Bool =
      switch verdicts[0] {
      case .foreign: !path.hasSuffix("inner")
      // Its data may have no other copy.
      case .failed: path.hasSuffix("inner")
      default: false
      }
    guard isRefused, case .copied = verdicts[1], verdicts[2] == .missing else {
      Issue.record("\(verdicts)")
      return
    }
  }

  private static let steps: [String: String] = [
    "copy": scripts.copy(["/srv/a b"], run: "r"), "send": scripts.send(copy: 0, run: "r"),
    "drop": scripts.drop(run: "r", saved: []), "receive": scripts.receive("/srv/a b"),
    "place": scripts.place(["/srv/a b"], stamp: "S"),
  ]

  /// The file `old` counts as settled, and `young` is copied again in the last pass.
  @Test func filesComeBackWholeAndNothingIsOverwritten() async throws {
    let output = try await run(
      #"""
      fill() {
        mkdir -p $1/d; echo x >$1/d/f; ln $1/d/f $1/hard; ln -s /etc/passwd $1/link; mkfifo $1/pipe
        truncate -s 1G $1/holes; echo n >"$1/new
      line"; chown 12:34 $1/d; chmod 2750 $1/d
        python3 -c 'import os, sys; os.setxattr(sys.argv[1], "trusted.k", b"v")' $1/hard
      }
      describe() { find . -printf '%p %y %m %U %G %n %b %l %T@\n' | sort; }
      cd '/srv/a b'; chmod 777 .; fill old; sleep 3; fill young; describe >/srv/before
      copy >/dev/null; send >/srv/archive; drop
      rm -r old; echo later >young/d/f
      { cat /srv/archive; trailer; } | receive; place
      describe | cmp - /srv/before
      python3 -c 'import os; print(*(os.getxattr(f"{d}/d/f", "trusted.k") for d in ("old", "young")))'
      echo since >young/d/f; place >/dev/null
      cat young/hard '/srv/a b.replaced-S/young/d/f'; find /srv -name '.kubewright*'
      """#,
      Self.steps
    )
    #expect(output == "/srv/a b.replaced-S\nb'v' b'v'\nsince\nlater\n")
  }

  @Test(arguments: [
    "tar -b 256 -c -C /srv/lib .",
    "{ tar -b 256 -cP --transform s,x,../../log/x, -C /srv/lib x; trailer; }",
    "{ tar -b 256 -c --transform s,^x,link/x, -C /srv/lib link x; trailer; }",
  ])
  func aCutOrHostileArchiveChangesNothing(archive: String) async throws {
    let output = try await run(
      """
      mkdir /srv/log; echo mine >'/srv/a b/data'; : >/srv/lib/x; ln -s /srv/log /srv/lib/link
      if \(archive) | receive 2>/dev/null || place 2>/dev/null; then exit 1; fi
      cat '/srv/a b/data'; ls -A /srv/log; find /srv -name '.kubewright*'
      """,
      Self.steps
    )
    #expect(output == "mine\n")
  }

  @Test func aWriterThatCannotBePausedGetsNoCopy() async throws {
    let output = try await run(
      """
      : >'/srv/a b/data'; while :; do echo x >>'/srv/a b/data'; done &
      copy; find /srv -name '.kubewright*'
      """,
      Self.steps
    )
    #expect(output == "0 failed a process that could not be paused kept changing it\n")
  }

  @Test func aMountPointNeedsRoomForBothVersions() async throws {
    let output = try await run(
      """
      mount -o remount,size=10m /srv; mount -t tmpfs -o size=20m none '/srv/a b'
      echo new >/srv/lib/data; echo old >'/srv/a b/data'; head -c 12000000 /dev/zero >'/srv/a b/large'
      if room 2>/dev/null; then exit 1; fi
      rm '/srv/a b/large'; room
      { tar -b 256 -c -C /srv/lib .; trailer; } | receive; place >/dev/null
      cat '/srv/a b/data' '/srv/a b.replaced-S/data'
      """,
      Self.steps.merging(["room": Self.scripts.checkRoom([("/srv/a b", DataSize(kibibytes: 4))])]) {
        $1
      }
    )
    #expect(output == "new\nold\n")
  }

  @Test func aCopyMustFit() async throws {
    let output = try await run(
      "mount -o remount,size=10m /srv; head -c 6000000 /dev/zero >'/srv/a b/data'; copy",
      Self.steps
    )
    #expect(output.hasPrefix("0 failed its copy needs 6 MiB in /srv/"))
  }

  @Test func aHostsAnswerIsHostile() {
    let output =
      "7 missing\n-1 missing\n0 copied 9223372036854775807 5\n1 failed \u{1B}[2J\n2 copied x"
    let verdicts = VolumeVerdict.all(3, in: output)
    #expect(verdicts[0] == .copied(DataSize(kibibytes: 1 << 48), pause: .milliseconds(5)))
    #expect(verdicts[1] == .failed(TerminalText.escape("\u{1B}[2J")))
    #expect(verdicts[2] == .failed("the host has said nothing about it"))
  }
}
