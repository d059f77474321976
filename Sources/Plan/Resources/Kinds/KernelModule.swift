// SPDX-License-Identifier: Apache-2.0

package import Values

/// A kernel module that is loaded now and at boot, or built in.
///
/// It stays loaded after `reset`, because other software may use it.
package struct KernelModule: Sendable, Equatable {
  package var name: String
  /// A path that exists if the module is loaded or built in: `/proc/sys/net/bridge`.
  package var shownBy: String?
  package var reason: String

  package init(name: String, shownBy: String? = nil, reason: String) {
    self.name = name
    self.shownBy = shownBy
    self.reason = reason
  }
}

extension KernelModule: HostResource {
  package static let kind = "module"
  package static let functions = [ManagedPath.functions, observing]

  package var id: ResourceID { ResourceID(kind: Self.kind, name: name) }
  package var prior: PriorState { .path(Self.dropIn(of: name).path) }
  package var fingerprint: Digest { Digest(of: name) }

  private static func dropIn(of name: String) -> ManagedPath {
    ManagedPath("/etc/modules-load.d/kubewright-\(Token.encode(name)).conf")
  }

  private var dropInBytes: [UInt8] { Array("# Made by kubewright: \(reason)\n\(name)\n".utf8) }

  /// The name in /sys/module.
  private var systemName: String { String(name.map { $0 == "-" ? "_" : $0 }) }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add([label, systemName, shownBy ?? "-"], to: "modules", definedBy: Self.observing)
    script.digest(label + ".dropin", Self.dropIn(of: name).path, showingUnless: nil)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    switch observed["state"] {
    // systemd-modules-load fails for built-in modules if the host has no /lib/modules.
    case "builtin": return nil
    case "loaded":
      guard observed["dropin.sha256"] != Digest(of: dropInBytes).hex else { return nil }
      return change(context.entry == nil ? .create : .update, "load at boot")
    default: return change(.create, "load now and at boot")
    }
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    let words = Shell.command([systemName, shownBy ?? "-"])
    return "module_state \(words) && [ \"$module\" != absent ] || modprobe "
      + "\(Shell.quote(name)) || return 1\n"
      + "module_state \(words)\n"
      + "[ \"$module\" = loaded ] || return 0\n"
      + Self.dropIn(of: name).write(dropInBytes, mode: 0o644, owner: "root", group: "root")
  }

  package static func removal(of entry: ManifestEntry) -> String {
    dropIn(of: entry.id.name).removal(entry)
  }

  private static let observing = Shell.library(PackageResources.modules_sh)
}
