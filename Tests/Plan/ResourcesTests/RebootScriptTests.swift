// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing

@Suite(.needsRoot) struct RebootScriptTests {
  private static let holder: String =
    "ln -s $$.$(sed 's/.*) //' /proc/$$/stat | cut -d ' ' -f 20).5f0c /var/lib/kubewright/lock"

  /// `ln` fails as it does on a full or read-only disk.
  @Test(arguments: [(":", true), ("ln() { return 1; }", true), (holder, false)])
  func onlyAnotherRunDelaysAReboot(setup: String, reboots: Bool) async throws {
    let sandbox = try await Sandbox(.allCases[0])
    try sandbox.write("5f0c\n", to: "/settings/kernel/random/boot_id")
    let result = try await sandbox.run(
      "mkdir -p /var/lib/kubewright; systemctl() { echo \"$1\"; }; \(setup)\n"
        + OSMaintenance.reboot(from: "5f0c").script(cluster: "test")
    )
    #expect(result.output.contains("reboot") == reboots, "\(result)")
    #expect(result.error.contains("another run") == !reboots, "\(result)")
  }

  @Test(arguments: Userland.allCases, [[], ["", "{}"]])
  func onlyEmptyRecordsGoAfterABoot(_ userland: Userland, _ records: [String]) async throws {
    let sandbox = try await Sandbox(userland)
    func path(_ record: String) -> String { "/var/lib/cni/results/pod-\(record.count)" }
    for record in records { try sandbox.write(record, to: path(record)) }
    let result = try await sandbox.run(OSMaintenance.finishBoot.script(cluster: "test"))
    #expect(result.exitCode == 0, "\(result)")
    #expect(records.filter { sandbox.exists(path($0)) } == records.filter { !$0.isEmpty })
  }
}
