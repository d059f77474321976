// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// The two POSIX sh scripts that start and run a machine; its `MachineKind` writes the second.
///
/// They are in the machine's directory, where users can read how it works.
struct MachineScripts: Sendable, Equatable {
  let names: LabNames
  let machine: Machine
  let ports: [LabNetwork.Port]
  let gateway: IPAddress
  let directory: MachineDirectory
  /// The local files and directories that are bind-mounted into the lab machine.
  var binds: [BindMount] = []

  /// Returns the command that runs the start script in the background.
  ///
  /// If this machine runs systemd, the machine gets its control groups from a delegated scope
  /// (systemd's CGROUP_DELEGATION).
  func launch(underSystemd: Bool) -> LocalCommand {
    var words = ["setsid", "--fork"]
    if underSystemd {
      words += [
        "systemd-run", "--scope", "--quiet", "--collect", "--unit=\(names.machine(machine.name))",
        "--property=Delegate=yes",
      ]
    }
    words += ["sh", directory.startScript]
    return LocalCommand([
      "sh", "-c", #"log=$1; shift; exec "$@" </dev/null >>"$log" 2>&1"#, "sh", directory.log,
    ])
    .appending(words)
  }

  /// Joins the machine's control groups, and becomes the parent of its PID namespace.
  var start: String {
    """
    #!/bin/sh
    # Starts a machine of a kubewright lab: see the file "machine" beside this one.
    set -eu
    cd \(Shell.quote(directory.path))
    lab=\(names.lab)
    name=\(names.machine(machine.name))
    group=\(names.lab)/\(machine.name)
    memory=\(machine.kind.memoryLimit.map(String.init) ?? "")
    \(Shell.library(PackageResources.start_sh))

    """
  }
}

/// A local file or directory that is bind-mounted into a lab machine.
struct BindMount: Sendable, Equatable {
  var source: String
  var target: String
  var isReadOnly: Bool
  /// A symbolic link to `target` on the machine.
  var link: String?
}

extension LocalCommand {
  func appending(_ more: [String]) -> LocalCommand { LocalCommand(words + more) }
}
