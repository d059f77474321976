// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Values

/// Lets services start in the right SELinux domain.
enum SELinux {
  /// Returns the resources without NoNewPrivileges in their units, if the host's policy is old.
  ///
  /// The policy of CentOS 7 may keep such a service in init_t, which may not use the cluster's
  /// ports and files.
  ///
  /// Source: systemd issue 3845.
  static func allowingTransitions(in wanted: [StagedResource], on facts: HostFacts)
    -> [StagedResource]
  {
    guard facts.hasSELinux, facts.systemdVersion <= 219 else { return wanted }
    return wanted.map { (item: StagedResource) -> StagedResource in
      guard case .file(var file) = item.resource, file.path.hasPrefix(UnitFile.directory),
        let content = allowingTransitions(in: file.content)
      else { return item }
      file.previous = file.previous.compactMap { allowingTransitions(in: $0) }
      file.content = content
      return StagedResource(item.stage, .file(file))
    }
  }

  /// Returns nil if the unit does not have the setting.
  private static func allowingTransitions(in content: File.Content) -> File.Content? {
    guard case .open(let bytes) = content else { return nil }
    let text = String(decoding: bytes, as: UTF8.self)
    let changed: String = text.replacing("\nNoNewPrivileges=true\n", with: "\n")
    return changed == text ? nil : .open(Array(changed.utf8))
  }

  /// Returns a drop-in that labels upstream containerd as a container runtime, if `enable_selinux`
  /// is set.
  ///
  /// With the label inherited from its directory, it could not start pods of the type spc_t.
  /// Running `chcon` at each start survives updates and relabeling, and needs no semanage, which
  /// minimal systems lack. Adding the drop-in does not restart containerd.
  ///
  /// Source: containers/container-selinux, container.te and container.fc.
  static func containerdLabel(_ context: HostContext) -> [Resource] {
    let confines: Bool = context.host.runtime.containerd.settings.contains {
      $0.keys.last == "enable_selinux" && $0.value.bool == true
    }
    guard confines, context.facts.hasSELinux, UpstreamContainerd.isUsed(on: context.host)
    else { return [] }
    let file = File(
      path: "\(UnitFile.directory)/containerd.service.d/70-kubewright-selinux.conf",
      text: """
        # Written by kubewright.
        [Service]
        ExecStartPre=-/usr/bin/chcon -t container_runtime_exec_t \(UpstreamContainerd.daemon.name)

        """,
      mode: 0o600,
      reason: "SELinux lets only a container runtime start pods of all types."
    )
    return [.file(file)]
  }
}
