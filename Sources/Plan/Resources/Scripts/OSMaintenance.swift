// SPDX-License-Identifier: Apache-2.0

import Values

/// Work on a host's operating system, which changes none of the cluster's resources.
package enum OSMaintenance: Sendable, Equatable {
  case updatePackages(manager: String)
  /// Reboots the host, unless its boot ID shows that it has already rebooted.
  case reboot(from: String)
  /// Removes the records of pods that a disk error has left empty.
  case finishBoot

  private static let functions = Shell.library(PackageResources.maintenance_sh)

  /// Prints the host's boot ID; nothing while it shuts down.
  package static let bootScript = "\(Shell.setting)\n\(functions)\ncurrent_boot\n"

  /// Returns a script that exits with `HostScript.busyExitCode` while another has the host's lock.
  ///
  /// So no reboot interrupts an update.
  package func script(cluster: String) -> String {
    switch self {
    case .updatePackages(let manager):
      return Self.step(["update_packages", manager], of: cluster)
    case .finishBoot:
      return "\(Shell.setting)\n\(Self.functions)\ndrop_empty_records </dev/null\n"
    case .reboot(let boot):
      // A reboot may be the repair of a full or read-only disk, so it must not need the lock itself.
      return """
        \(Shell.setting)
        state=\(HostScript.stateDirectory)
        \(HostScript.lockFunctions)
        \(Self.functions)
        (stop() { exit 1; }; lock && rm -f "$state/lock")
        [ $? != \(HostScript.busyExitCode) ] || exit \(HostScript.busyExitCode)
        \(Shell.command(["end_boot", boot])) </dev/null

        """
    }
  }

  private static func step(_ call: [String], of cluster: String) -> String {
    var steps = Steps()
    steps.add(
      ResourceID(kind: "host", name: call[0]),
      Shell.command(call) + "\n",
      using: [Shell.library(PackageResources.packages_sh), Self.functions]
    )
    return ChangeScript(
      title: "cluster \(cluster), \(call[0])",
      cluster: cluster,
      functions: steps.functions,
      definitions: steps.definitions,
      main: steps.calls(by: .step)
    ).text
  }
}
