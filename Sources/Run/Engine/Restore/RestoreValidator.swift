// SPDX-License-Identifier: Apache-2.0

import Components
package import Planner
import Resources
import Spec
import Transport
import Values

/// Creates the restored data next to the running cluster's data, and validates it with etcd.
package struct RestoreValidator: Sendable {
  private let observedState: ObservedState
  private let record: RestoreRecord
  private let restorer: Restorer
  private let fleet: Fleet

  package init(_ observedState: ObservedState, _ record: RestoreRecord, _ stateReader: StateReader)
  {
    self.observedState = observedState
    self.record = record
    fleet = stateReader.fleet
    restorer = Restorer(observedState: observedState, stateReader: stateReader)
  }

  /// Returns the report of an interrupted run, if its data is still there; its source may be gone.
  package func earlierReport() async throws -> RestoreDataReport? {
    guard let seed = fleet[record.seed] else { return nil }
    return RestoreDataReport(try await run(.report, [], on: seed))
  }

  /// `upload` is the snapshot of a backup on this machine, with its size in bytes.
  /// - Throws: `Failure` or `Failures` if the data is missing or damaged, or a member lacks room.
  package func validate(upload: (file: String, size: Int)?) async throws -> RestoreDataReport {
    guard let seed = fleet[record.seed] else {
      throw Failure(.internalError, "there is no connection to \(record.seed)")
    }
    let size: Int = (upload?.size ?? 0) / 1024
    let answer: String = try await run(
      .begin,
      ["\(size)", observedState.restore?.id ?? "-"],
      on: seed
    )
    var snapshot: [String] = []
    if case .snapshot(_, let path) = record.source { snapshot = [path] }
    if case .backup(_, let digest) = record.source, let upload {
      guard let path = EtcdRestore.uploads(for: record.id).first(where: { "\($0)\n" == answer })
      else {
        throw failure(on: record.seed, why: "the host reported no directory for the data")
      }
      try await seed.transport.upload(file: upload.file, to: path, digest: digest, mode: 0o600) {
        _ in
      }
      snapshot = [path]
    }
    guard let report = RestoreDataReport(try await run(.validate, snapshot, on: seed)) else {
      throw failure(on: record.seed, why: "the response from etcd is incomplete")
    }
    _ = try await fleet.all(of: observedState.names(with: .etcd).filter { $0 != record.seed }) {
      try await run(.room, ["\(report.sizeKiB)"], on: $0)
    }
    return report
  }

  /// Removes the new data and, if `withBinaries` is set, the uploaded binaries, even in a cancelled
  /// run.
  package func discard(withBinaries: Bool) async {
    let sent: [String: [Binary]] =
      withBinaries && observedState.restore == nil ? observedState.newBinaries : [:]
    let work = Task {
      try await fleet.each(of: [record.seed] + sent.keys) { member in
        let files: [String] = sent[member.spec.name, default: []].map {
          HostScript.cachePath($0.digest)
        }
        return try await run(.discard, files, on: member)
      }
    }
    for (host, failure) in (try? await work.value)?.failures() ?? [:] {
      await restorer.stateReader.events(
        .note(
          "warning: \(host) keeps the temporary validation files: \(failure.why ?? failure.what)"
        )
      )
    }
  }

  private func run(_ work: EtcdRestore.Work, _ arguments: [String], on member: Fleet.Member)
    async throws -> String
  {
    let script: String = record.scripts(observedState).script(work, arguments)
    let result: ScriptResult = try await restorer.result(of: script, on: member)
    switch result.exitCode {
    case 0: return result.standardOutput
    case EtcdRestore.missingExitCode:
      throw Failure(
        .preflight,
        host: member.spec.name,
        arguments.isEmpty ? "this host has no etcd data" : "\(record.source.title) is not there",
        remedy: arguments.isEmpty
          ? Remedy("\(.nameSurvivor)")
          : Remedy(
            "\(.nameSurvivor), without --snapshot; or a file from `kubewright etcd snapshots`"
          )
      )
    default: throw failure(on: member.spec.name, why: result.standardError)
    }
  }

  private func failure(on host: String, why: String) -> Failure {
    Failure(
      .preflight,
      host: host,
      "cannot restore \(record.source.title)",
      why: why.split(separator: "\n").joined(separator: "\n"),
      remedy: "fix the cause, or choose other data: `kubewright etcd snapshots` lists snapshots"
    )
  }
}
