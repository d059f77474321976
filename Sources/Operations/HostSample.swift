// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Facts
import Spec
import Values

/// What `status` reads on a host, with one short script.
struct HostSample: Sendable {
  private(set) var units: [String: String] = [:]
  private(set) var snapshotTime: Int64?
  let rebootReasons: [RebootReason]?

  init(of services: [HostService], on member: Fleet.Member) async throws {
    let names = services.map(\.unit) + [EtcdSnapshots.service]
    let output = try await member.output(
      of: """
        for unit in \(Shell.command(names)); do
          printf '%s %s\\n' "$unit" "$(systemctl is-active "$unit" 2>/dev/null)"
        done
        if [ -d \(EtcdSnapshots.folder) ]; then
          echo 'snapshot 0'
          stat -c 'snapshot %Y' \(EtcdSnapshots.folder)/*.db 2>/dev/null
        fi
        \(RebootReason.script)
        """
    )
    rebootReasons = RebootReason.all(in: output)
    for line in output.split(separator: "\n") {
      let words = line.split(separator: " ").map(String.init)
      guard words.count == 2 else { continue }
      if names.contains(words[0]) { units[words[0]] = words[1] }
      if words[0] == "snapshot", member.spec.roles.contains(.etcd), let time = Int64(words[1]) {
        snapshotTime = max(snapshotTime ?? 0, time)
      }
    }
    // A timer starts the snapshot service, so inactive is normal.
    if units[EtcdSnapshots.service] != "failed" { units[EtcdSnapshots.service] = nil }
  }
}
