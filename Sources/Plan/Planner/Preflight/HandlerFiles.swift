// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
package import Values

/// Finds handler binaries that hosts lack, and directories that block an archive's installation.
package struct HandlerFiles {
  package private(set) var faults: [Failure] = []
  /// Warnings about outdated sandboxes, and about missing binaries if the runtime does not change.
  package private(set) var warnings: [String] = []

  package init(_ hosts: [HostState]) {
    for host in hosts {
      for item in host.desired {
        switch item.resource {
        case .requiredBinary(let binary): check(binary, on: host)
        case .unpacked(let archive): check(archive, on: host)
        default: continue
        }
      }
    }
  }

  private mutating func check(_ binary: RequiredBinary, on host: HostState) {
    func changes(_ kind: String, _ name: String) -> Bool {
      host.changes.contains { $0.id == ResourceID(kind: kind, name: name) }
    }
    guard host.observed[binary.id]?.exists == false,
      !binary.packages.contains(where: { changes(Package.kind, $0) })
    else { return }
    let what = "has no binary \(binary.path)" + (binary.path.hasPrefix("/") ? "" : " in PATH")
    let remedy =
      binary.path == Handlers.clearContainersRuntime
      ? "Clear Containers is discontinued, and Kubewright knows no repository for it: use the type "
        + "kata with a current Kubernetes, also on CentOS 7; or name packages from your own "
        + "repository in the handler"
      : "install it on the host, correct the handler's runtime, or remove the handler"
    if changes(File.kind, binary.configuration) {
      faults.append(Failure(.preflight, host: host.host, what, why: binary.reason, remedy: remedy))
    } else {
      warnings.append("\(host.host) \(what), so the pods of a handler cannot start: \(remedy)")
    }
  }

  private mutating func check(_ archive: UnpackedArchive, on host: HostState) {
    if archive.archive.hasSuffix(HandlerArchive.legacyKata.rawValue),
      host.changes.contains(where: { $0.id == archive.id })
    {
      warnings.append(
        "\(host.host) gets an old Kata Containers without security fixes, because the current "
          + "release needs a newer kernel: run untrusted pods on a distribution such as AlmaLinux 9"
      )
    }
    guard let observed = host.observed[archive.id], UnpackedArchive.isForeign(observed) else {
      return
    }
    faults.append(
      Failure(
        .preflight,
        host: host.host,
        "\(archive.directory) exists, and Kubewright did not create it",
        why: "Kubewright installs this handler there",
        remedy: "use the shim in that directory as the handler's runtime, or remove the directory"
      )
    )
  }
}
