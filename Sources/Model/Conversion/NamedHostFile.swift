// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// A file on the old hosts that a flag names; the component does not start without it.
struct NamedHostFile {
  /// The component's spec path: `controlPlane.apiServer`, or the kubelet of a host or a group.
  let component: SpecPath
  let flag: Flag

  init?(_ flag: Flag, of component: SpecPath) {
    guard flag.value.hasPrefix("/"), flag.name.contains(/file|conf/), flag.name != "log-file",
      !flag.name.hasSuffix("-dir"), flag.name != "resolv-conf",
      // Each host generates its own files there.
      !["/run/", "/var/run/", "/proc/", "/sys/"].contains(where: flag.value.hasPrefix)
    else { return nil }
    self.component = component
    self.flag = flag
  }

  /// Adds an entry of `system.files`, so that `validate` asks for a copy.
  ///
  /// Each host gets its own entry, because a host's list would replace that of its group.
  func add(to draft: inout SpecDraft) {
    guard draft.has(component["flags"][flag.name]) else { return }
    let copy: String = "host-files" + flag.value
    for host in HostConverter.hostPaths(in: draft) where runs(on: host, draft) {
      draft.add(
        host["system"]["files"],
        ["path": .string(flag.value), "from": .string(copy)],
        from: nil,
        .kept
      )
    }
    draft.remark(flag.source, "copy that file to \(copy), beside the spec")
  }

  private func runs(on host: SpecPath, _ draft: SpecDraft) -> Bool {
    let roles: [Role] = HostConverter.roles(of: host, in: draft)
    if component == SpecPath("etcd") { return roles.contains(.etcd) }
    if component.steps.first == SpecDraft.controlPlane.steps.first {
      return roles.contains(.controlPlane)
    }
    let group: String = draft.value(at: host["group"])?.string ?? ""
    let holders: [SpecPath] = [host, SpecPath("groups", group), SpecPath("hostDefaults")]
    return roles.contains(.worker)
      && (holders.contains { $0["kubelet"] == component }
        || component == SpecDraft.network["proxy"])
  }
}
