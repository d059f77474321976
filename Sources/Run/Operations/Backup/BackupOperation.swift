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

  /// Returns why volumes are missing from the file, which has everything else.
  /// - Throws: `Failure`: `invalidInput` for an EKS cluster, `unreachable` if no member of etcd works,
  ///   `state` if a file cannot be written.
  package func run(to path: String, withVolumes: Bool, passphrase ask: () throws -> Sensitive)
    async throws -> [Failure]
  {
    guard session.cluster.manages(.servers) else {
      throw Failure(.invalidInput, "Amazon EKS stores and backs up the data of this cluster")
    }
    // Fail before the user types a passphrase; `withSnapshot` makes the check that counts.
    try await requireKeys(of: controlPlanes())
    let passphrase: Sensitive = try ask()
    var failures: [Failure] = []
    try await SecretDirectory.with(besideSpec: spec) { directory in
      try await withSnapshot(in: directory) { current in
        func save(_ volumes: inout VolumeCopies) async throws {
          try await Self(current, spec: spec).pack(directory, &volumes, to: path, passphrase)
        }
        guard withVolumes else {
          var none = VolumeCopies(events: session.events)
          return try await save(&none)
        }
        failures = try await VolumeCopies.with(
          current,
          admit: { try Self.requireRoom(for: $0, at: path) },
          save
        )
      }
    }
    return failures
  }

  private static func requireRoom(for size: DataSize, at path: String) throws {
    guard let free = Disk.freeSpace(beside: path), free < size else { return }
    throw Failure(
      .state,
      "the volumes have \(size), and the disk of \(path) has \(free) free",
      remedy: "name another place with --output, or leave them out with --without-volumes"
    )
  }

  /// Writes an etcd snapshot into `directory`, and gives `save` a session whose keys decrypt it.
  ///
  /// Another operator may replace keys at any moment. Runs share a key before any API server uses
  /// it, and keep retired keys, so the state from after the snapshot has all keys that it needs.
  package func withSnapshot(in directory: String, _ save: (ClusterSession) async throws -> Void)
    async throws
  {
    try await session.withDirectory(for: "backup", onlyReads: true) { locked in
      try locked.requireCurrent()
      let before = Self(locked, spec: spec)
      try await before.saveDatabase(to: "\(directory)/\(ClusterBackup.database)")
      let servers: [String: HostFacts] = try await before.controlPlanes()
      let after: ClusterSession = try await locked.current(isLocked: true)
      try await Self(after, spec: spec).requireKeys(of: servers)
      try await save(after)
    }
  }

  /// Returns the facts of the control planes that answer.
  private func controlPlanes() async throws -> [String: HostFacts] {
    try await session.stateReader.probe.each(session.cluster.hosts(with: .controlPlane).map(\.name))
      .compactMapValues { try? $0.get().facts }
  }

  /// Checks that the state has the keys of these control planes; a copy of it may be outdated.
  private func requireKeys(of servers: [String: HostFacts]) async throws {
    try session.requireCurrent()
    guard try !servers.isEmpty || session.state.shared() == nil else {
      throw Failure(
        .unreachable,
        "no control plane answers, so the backup might lack the keys of its own Secrets",
        why: "another operator may have replaced them",
        remedy: "bring a control plane back; until then, `kubewright etcd snapshot` saves the data"
      )
    }
    try await session.stateReader.observer(for: .backUp).checkKeys(with: servers)
  }

  private func pack(
    _ directory: String,
    _ volumes: inout VolumeCopies,
    to path: String,
    _ passphrase: Sensitive
  ) async throws {
    let applied: String? = try session.state.read().runningSpec()?.text
    let text: String = applied ?? session.specText ?? session.cluster.text
    let kept = SavedFiles(in: session.state.path, besideSpec: spec)
    try AtomicFile.write(
      Array(text.utf8),
      to: "\(directory)/\(ClusterBackup.spec)",
      isSynced: false
    )
    for warning in try SavedFiles(in: directory, besideSpec: spec).save(preferring: kept) {
      await session.events(.note(warning))
    }
    await session.events(.phase("encrypt"))
    try await ClusterBackup(path).pack(directory, session.state, &volumes, passphrase: passphrase)
    // The state directory may be read-only.
    try? session.state.markBackup()
  }

  private func saveDatabase(to path: String) async throws {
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
