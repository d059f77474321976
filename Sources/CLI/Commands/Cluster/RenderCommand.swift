// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Operations
import Spec
import Values

struct RenderCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "render",
    abstract: "Write everything that each host should have to a directory, and change no host.",
    discussion: """
      DIR/hosts/NAME/rootfs has the files as on the host, and DIR/hosts/NAME/apply.sh is the \
      script that up would send. Facts about the hosts come from the state directory, where up \
      records them, from --facts, or else from the hosts. The output holds secrets, and git \
      ignores it. If the state directory has no keys yet, those in the output are samples, and \
      are not kept.

      With --format cloud-init, DIR/groups/NAME has the user data of each group with `join`, for \
      cloud-init and as plain sh. For EKS, DIR/hosts/NAME/user-data makes EC2 instances workers: \
      at every boot, they run `kubewright up` for themselves. They fetch the static binary \
      (scripts/static builds it) from a mirror of the spec or from --program, and check its digest.
      """
  )

  enum Format: String, ExpressibleByArgument, CaseIterable {
    case tree
    case script
    case cloudInit = "cloud-init"
  }

  @OptionGroup var arguments: SpecArguments

  @Option(name: .shortAndLong, help: ArgumentHelp("Where to write.", valueName: "dir"))
  var output: String

  @OptionGroup var facts: FactsOption

  @Option(help: "tree (files and scripts), script (scripts only) or cloud-init (user data).")
  var format: Format = .tree

  @Option(
    help: ArgumentHelp(
      "Where instances get Kubewright: a URL, or a path if their image has it.",
      valueName: "url|path"
    )
  )
  var program: String?

  @OptionGroup var lock: LockOption

  func validate() throws {
    guard let program else { return }
    guard format == .cloudInit else {
      throw ValidationError("--program needs --format cloud-init")
    }
    guard ["/", "http://", "https://"].contains(where: program.hasPrefix),
      program.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F })
    else { throw ValidationError("--program must be an http or https URL, or an absolute path") }
  }

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, locking: lock, addresses: facts.addresses) {
      session in
      try await session.withDirectory(for: "render") { try await render($0, console) }
    }
  }

  private func render(_ session: ClusterSession, _ console: Console) async throws {
    let operation = RenderOperation(session, to: output)
    guard format == .cloudInit else {
      let result = try await operation.run(facts: facts.read(), isScriptOnly: format == .script)
      if let file = operation.encryptedFiles.first {
        await console.say("warning: scripts and secret files are left out: \(file) is encrypted")
      } else {
        await console.say("warning: \(output)/hosts holds secrets: do not publish it")
      }
      if result.hasSampleKeys {
        await console.say(
          "\(session.state.path) has no keys, so the output has sample keys that `up` will not use"
        )
      }
      return await console.out("\(output)/hosts: \(counted(result.hosts, "host"))")
    }
    guard session.cluster.openGroups.isEmpty else {
      for (name, text) in try await JoinDataOperation(session).run() {
        let path: String = try operation.write(secret: Array(text.utf8), to: name, mode: 0o600)
        await console.out("\(path): \(text.utf8.count) bytes")
      }
      do { try await JoinDataOperation(session).record() } catch let failure as Failure {
        await console.say("warning: `status` will not know of this user data: \(failure.what)")
      }
      return await console.say("warning: these files hold a token: do not publish them")
    }
    for (host, text) in try await UserDataOperation(session).run(program, facts: facts.read()) {
      let path = try operation.write(Array(text.utf8), "user-data", of: host, mode: 0o600)
      await console.out("\(path): \(text.utf8.count) bytes")
    }
  }
}
