// SPDX-License-Identifier: Apache-2.0

import Facts
package import Resources
package import Spec

/// containerd and runc from their projects' releases.
///
/// They have a directory of their own, which only containerd searches. So other software keeps the
/// host's runc, and the probe finds only the host's containerd.
package enum UpstreamContainerd {
  package static let binaries = ["containerd", "containerd-shim-runc-v2", "runc", "ctr"]

  /// The binaries' directory, which is named `bin` so that SELinux lets systemd start them.
  static let directory = "/usr/local/kubewright/bin"

  package static let daemon = ResourceID(kind: Binary.kind, name: "\(directory)/containerd")

  package static func isUsed(on host: HostSpec) -> Bool {
    host.roles.contains(.worker) && host.runtime.engine == .containerd
      && host.runtime.containerd.source == .project
  }

  /// Returns the binaries, and a unit that replaces the packaged unit.
  static func resources(_ context: HostContext) throws -> [Resource] {
    guard isUsed(on: context.host) else { return [] }
    let oomScore: Int? =
      context.isEOS ? SwitchLimits.oomScore : context.facts.mayLowerOOMScore ? -999 : nil
    let unit = UnitFile(
      name: RuntimeEngine.containerd.unit,
      description: "containerd, runs containers",
      after: ["network.target", "dbus.service"],
      command: [daemon.name],
      service: [
        (
          "Environment",
          "PATH=\(directory):/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        ),
        ("Type", "notify"), ("TasksMax", "infinity"), ("LimitNPROC", "infinity"),
        ("LimitCORE", "infinity"), ("ExecStartPost", "-/bin/touch \(Probe.projectContainerd)"),
        // Containers and their shims keep running when containerd restarts.
        ("KillMode", "process"), ("Delegate", "yes"), ("TimeoutStartSec", UnitFile.noLimit),
      ] + UnitFile.alwaysRestarted
        + (oomScore.map { [("OOMScoreAdjust", String($0))] } ?? [])
    )
    return try binaries.map { name in
      try context.binary(
        name,
        in: name == "ctr" ? Layout.binaries : directory,
        reason: "A part of the container runtime, from its project's release."
      )
    } + [.file(unit.file(reason: "Starts the containerd that Kubewright installs."))]
  }
}
