// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import ClusterAPI
import Engine
import Facts
import Planner
import Platform
import Spec
import SystemPackage
package import Values

/// Saves a cluster, with the spec and the files that were applied last, in one encrypted file.
package struct BackupOperation: Sendable {
  private let session: ClusterSession
  /// The path of the cluster.yaml.
  private let spec: String

  package init(_ session: ClusterSession, spec: String) {
    self.session = session
    self.spec = spec
  }

  /// - Throws: `Failure`: `invalidInput` for an EKS cluster, `unreachable` if no member of etcd works,
  ///   `state` if a file cannot be written.
  package func run(to path: String, passphrase ask: () throws -> Sensitive) async throws {
    guard session.cluster.manages(.servers) else {
      throw Failure(.invalidInput, "Amazon EKS stores and backs up the data of this cluster")
    }
    // With outdated keys, the backup could not decrypt its own Secrets.
    try session.requireCurrent()
    let servers = try await session.stateReader.probe.each(
      session.cluster.hosts(with: .controlPlane).map(\.name)
    )
    try await session.stateReader.observer(for: .backUp).checkKeys(
      with: servers.compactMapValues { try? $0.get().facts }
    )
    let passphrase: Sensitive = try ask()
    try await session.withDirectory(for: "backup", onlyReads: true) {
      try await Self($0, spec: spec).save(to: path, passphrase: passphrase)
    }
  }

  private func save(to path: String, passphrase: Sensitive) async throws {
    try session.requireCurrent()
    let applied: String? = try session.state.read().runningSpec()?.text
    let text: String = applied ?? session.specText ?? session.cluster.text
    let kept = SavedFiles(in: session.state.path, besideSpec: spec)
    try await SecretDirectory.with(besideSpec: spec) { directory in
      try AtomicFile.write(
        Array(text.utf8),
        to: "\(directory)/\(ClusterBackup.spec)",
        isSynced: false
      )
      for warning in try SavedFiles(in: directory, besideSpec: spec).save(preferring: kept) {
        await session.events(.note(warning))
      }
      try await saveDatabase(to: "\(directory)/\(ClusterBackup.database)")
      await session.events(.phase("encrypt"))
      try await ClusterBackup(path).pack(directory, session.state, passphrase: passphrase)
    }
    // The state directory may be read-only.
    try? session.state.markBackup()
  }

  /// Writes an etcd snapshot to `path`.
  package func saveDatabase(to path: String) async throws {
    await session.events(.phase("save etcd"))
    let clients = try await session.stateReader.recordedControlPlane().clients
    let members = session.cluster.hosts(with: .etcd).map(\.name)
    let file = try FileDescriptor.open(
      path,
      .writeOnly,
      options: [.create, .truncate, .closeOnExec],
      permissions: .ownerReadWrite
    )
    do {
      try await clients.withAnyEtcd(of: members) { etcd in
        try await etcd.snapshot { try file.writeAll($0) }
      }
    } catch {
      try? file.close()
      throw error
    }
    try file.close()
    guard try EtcdSnapshotFile(path).digest() != nil else {
      throw Failure(
        .step,
        "the etcd snapshot arrived damaged",
        remedy: "run the same command again"
      )
    }
  }
}
