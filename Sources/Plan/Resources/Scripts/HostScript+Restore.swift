// SPDX-License-Identifier: Apache-2.0

import Values

extension HostScript {
  /// Returns the boot script of a host, such as a switch, on which only `persistentPath` survives a
  /// reload (reboot).
  ///
  /// Files, binaries and data are in `persistentPath`. The script restores the rest of `desired`
  /// with the same statements as `apply`: links, directories, users, kernel settings, lines in
  /// other files, mounts, images and units. After a failure it continues. It does not wait for
  /// units, because they may need other hosts that boot at the same time.
  package static func restore(
    cluster: String,
    host: String,
    desired: [Resource],
    keeping persistentPath: String
  ) -> String {
    var steps = Steps()
    let context = ApplyContext(packages: [:], digestUses: [:], fingerprints: [:])
    for resource in desired where !resource.outlivesReload(keeping: persistentPath) {
      let body = resource.body
      let change = Change(id: body.id, action: .create, summary: "", reason: "")
      let statements =
        if case .unit(let unit) = resource {
          "boot_unit \(Shell.quote(unit.name)) || return 1\n"
        } else {
          body.converge(change, in: context)
        }
      steps.add(body.id, statements, using: type(of: body).functions)
    }
    return ChangeScript(
      title: "cluster \(cluster), host \(host), after a reload",
      cluster: cluster,
      functions: steps.functions + [again],
      definitions: steps.definitions,
      // No need to mount the flash image: this script is stored in it, so it is mounted already.
      home: StateLocation(in: desired).map { StateLocation(target: $0.target) },
      main: "  failed=0\n" + steps.calls(by: .again)
        + "  [ \"$failed\" -eq 0 ] || stop \"$failed things could not be brought back\"\n"
    ).text
  }

  private static let again = Shell.library(PackageResources.restore_step_sh)
}

extension Resource {
  /// Whether the resource survives a reload.
  fileprivate func outlivesReload(keeping persistentPath: String) -> Bool {
    switch self {
    // These resources are stored in `persistentPath`, directly or through a symlink.
    case .file, .binary, .flashImage: true
    // A host that loses its root file system at every boot installs no packages.
    case .package, .keptPackages, .programs, .rpmKey: true
    // A footprint exists only in the manifest.
    case .footprint: true
    // Kubewright does not install this binary.
    case .requiredBinary: true
    case .unpacked: false
    // The data's owner was changed once, when the etcd service was adopted, and that persists.
    case .etcdData: true
    case .link(let link): link.path.hasPrefix(persistentPath + "/") || id == StateLocation.linkID
    case .directory(let directory): directory.path.hasPrefix(persistentPath + "/")
    case .block(let block): block.path.hasPrefix(persistentPath + "/")
    case .sysctl, .kernelModule, .user, .swap, .image, .unit, .absence, .aptKey, .firewalld,
      .firewalldDirect, .staticPod, .memoryMount, .authorizedKey:
      false
    }
  }
}
