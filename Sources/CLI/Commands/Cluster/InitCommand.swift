// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Artifacts
import Catalog
import Conversion
import Essentials
import Operations
import Platform
import Spec
import Transport
import Values

struct InitCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "init",
    abstract: "Write a cluster.yaml for your hosts, or print a commented example.",
    discussion: """
      With hosts, this logs in to each and writes cluster.yaml; the hosts stay as they are. The \
      first three run etcd and the control plane, or the first alone if there are fewer. All are \
      workers. If SSH does not know their host keys, this shows the keys and asks.

        kubewright init ubuntu@192.0.2.11 ubuntu@node-2:2222 'ubuntu@[2001:db8::13]:22'

      With --from, it converts the files of k0sctl, kubeadm, k3s, RKE2 or kubespray, names what it \
      cannot carry over, and connects to no host. If the files list no hosts, name them too.

        kubewright init --from k0sctl.yaml
        kubewright init --from server.yaml --from agent.yaml ubuntu@node-1 ubuntu@node-2

      Without hosts or --from, it prints an example that explains every key.
      """
  )

  @Option(
    help: ArgumentHelp(
      "Print this example: \(SpecExample.names.joined(separator: ", ")).",
      valueName: "name"
    )
  )
  var example: String?

  @Option(
    help: ArgumentHelp("Convert this file or directory; repeat it for more.", valueName: "path")
  )
  var from: [String] = []

  @Option(help: "Convert with the defaults of k3s or rke2 (default: as keys and paths suggest).")
  var tool: String?

  @Option(
    name: .customLong("kubernetes"),
    help: ArgumentHelp(
      "Install this release of Kubernetes (default: \(Catalog.standard.proven); with hosts, its newest patch, or the newest release that they can run).",
      valueName: "version"
    )
  )
  var release: String?

  @Option(help: "Give the cluster this name (default: my-cluster).")
  var name: String?

  @Option(
    name: .shortAndLong,
    help: "Write the spec to this file (default: $KUBEWRIGHT_SPEC, or cluster.yaml)."
  )
  var file: String?

  @Option(name: .shortAndLong, help: ArgumentHelp("Log in with this key.", valueName: "file"))
  var identityFile: String?

  @Option(
    name: [.customShort("J"), .long],
    help: ArgumentHelp("Connect through these jump hosts, as ssh -J does.", valueName: "hosts")
  )
  var jump: String?

  @Option(
    help: ArgumentHelp("Use this SSH configuration instead of ~/.ssh/config.", valueName: "file")
  )
  var sshConfig: String?

  @Option(help: ArgumentHelp("Wait this long for slow hosts.", valueName: "seconds"))
  var timeout: Int?

  @Argument(help: HostArguments.help)
  var hosts: [String] = []

  private static let ignoreNote: String =
    "note: .gitignore keeps these out of git: keys, backups, passwords, *.kubeconfig"

  func validate() throws {
    _ = try (version(), HostArguments.parse(hosts))
    if let example, !SpecExample.names.contains(example) {
      throw ValidationError(
        "there is no example '\(example)'; choose one of: \(SpecExample.names.joined(separator: ", "))"
      )
    }
    guard example == nil || hosts.isEmpty else {
      throw ValidationError("--example cannot be combined with hosts")
    }
    guard from.isEmpty || example == nil && sshConfig == nil else {
      throw ValidationError("--from cannot be combined with --example or --ssh-config")
    }
    if let tool, from.isEmpty || RancherTool(rawValue: tool) == nil {
      throw ValidationError("--tool needs --from, and is k3s or rke2")
    }
    let unused = [identityFile, jump] + (from.isEmpty ? [name, file, sshConfig] : [])
    guard !hosts.isEmpty || unused.allSatisfy({ $0 == nil }) else {
      throw ValidationError("name the hosts, or print an example: kubewright init > cluster.yaml")
    }
    if let name, !ClusterSpec.isName(name) {
      throw ValidationError("'\(name)' is not a name of lower-case letters, digits and dashes")
    }
    if let jump, !SSHSpec.isJump(jump) {
      throw ValidationError("'\(jump)' is not a list of jump hosts, such as admin@bastion:2222")
    }
  }

  private func version() throws -> KubernetesVersion {
    guard let release else { return Catalog.standard.proven }
    let minors = Catalog.standard.installable
    guard let version = KubernetesVersion(release), minors.contains(version.minor) else {
      throw ValidationError(
        "'\(release)' is not a version from \(minors.lowerBound) to \(minors.upperBound), such as "
          + "\(Catalog.standard.proven)"
      )
    }
    return version
  }

  /// Returns the user's release, or else the newest patch of the conformance-tested release.
  private func releaseChoice(_ console: Console) async throws -> ReleaseChoice {
    let known: KubernetesVersion = try version()
    guard release == nil else { return .exactly(known) }
    let newest: KubernetesVersion? = await ArtifactStore(cache: cacheDirectory() + "/artifacts")
      .announcedPatch(after: known, sources: [.published], within: .seconds(5))
    if let newest { return .atMost(max(known, newest)) }
    await console.say(
      "note: the download site does not answer, so \(known) may not be the newest patch"
    )
    return .atMost(known)
  }

  func run(_ console: Console) async throws {
    try await SpecHint.$file.withValue(SpecHint.file(at: path)) {
      if from.isEmpty { try await describe(console) } else { try await convert(console) }
    }
  }

  private var path: String { file ?? SpecOptions.defaultPath }

  private func describe(_ console: Console) async throws {
    guard !hosts.isEmpty else {
      let name = example ?? SpecExample.names[0]
      let advice: String =
        "# Before you commit this directory, add the .gitignore of docs/secrets.md.\n"
      await console.out(try advice + (SpecExample.text(named: name, release: version()) ?? ""))
      return
    }
    // The commands that the user runs next need these options too.
    let options = [
      sshConfig.map { "--ssh-config=\($0)" },
      timeout.map { "--timeout=\($0)" },
    ].compactMap(\.self)
    let spec = try SpecOptions.parse(options)
    let members = try members()
    let progress = Progress(console: console)
    let operation = InitOperation(
      name: name ?? "my-cluster",
      release: try await releaseChoice(console),
      file: path,
      events: { await progress.show($0) }
    )
    let cluster = try await operation.run(on: spec.fleet(members, SudoPasswords(of: members))) {
      try await Self.confirm($0, console)
    }
    let rows = zip(hosts, cluster.spec.hosts).map { argument, host in
      let roles = Role.allCases.filter(host.roles.contains).map(\.rawValue)
      return [argument, host.name, host.nodeIP.description, roles.joined(separator: ", ")]
    }
    await console.say(
      FittedTable.text(
        [["HOST", "NAME", "NODE IP", "ROLES"]] + rows,
        columns: Terminal.errorColumns
      )
    )
    for note in cluster.notes { await console.say("note: \(note)") }
    await console.say(Self.ignoreNote)
    let next = Shell.command(["kubewright", "up"] + options)
    await console.say(
      "wrote \(path); `\(next)` shows the plan and asks before it changes anything"
    )
  }

  /// Shows the keys, and ends the command unless the user trusts all of them.
  private static func confirm(_ keys: [UnknownHostKey], _ console: Console) async throws {
    let what: String =
      "SSH does not know the \(keys.count == 1 ? "key" : "keys") of "
      + counted(keys.count, "host")
    let list: String = table(keys.map { [$0.host, $0.type, $0.fingerprint] })
    let compare: String = "`ssh-keygen -lf /etc/ssh/ssh_host_TYPE_key.pub` shows a key on its host"
    guard isatty(STDIN_FILENO) == 1 else {
      throw Failure(
        .unreachable,
        what,
        why: list.split(separator: "\n").joined(separator: "\n"),
        remedy: "run this command on a terminal to confirm, or add the keys with ssh or ssh-keyscan"
      )
    }
    await console.say("\(what):\n\(list.indented(by: 2))\(compare).")
    let files: String = keys.map(\.file).distinct.joined(separator: ", ")
    try await console.require(
      "Trust \(keys.count == 1 ? "it" : "them"), and update \(files)?",
      false
    )
  }

  private func members() throws -> [HostSpec] {
    var members = try HostArguments.parse(hosts)
    for index in members.indices {
      members[index].ssh?.identityFile = identityFile.map(Self.independentOfSpec)
      members[index].ssh?.jump = jump
    }
    return members
  }

  private func convert(_ console: Console) async throws {
    var choices = Conversion.Choices()
    choices.name = name
    choices.tool = tool.flatMap { RancherTool(rawValue: $0) }
    choices.release = try release.map { _ in try version() }
    choices.logins = try members().compactMap(\.ssh)
    let (conversion, errors) = try await ConvertOperation(from: from, to: path).run(choices)
    for line in conversion.summary + errors { await console.say(line.description) }
    await console.say(([Self.ignoreNote] + conversion.privateFiles).joined(separator: ", "))
    let written = ([path] + conversion.files.keys.sorted()).joined(separator: ", ")
    let next = errors.isEmpty ? "read it" : "correct its \(counted(errors.count, "error"))"
    await console.say(
      "wrote \(written); \(next), then run `kubewright validate`"
    )
  }

  /// Makes a path absolute, because a relative path in a spec is resolved against the spec's
  /// directory.
  private static func independentOfSpec(_ path: String) -> String {
    path.hasPrefix("~/") ? path : path.absolutePath
  }
}
