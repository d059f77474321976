// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Essentials
import Operations
import Planner
import Platform
import Spec
import Values

struct RestoreCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore",
    abstract: "Restore a cluster from a backup, a snapshot, or one surviving etcd member.",
    discussion: """
      Works on the same hosts, and on new ones with other names and addresses: edit the spec \
      first. It validates the data while the cluster runs, shows a plan, and asks. Everything in \
      the API that is newer than the data is lost. A backup's volumes go back in time too: their \
      pods restart, and their files are set aside. Other pods on surviving hosts keep running. If \
      a claim's local volume is missing afterwards, the exit code is 1.

        kubewright restore my-cluster.backup   # also restores the spec and the keys
        kubewright restore s3:https://…        # likewise, from offsite.repository
        kubewright restore etcd-DATE.db        # likewise, beside its etcd-DATE.state
        kubewright restore --from node-2       # the others are permanently lost
        kubewright restore --from node-2 \\
          --snapshot /var/lib/etcd-snapshots/etcd-20261218T155103Z.db

      If the cluster works and only your own machine was lost, you need only the keys:

        kubewright restore my-cluster.backup --keys-only
      """
  )

  static let runName: String? = "restore"

  @Argument(
    help: ArgumentHelp(
      "A file of `kubewright backup`, REPOSITORY[@TIME], or a snapshot beside its .state file.",
      valueName: "backup"
    )
  )
  var backup: String?

  @Option(
    help: ArgumentHelp("Use the data of the etcd member on this host instead.", valueName: "name"),
    completion: Completions.hosts
  )
  var from: String?

  @Option(
    help: ArgumentHelp(
      "With --from: a snapshot there, as `kubewright etcd snapshots` lists it.",
      valueName: "path"
    )
  )
  var snapshot: String?

  @Flag(help: "Restore only the state directory, and leave the hosts and their data alone.")
  var keysOnly = false

  @Flag(help: "Leave the data of volumes as it is, even if the backup has it.")
  var withoutVolumes: Bool = false

  @Flag(help: "Validate the data and show the plan, but change nothing.")
  var dryRun: Bool = false

  @Flag(help: "Start over, even if the last restore was the same; this discards later writes.")
  var again: Bool = false

  @Flag(help: "Roll back an unfinished restore that has stopped the cluster.")
  var undo: Bool = false

  @OptionGroup var spec: SpecOptions
  @OptionGroup var passphrase: PassphraseOptions

  @Flag(name: .shortAndLong, help: "Replace the cluster's data without asking.")
  var yes = false

  @OptionGroup var lock: LockOption

  @OptionGroup var tolerated: TolerateOption

  @OptionGroup var detail: VerboseOption

  var restartFlag: String? { again ? "--again" : nil }

  func validate() throws {
    guard [keysOnly, dryRun, again, undo].count(where: \.self) < 2 else {
      throw ValidationError("choose one of --keys-only, --dry-run, --again and --undo")
    }
    guard !undo || backup == nil && from == nil else {
      throw ValidationError("--undo takes neither a backup nor --from")
    }
    guard undo || (backup == nil) != (from == nil) else {
      let both: String = backup == nil ? "" : ", but not both"
      throw ValidationError("name a backup, or a surviving member with --from\(both)")
    }
    guard !keysOnly || backup != nil else {
      throw ValidationError("--keys-only needs a backup")
    }
    guard snapshot == nil || from != nil else {
      throw ValidationError("name the snapshot's host too, with --from")
    }
  }

  func run(_ console: Console) async throws {
    await detail.apply(to: console)
    guard !undo else { return try await bringPreviousData(console) }
    guard let backup else {
      return try await restore(RestoreInput(host: from ?? "", snapshot: snapshot), console)
    }
    let origin: Origin =
      try OffsiteSource(backup).map(Origin.repository) ?? .files(RestoreFiles(backup), name: backup)
    let secret = try passphrase.existing()
    try await SecretDirectory.with(besideSpec: spec.path) { directory in
      let (kind, input) = try await unpack(origin, into: directory, secret, console)
      func restoreBackup() async throws {
        try await restore(
          input(),
          in: directory,
          sharingWith: kind == .pair ? secret : nil,
          console
        )
      }
      if dryRun, access(spec.path, F_OK) != 0 {
        throw Failure(
          .invalidInput,
          "a dry run needs \(spec.path), and writes no file",
          remedy: "run it once without --dry-run: that only writes the spec and its files"
        )
      }
      guard !dryRun else { return try await restoreBackup() }
      let saved = SavedFiles(in: directory, besideSpec: spec.path)
      for line in try saved.bringBack() { await console.say(line) }
      if access(spec.path, F_OK) != 0 {
        try Checkout(ofSpec: spec.path).ignoreSecrets()
        let text: Data = try Data(contentsOf: URL(filePath: "\(directory)/cluster.yaml"))
        try AtomicFile.write(Array(text), to: spec.path)
        await console.say("\(spec.path) was restored from the backup")
        // Nobody has seen this spec yet, and its hosts may be those of a cluster that still runs.
        guard keysOnly else {
          throw Failure(
            .preflight,
            "the cluster is not restored yet",
            why: "\(spec.path) lists the hosts as they were at the time of the backup",
            remedy: "if they have other addresses now, edit them and controlPlane.endpoint; then "
              + "run the same command again"
          )
        }
      }
      guard keysOnly else { return try await restoreBackup() }
      try await spec.session(console, locking: lock, needsRelease: false, addresses: .unneeded) {
        session in
        try await session.withDirectory(for: "restore") { session in
          try ClusterBackup.bringKeys(
            from: directory,
            to: session.state,
            for: session.cluster.hosts,
            keepsMachines: true
          )
        }
        await console.say("the keys were restored to \(session.state.path); see `kubewright plan`")
      }
    }
  }

  private enum Origin {
    case files(RestoreFiles, name: String)
    case repository(OffsiteSource)
  }

  /// Puts the keys and the spec into `directory`; `input` adds the data, and needs a spec.
  private func unpack(
    _ origin: Origin,
    into directory: String,
    _ secret: Sensitive,
    _ console: Console
  ) async throws -> (kind: RestoreFiles.Kind, input: () async throws -> RestoreInput) {
    switch origin {
    case .files(let files, let name):
      let (kind, volumes) =
        try await files.unpack(into: directory, passphrase: secret, needsData: !keysOnly)
      func input() throws -> RestoreInput {
        var input = try RestoreInput(backup: name, unpackedIn: directory, kind: kind)
        if !withoutVolumes { input.volumes = volumes }
        return input
      }
      return (kind, input)
    case .repository(let copies):
      let reader: OffsiteReader = try await spec.reader(of: copies, console)
      try await reader.unpackKeys(into: directory, passphrase: secret)
      func input() async throws -> RestoreInput {
        let state: StateDirectory? = again ? nil : try await spec.state(console)
        return try await reader.input(
          in: directory,
          withVolumes: !withoutVolumes,
          continuing: state
        )
      }
      return (.pair, input)
    }
  }

  /// Restores the cluster and, with `secret`, shares the state again, so that the copies on new
  /// hosts include the credentials.
  private func restore(
    _ input: RestoreInput,
    in directory: String? = nil,
    sharingWith secret: Sensitive? = nil,
    _ console: Console
  ) async throws {
    try await spec.session(
      console,
      locking: lock,
      addresses: .restoring(backup: directory),
      from: .validFileOrSameHosts
    ) {
      session in
      let operation = RestoreOperation(
        session.tolerating(tolerated.names),
        from: input,
        timeout: spec.healthLimit,
        mayContinue: !again
      )
      if secret != nil, try session.state.shared() == nil {
        await console.say("note: the restore shares the state again, with the same passphrase")
      }
      guard dryRun else {
        let outcome = try await operation.run { try await console.agrees(to: $0, yes) }
        if case .applied = outcome, let secret, let directory, try session.state.shared() == nil {
          // Only warn on failure: an error would make people repeat a restore that has succeeded.
          do { try await SharedState(session).resume(from: directory, passphrase: secret) } catch {
            await console.say("warning: you still need to run `kubewright state share`: \(error)")
          }
        }
        if let warning = try session.keylessCopies() { await console.say(warning) }
        // A copy needs the shared state.
        let tried: ApplyOperation.Outcome =
          try await session.state.shared() == nil
          ? outcome : OffsiteTrial(session, timeout: spec.healthLimit).adding(to: outcome)
        return try await tried.report(.text, console, achieved: "has restored etcd's data")
      }
      try await operation.dryRun { await console.out(plan: RestoreText.lines($0)) }
      await console.say("this was a dry run: nothing was changed")
    }
  }

  private func bringPreviousData(_ console: Console) async throws {
    try await spec.session(
      console,
      locking: lock,
      addresses: .restoring(backup: nil),
      from: .validFileOrSameHosts
    ) { session in
      try await UndoOperation(session, timeout: spec.healthLimit).run { steps in
        for line in StepText.lines(steps) { await console.say(line.text) }
        try await console.require("Roll \(session.cluster.name) back to its previous data?", yes)
      }
    }
  }
}
