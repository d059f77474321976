// SPDX-License-Identifier: Apache-2.0

import Resources
package import Spec
import Values

/// Runs `kubewright maintain` on a control plane.
///
/// The service gets the spec, its files and the keys from the shared state.
package enum MaintenanceService: Component {
  private static let directory: String = "/var/lib/kubewright-maintenance"
  private static let unit: String = "kubewright-maintain.service"

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard let service = context.cluster.maintenance.service, service.host == context.host.name
    else { return [] }
    func secret(_ name: String, from path: String, reason: String) throws -> Resource {
      let bytes: Sensitive = Sensitive(try context.userFiles.bytes(of: path))
      return .file(
        File(path: "\(directory)/\(name)", content: .secret(bytes), mode: 0o600, reason: reason)
      )
    }
    let reason: String = "Admits and removes machines, renews certificates and installs patches."
    let command: [String] = [
      "\(Layout.binaries)/kubewright", "maintain", "--file", "\(directory)/cluster.yaml",
      "--identity-file", "\(directory)/key", "--passphrase-file", "\(directory)/passphrase",
    ]
    let file: UnitFile = UnitFile(
      name: unit,
      description: "Maintenance of the cluster",
      after: ["network-online.target"],
      wants: ["network-online.target"],
      command: command,
      service: UnitFile.alwaysRestarted + [
        ("UMask", "0077"), ("Environment", "HOME=/root XDG_CACHE_HOME=\(directory)/cache"),
      ]
    )
    let files: [Resource] = [
      try context.binary("kubewright", reason: reason),
      try secret("key", from: service.identityFile, reason: "The service logs in to the hosts."),
      try secret("passphrase", from: service.passphraseFile, reason: "Opens the shared state."),
      .file(
        File(
          path: "\(directory)/cluster.yaml",
          text: firstSpec(context),
          mode: 0o600,
          reason: "Tells the service where to find the shared state at its first start."
        )
      ),
      .file(file.file(reason: reason)),
    ]
    let home: Directory = Directory(
      path: directory,
      mode: 0o700,
      ownsContents: true,
      reason: "The state directory of the service, with the keys of the CAs."
    )
    let running: Unit = Unit(name: unit, dependsOn: files.dependencies, reason: reason)
    return ([.directory(home)] + files + [.unit(running)]).staged(.prepare)
  }

  /// Returns the minimal spec with which the service finds the shared state at its first start.
  ///
  /// Its patch version is always 0, so that a patch upgrade does not change the file and restart
  /// the service that runs the upgrade.
  private static func firstSpec(_ context: HostContext) -> String {
    """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: "\(context.cluster.name)"}
    spec:
      kubernetes: {version: v\(context.minor).0}
      hosts:
        - {name: "\(context.host.name)", nodeIP: "\(context.host.nodeIP)", roles: [etcd, control-plane]}

    """
  }

  /// Returns the warning for a plan that puts the service on a host for the first time.
  package static func warning(from previous: ClusterSpec?, to cluster: ClusterSpec) -> String? {
    guard let host = cluster.maintenance.service?.host, previous?.maintenance.service?.host != host
    else { return nil }
    return
      "maintenance.service puts the keys of the CAs, and an SSH key for all hosts, on \(host); "
      + "the service starts its work after `kubewright state share`"
  }
}
