// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import FoundationEssentials
import Operations
import Platform
import Spec
import Values

struct BackupCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup",
    abstract: "Save etcd, the keys and the spec in one encrypted file.",
    discussion: """
      The file is all that `kubewright restore` needs, also on new hosts. It has the format of age, \
      so you can open it without Kubewright: age --decrypt FILE | tar --extract --gzip
      """
  )

  static let runName: String? = "backup"

  @OptionGroup var arguments: SpecArguments
  @OptionGroup var passphrase: PassphraseOptions

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp(
      "Write this file, or NAME-DATE.backup in this folder (default: here).",
      valueName: "path"
    )
  )
  var output: String?

  func run(_ console: Console) async throws {
    let spec = arguments.spec
    try await spec.session(console, needsRelease: false) { session in
      let secret = try passphrase.new()
      let name = "\(session.cluster.name)-\(Timestamp.now().basic).backup"
      var isFolder = false
      if let output { _ = FileManager.default.fileExists(atPath: output, isDirectory: &isFolder) }
      let path = output.map { isFolder ? "\($0)/\(name)" : $0 } ?? name
      try await BackupOperation(session, spec: spec.path).run(to: path, passphrase: secret)
      await console.out(path)
    }
  }
}
