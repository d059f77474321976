// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Essentials
import Operations
import Platform
import Spec
import Values

struct BackupCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup",
    abstract: "Save etcd, the keys, the spec and local volumes in one encrypted file.",
    discussion: """
      `kubewright restore` restores the cluster from it, even on new hosts. The pods of a volume \
      pause briefly. If a volume cannot be read, the rest is saved, and the exit code is 1. \
      Keep the manifests \
      and charts that the spec names elsewhere. The file has the format of age, \
      so you can open it without Kubewright, outside git: age --decrypt FILE | tar --extract --gzip
      """
  )

  static let runName: String? = "backup"

  @OptionGroup var arguments: SpecArguments
  @OptionGroup var passphrase: PassphraseOptions

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp(
      "Write this file, or NAME-DATE.backup in this directory (default: here).",
      valueName: "path"
    )
  )
  var output: String?

  @Option(
    help: ArgumentHelp(
      "Afterwards, delete all but this many of the cluster's backups in the directory.",
      valueName: "count"
    )
  )
  var keep: Int?

  @Flag(help: "Leave out the data of volumes, and pause no pod.")
  var withoutVolumes: Bool = false

  @OptionGroup var lock: LockOption

  func validate() throws {
    guard let keep else { return }
    guard keep > 0 else { throw ValidationError("--keep must be at least 1") }
    guard output == nil || isDirectory else {
      throw ValidationError("--keep needs a directory that exists as --output")
    }
  }

  private var isDirectory: Bool { output.flatMap { PathKind(at: $0) } == .directory }

  /// Returns the backups of a cluster that exceed the retention count, never `newest`.
  ///
  /// Only files whose names follow this command's naming pattern are counted.
  static func surplus(among files: [String], of cluster: String, newest: String, keep: Int)
    -> [String]
  {
    let own = files.filter { file in
      let time = file.dropFirst(cluster.count + 1).dropLast(".backup".count)
      return file == "\(cluster)-\(time).backup" && file != newest
        && time.map { $0.isASCII && $0.isNumber ? "0" : $0 } == Array("00000000T000000Z")
    }
    return Array(own.sorted().dropLast(keep - 1))
  }

  func run(_ console: Console) async throws {
    let spec = arguments.spec
    try await spec.session(
      console,
      locking: lock,
      needsRelease: false,
      addresses: .available,
      from: .applied
    ) {
      session in
      let name = "\(session.cluster.name)-\(Timestamp.now().basic).backup"
      let path = output.map { isDirectory ? "\($0)/\(name)" : $0 } ?? name
      let missing: [Failure] = try await BackupOperation(session, spec: spec.path)
        .run(to: path, withVolumes: !withoutVolumes, passphrase: passphrase.new)
      await console.out(path)
      // Delete nothing then: an earlier backup may have the only copy of a volume.
      guard missing.isEmpty else { throw Failures(missing) }
      guard let keep else { return }
      let directory = output ?? "."
      let files = try FileManager.default.contentsOfDirectory(atPath: directory)
      for file in Self.surplus(among: files, of: session.cluster.name, newest: name, keep: keep) {
        try FileManager.default.removeItem(atPath: "\(directory)/\(file)")
        await console.say("deleted \(directory)/\(file)")
      }
    }
  }
}
