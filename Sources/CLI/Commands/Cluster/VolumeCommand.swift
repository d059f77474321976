// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Operations
import Planner
import Values

struct VolumeCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "volume",
    abstract: "Restore a claim's local volume from a backup, or move it to another host.",
    discussion: """
      The rest of the cluster keeps running. The claim's pods restart, and data that is in the way \
      is set aside.

        kubewright volume shop/data-db-0 --from my-cluster.backup
        kubewright volume shop/data-db-0 --from my-cluster.backup --to node-3  # its host is lost
        kubewright volume shop/data-db-0 --to node-3                           # its host works
      """
  )

  static let runName: String? = "volume"

  @Argument(
    help: ArgumentHelp("The claims, such as all those of one pod.", valueName: "namespace/name")
  )
  var claims: [String]

  @Option(
    help: ArgumentHelp(
      "Take the data from this file, or from REPOSITORY[@TIME].",
      valueName: "backup"
    )
  )
  var from: String?

  @Option(
    help: ArgumentHelp("Put the data on this worker, and bind the claim there.", valueName: "name"),
    completion: Completions.hosts
  )
  var to: String?

  @Flag(help: "Show the plan, but change nothing.")
  var dryRun: Bool = false

  @Flag(name: .shortAndLong, help: "Change the volumes without asking.")
  var yes: Bool = false

  @OptionGroup var spec: SpecOptions
  @OptionGroup var passphrase: PassphraseOptions
  @OptionGroup var lock: LockOption

  func validate() throws {
    guard from != nil || to != nil else {
      throw ValidationError("name a backup with --from, a host with --to, or both")
    }
  }

  func run(_ console: Console) async throws {
    var request = try VolumeOperation.Request(claims: claims, to: to)
    if let copies = try from.flatMap(OffsiteSource.init) {
      request.source = .repository(try await spec.reader(of: copies, console))
    } else if let from {
      let files = try RestoreFiles(from)
      let secret: Sensitive = try passphrase.existing()
      request.source = try await SecretDirectory.with(besideSpec: spec.path) {
        .file(try await files.unpack(into: $0, passphrase: secret, needsData: false).volumes)
      }
    }
    try await spec.session(
      console,
      locking: lock,
      needsRelease: false,
      addresses: .available,
      from: .applied
    ) { [request] session in
      try await VolumeOperation(session, request, timeout: spec.healthLimit).run { change in
        await console.out(plan: change.lines)
        guard !dryRun else { return false }
        if !change.isEmpty { try await console.require("Apply this plan?", yes) }
        return true
      }
      if dryRun { await console.say("this was a dry run: nothing was changed") }
    }
  }
}
