// SPDX-License-Identifier: Apache-2.0

package import Artifacts
import BackupFiles
import Catalog
import Components
package import Engine
import Essentials
import PKI
import Planner
import Platform
package import Spec
package import Values

/// Reads what hosts have sent to a repository; offsite.sh writes it.
package struct OffsiteReader: Sendable {
  package private(set) var source: OffsiteSource
  private let program: String
  private let variables: [String: Sensitive]
  let events: EventSink

  /// Takes the credentials of `cluster` if the repository is its own, and else the environment's.
  package init(
    _ source: OffsiteSource,
    for cluster: ClusterSpec?,
    artifacts: ArtifactStore,
    events: @escaping EventSink,
    progress: @escaping ArtifactEventSink
  ) async throws {
    self.source = source
    self.events = events
    if let own = cluster?.offsite, own.repository == source.repository,
      let path = own.credentialsFile, access(path, F_OK) == 0,
      let file = cluster?.namedFiles.first(where: { $0.path == path })
    {
      variables = try OffsiteCredentials(own, in: UserFiles(reading: [file])).variables
    } else {
      variables = [:]
    }
    do {
      program = try await artifacts.path(
        of: .restic,
        release: cluster?.kubernetes.version ?? .unspecified,
        pins: cluster?.pins ?? Pins(),
        sources: cluster?.artifacts.sources.map(ArtifactSource.init) ?? [.published],
        progress: progress
      )
    } catch var failure as Failure where cluster == nil && failure.kind == .artifact {
      // A new machine without the internet has no spec yet that could name a directory.
      let path: String = ProcessInfo.processInfo.environment["PATH"] ?? ""
      let found: String? = Files.executable("restic", in: path)
      failure.remedy = found == nil ? "install restic 0.17 or newer in PATH" : nil
      guard let found else { throw failure }
      await events(.note("warning: \(found) is used, because \(failure)"))
      program = found
    }
  }

  func restic(_ part: Repository.Part, _ password: Sensitive) -> Restic {
    Restic(
      program: program,
      url: source.repository.url(of: part),
      password: password,
      variables: variables
    )
  }

  /// Fills the new directory `directory` with the newest keys, and their spec.
  ///
  /// They open all earlier copies too, because the state keeps retired keys.
  package func unpackKeys(into directory: String, passphrase: Sensitive) async throws {
    await events(.phase("read the keys"))
    let keys: Restic = restic(.keys, OffsiteKey.publicPassword)
    guard let newest = Self.newestKeys(among: try await keys.snapshots()) else {
      throw Failure(
        .invalidInput,
        "\(source.repository) has no copies of a cluster",
        remedy: "name it exactly as offsite.repository did"
      )
    }
    let file: String = "\(directory)/state.age"
    try await keys.save(newest, to: file)
    try await ClusterBackup(file).unpack(into: directory, passphrase: passphrase)
  }

  /// A host may have missed the last version, and after a restore the versions may begin again.
  static func newestKeys(among all: [Restic.Snapshot]) -> Restic.Snapshot? {
    all.filter { $0.tags["cluster"] == all.first?.tags["cluster"] }.max { $0.version < $1.version }
  }

  /// Adds etcd's data to the keys in `directory`, and returns it with the volumes of its workers.
  ///
  /// A repeated restore keeps its copies, although the restored hosts may have sent newer ones.
  package func input(in directory: String, withVolumes: Bool, continuing state: StateDirectory?)
    async throws -> RestoreInput
  {
    var reader: Self = self
    if source.limit == nil, case .backup(let name, _)? = try state?.read().recentRestore?.source,
      let earlier = try OffsiteSource(name), earlier.repository == source.repository
    {
      reader.source = earlier
      await events(
        .note(
          "this takes \(earlier), like the last restore; --again takes the newest copies, and "
            + "discards later writes"
        )
      )
    }
    let saved = StateDirectory(unpackedIn: directory)
    let key: OffsiteKey = try Self.key(in: saved)
    let data: Restic.Snapshot = try await reader.saveData(to: directory, key)
    let workers: [String] = try saved.read().workers()
    let volumes: BackupVolumes? =
      withVolumes ? try await OffsiteVolumes(reader: reader, key: key).all(on: workers) : nil
    reader.source.limit = ([data.time] + (volumes?.saved.copies.map(\.time) ?? [])).max()
    var input = try RestoreInput(backup: "\(reader.source)", unpackedIn: directory, kind: .pair)
    input.volumes = volumes
    input.hasLaterKeys = data.version != SharedState.version(in: directory)
    return input
  }

  private func saveData(to directory: String, _ key: OffsiteKey) async throws -> Restic.Snapshot {
    let etcd: Restic = restic(.etcd, key.password(of: .etcd))
    let all: [Restic.Snapshot] = try await etcd.snapshots()
    guard let chosen = all.first(where: { source.includes($0.time) }) else {
      throw Failure(
        .invalidInput,
        "\(source) has no copy of etcd's data",
        why: all.last.map { "the oldest is from \($0.time)" }
      )
    }
    await events(.phase("read etcd's data of \(chosen.time)"))
    try await etcd.save(chosen, to: "\(directory)/\(ClusterBackup.database)")
    return chosen
  }

  static func key(in state: StateDirectory) throws -> OffsiteKey {
    guard let key = try PKIStore(directory: state.pki).offsiteKey() else {
      throw Failure(
        .state,
        "this cluster has no key for a repository, so it has sent no copies",
        remedy: "if another operator has set `offsite`, run `kubewright state pull`"
      )
    }
    return key
  }
}

extension Restic.Snapshot {
  /// The version of the shared state when it was sent.
  fileprivate var version: Int { Int(tags["version"] ?? "") ?? 0 }
}

extension StateRecord {
  /// The last restore, if it is unfinished or of the last day; a later one is for another mishap.
  fileprivate var recentRestore: RestoreRecord? {
    let yesterday: String = Timestamp.now().advanced(bySeconds: -86_400).basic
    return unfinishedRestore ?? lastRestore.flatMap { $0.stamp > yesterday ? $0 : nil }
  }

  /// The listed workers, and the members of open groups.
  fileprivate func workers() throws -> [String] {
    (try appliedSpec()?.hosts(with: .worker).map(\.name) ?? [])
      + hosts.filter { $0.membership != nil }.map(\.name)
  }
}
