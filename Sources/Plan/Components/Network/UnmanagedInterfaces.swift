// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import Spec
import Values

/// Stops NetworkManager from managing a preset's interfaces, whose routes it would remove.
enum UnmanagedInterfaces: Component {
  static func resources(_ context: HostContext) throws -> [StagedResource] {
    let manager = InterfaceManager.networkManager
    let patterns = context.cluster.presets.flatMap(\.unmanagedInterfaces)
    guard context.isWorker, !patterns.isEmpty, context.facts.paths.contains(manager.path) else {
      return []
    }
    let reason = "NetworkManager leaves the interfaces of the pod network alone."
    let devices = patterns.map { "interface-name:\($0)" }.joined(separator: ";")
    let settings = File(
      path: "/etc/NetworkManager/conf.d/80-kubewright-pods.conf",
      text: "# Written by kubewright.\n[keyfile]\nunmanaged-devices+=\(devices)\n",
      reason: reason
    )
    let unit = UnitFile(
      name: "kubewright-unmanaged.service",
      description: "Settings of NetworkManager for the pod network",
      after: [manager.rawValue],
      // NetworkManager may be installed and masked.
      command: [
        "/bin/sh", "-c",
        "! systemctl -q is-active \(manager.rawValue) || systemctl reload \(manager.rawValue)",
      ],
      service: [("Type", "oneshot"), ("RemainAfterExit", "yes")]
    )
    let files: [Resource] = [.file(settings), .file(unit.file(reason: reason))]
    let running = Unit(name: unit.name, dependsOn: files.dependencies, reason: reason)
    return (files + [.unit(running)]).staged(.workers)
  }
}
