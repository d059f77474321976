// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// Removes the control groups that a lab's machines leave behind.
struct LabControlGroups: Sendable {
  let lab: LabContext

  /// Removes a stopped machine's control groups, which works only when its last process has ended.
  func remove(of name: String) async throws {
    let directory = lab.directory.directory(of: name)
    let groups = (Files.text(directory.controlGroups) ?? "").split(separator: "\n").map(
      String.init
    )
    let clock = ContinuousClock()
    let start = clock.now
    while true {
      let left = groups.filter(Files.exists)
      if left.isEmpty { break }
      let outcome = try await LocalCommand(["find"] + left + ["-depth", "-type", "d", "-delete"])
        .outcome()
      if outcome.exitCode == 0 { break }
      guard clock.now - start < .seconds(15) else {
        throw Failure(
          .deadline,
          host: name,
          "some processes of the host do not exit",
          why: outcome.error,
          remedy: "find them in cgroup.procs of these groups; they may be waiting for a disk"
        )
      }
      try await Task.sleep(for: .milliseconds(20))
    }
    unlink(directory.controlGroups)
  }

  /// Removes the lab's own control group from each hierarchy.
  func removeParents() {
    let root = "/sys/fs/cgroup"
    let hierarchies = (try? FileManager.default.contentsOfDirectory(atPath: root)) ?? []
    for path in [root] + hierarchies.map({ "\(root)/\($0)" }) { rmdir("\(path)/\(lab.names.lab)") }
  }
}
