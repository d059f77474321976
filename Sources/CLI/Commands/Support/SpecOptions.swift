// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Artifacts
import Engine
import Essentials
import Facts
import Operations
import PKI
import Platform
import Spec
import Transport
import Values

/// The options of every command that reads a cluster.yaml.
struct SpecOptions: ParsableArguments {
  @Option(
    name: [.customShort("f"), .customLong("file")],
    help: ArgumentHelp(
      "Read the spec from this file (default: $KUBEWRIGHT_SPEC, or cluster.yaml).",
      valueName: "file"
    ),
    completion: .file()
  )
  var files: [String] = []

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Log in with this SSH key instead of the spec's.", valueName: "file"),
    completion: .file()
  )
  var identityFile: String?

  @Option(
    help: ArgumentHelp("Use this SSH configuration instead of ~/.ssh/config.", valueName: "file")
  )
  var sshConfig: String?

  @Option(
    name: .customLong("timeout"),
    help: ArgumentHelp(
      "Wait this long for slow hosts and services.",
      discussion: "Sets the wait for a healthy cluster (default: 180; for verify: 30), and raises "
        + "every shorter limit for SSH, scripts on hosts, starting services and test pods.",
      valueName: "seconds"
    )
  )
  var seconds: Int?

  static let usualPath: String = "cluster.yaml"

  /// The spec of a command without `-f`.
  static var defaultPath: String {
    let named: String = ProcessInfo.processInfo.environment["KUBEWRIGHT_SPEC"] ?? ""
    return named.isEmpty ? usualPath : named
  }

  var file: String? { files.last }
  var path: String { file ?? Self.defaultPath }

  private var source: SpecSource { SpecSource(path: path) }

  /// The value of --timeout; more than a week would overflow ssh's settings.
  var wait: Duration? { seconds.map { .seconds(min(max(0, $0), 7 * 86_400)) } }

  /// How long a stage may take to become healthy.
  var healthLimit: Duration { wait ?? HealthCheck.defaultTimeout }

  private var minimumTimeout: MinimumTimeout { MinimumTimeout(wait ?? .zero) }

  /// Reads and validates the spec, and prints its errors.
  ///
  /// `showsWarnings`: whether to print warnings too. Only commands that check or apply the spec do.
  ///
  /// With `allowsMissing`, a spec whose hosts file is missing is returned without hosts.
  ///
  /// - Throws: `ExitCode(2)` if there are errors.
  func read(_ console: Console, showsWarnings: Bool = false, allowsMissing: Bool = false)
    async throws -> ClusterSpec
  {
    try await load(console, showsWarnings: showsWarnings, allowsMissing: allowsMissing).spec
  }

  /// Like `read`, but also returns the merged text of the spec.
  func load(_ console: Console, showsWarnings: Bool, allowsMissing: Bool) async throws
    -> SpecSource.Loaded
  {
    try await checkOptions(console)
    let text: String = try source.text()
    if allowsMissing, let partial = await source.withoutHosts(text, console) { return partial }
    return try await source.read(text, console, showsWarnings: showsWarnings)
  }

  private func checkOptions(_ console: Console) async throws {
    if Set(files).count > 1 {
      await console.say(
        "warning: only the last -f is used, which is \(path); to merge specs, name the base in its "
          + "key `extends` (docs/environments.md)"
      )
    }
    guard let identityFile, var fault = IdentityFile(identityFile).fault else { return }
    fault.what = "ssh cannot load \(identityFile), which --identity-file names"
    if access(identityFile, R_OK) != 0 { fault.remedy = "correct the path" }
    throw fault
  }

  /// Reads the spec, and runs `body` with its cluster.
  ///
  /// With `needsRelease`, it chooses a Kubernetes release if the spec names none. With
  /// `showsWarnings`, it prints warnings about the spec. With `diagnoses`, errors are followed by a
  /// diagnosis of the cluster, which does not suggest running `up` if `isUp` is set.
  /// `choice` says when the spec that was applied last replaces the file.
  func session<Result: Sendable>(
    _ console: Console,
    locking lock: LockOption? = nil,
    needsRelease: Bool = true,
    addresses: AddressLookup = .usual,
    showsWarnings: Bool = false,
    diagnoses: Bool = true,
    from choice: SpecChoice = .file,
    isUp: Bool = false,
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    try await checkOptions(console)
    let written: String = try source.text()
    let file: SpecSource.Loaded
    var isValid: Bool = true
    if choice == .file {
      file = try await source.read(written, console, showsWarnings: showsWarnings)
    } else if let valid = try? await source.read(written, nil, showsWarnings: false) {
      file = valid
    } else if let applied = try source.applied(insteadOfInvalid: written, for: choice) {
      await console.say(
        "warning: `kubewright validate` refuses \(path); continuing with the spec that was applied "
          + "last to \(applied.spec.name)"
      )
      file = applied
      isValid = false
    } else {
      file = try await source.read(written, console, showsWarnings: showsWarnings)
    }
    // The session reports a damaged record.
    var record: StateRecord? =
      choice == .applied
      ? try? StateDirectory(besideSpec: path, cluster: file.spec.name).read() : nil
    while true {
      let applied: SpecSource.Loaded? =
        try record.flatMap { try source.applied(in: $0, insteadOf: file) }
      let found: SpecSource.Loaded = applied ?? file
      let result: Result? = try await session(
        found.spec,
        text: found.text,
        console,
        lock,
        needsRelease: needsRelease,
        addresses
      ) { session in
        // A pull may have brought a spec that was applied later.
        if let known = record, let newest = try? session.state.read(),
          newest.agreedSpec != known.agreedSpec
        {
          record = newest
          return nil
        }
        if isValid, applied != nil {
          await console.say(
            "note: \(path) is not applied; continuing with the spec that was applied last"
          )
        }
        return diagnoses ? try await session.diagnosing(isUp: isUp, body) : try await body(session)
      }
      if let result { return result }
    }
  }

  /// Runs `body` with the spec that the user last confirmed, without its manifests and charts.
  ///
  /// With `isUnattended`, as in `kubewright maintain`, files that the spec names are read from the
  /// shared state if possible, instead of from the spec's directory.
  func agreedSession<Result: Sendable>(
    _ console: Console,
    locking lock: LockOption,
    isUnattended: Bool = false,
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    let state: StateDirectory = try await self.state(console)
    guard var text = try state.read().agreedSpec else {
      throw Failure(
        .state,
        "\(state.path) does not say which spec was applied last",
        remedy: state.hasAuthorities ? "run `kubewright up` once" : state.waysToGetKeys
      )
    }
    while true {
      var spec = try await source.read(agreed: text, console) {
        isUnattended ? SavedFiles.kept($0, in: state) : nil
      }
      spec.manifests = []
      spec.charts = []
      spec.usesCharts = false
      // A pull, at the start or under the lock, may bring a spec that was applied later.
      let result: Result? = try await session(
        spec,
        text: text,
        console,
        lock,
        needsRelease: true,
        .recorded
      ) {
        session in
        if let newer = try session.state.read().agreedSpec, newer != text {
          text = newer
          return nil
        }
        do {
          return isUnattended ? try await body(session) : try await session.diagnosing(body)
        } catch let failure as Failure where failure.kind == .locked {
          guard let newer = try state.read().agreedSpec, newer != text else { throw failure }
          text = newer
          return nil
        }
      }
      if let result { return result }
    }
  }

  /// Returns the reader of a repository, which also works before the spec is back.
  func reader(of copies: OffsiteSource, _ console: Console) async throws -> OffsiteReader {
    let progress = Progress(console: console)
    return try await OffsiteReader(
      copies,
      for: try? await source.read(source.text(), nil, showsWarnings: false).spec,
      artifacts: ArtifactStore(cache: cacheDirectory() + "/artifacts"),
      events: { await progress.show($0) },
      progress: { await progress.show($0) }
    )
  }

  func state(_ console: Console) async throws -> StateDirectory {
    try await checkOptions(console)
    return StateDirectory(besideSpec: path, cluster: try await source.clusterName(console))
  }

  private func session<Result: Sendable>(
    _ spec: ClusterSpec,
    text: String,
    _ console: Console,
    _ lock: LockOption?,
    needsRelease: Bool,
    _ addresses: AddressLookup,
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    let progress = Progress(console: console)
    let passwords = SudoPasswords(of: spec.hosts)
    return try await ClusterSession.with(
      spec,
      text: text,
      state: StateDirectory(besideSpec: path, cluster: spec.name),
      artifacts: ArtifactStore(cache: cacheDirectory() + "/artifacts", own: ownBinary()),
      needsRelease: needsRelease,
      addresses: addresses,
      minimumTimeout: minimumTimeout,
      lockTimeout: lock?.timeout,
      fleet: { fleet($0, passwords, console) },
      events: { await progress.show($0) },
      artifactEvents: { await progress.show($0) },
      body
    )
  }

  func fleet(_ hosts: [HostSpec], _ passwords: SudoPasswords, _ console: Console? = nil) -> Fleet {
    Fleet(
      members: hosts.map { host in
        guard let ssh = host.ssh else {
          return Fleet.Member(
            spec: host,
            transport: LocalTransport(
              host: host.name,
              minimumTimeout: minimumTimeout,
              askPassword: passwords.ask
            )
          )
        }
        return Fleet.Member(
          spec: host,
          transport: OpenSSHTransport(
            host: host.name,
            destination: SSHDestination(
              address: ssh.address,
              port: ssh.port,
              user: ssh.user,
              identityFile: identityFile ?? ssh.identityFile,
              hostKey: ssh.hostKey,
              jump: ssh.jump,
              configFile: sshConfig
            ),
            minimumTimeout: minimumTimeout,
            onFirstUse: { await console?.log("\(host.name): trusting the new SSH host key \($0)") },
            askPassword: passwords.ask
          )
        )
      }
    )
  }
}

/// `SpecOptions` for commands that take the file as an argument too: `kubewright plan FILE`.
struct SpecArguments: ParsableArguments {
  @OptionGroup private var options: SpecOptions

  @Argument(help: ArgumentHelp("Same as -f.", valueName: "file"), completion: .file())
  private var argument: String?

  func validate() throws {
    guard options.file == nil || argument == nil else {
      // The parser reports an unknown option only after this, and takes its value for a file.
      throw ValidationError(
        "name one spec only: -f \(options.file ?? "") or \(argument ?? ""); if that is the value of an option, --help lists the options that exist"
      )
    }
  }

  var spec: SpecOptions {
    var options = options
    if let argument { options.files = [argument] }
    return options
  }
}

/// The directory for binaries and root file systems: `${XDG_CACHE_HOME:-~/.cache}/kubewright`.
func cacheDirectory() -> String {
  let environment = ProcessInfo.processInfo.environment
  if let cache = environment["XDG_CACHE_HOME"], cache.hasPrefix("/") {
    return cache + "/kubewright"
  }
  return (environment["HOME"] ?? "/root") + "/.cache/kubewright"
}

/// The path of the running binary; nil on macOS, whose binaries hosts cannot run.
private func ownBinary() -> String? {
  try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
}

/// The option that supplies facts for hosts that cannot be contacted.
struct FactsOption: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Use these facts for hosts without recorded facts, instead of connecting to them.",
      valueName: "file"
    )
  )
  var facts: String?

  var addresses: AddressLookup { facts == nil ? .usual : .assumed }

  /// - Throws: `Failure` (`invalidInput`) if the file cannot be read.
  func read() throws -> HostFacts? {
    guard let facts else { return nil }
    let remedy = "copy one from a state directory: .kubewright/NAME/facts/HOST.json"
    let text = try UserFile.text(facts, limit: .spec, what: "facts", remedy: remedy)
    do {
      return try JSONDecoder().decode(HostFacts.self, from: Data(text.utf8))
    } catch {
      throw Failure(
        .invalidInput,
        "\(facts) does not contain the facts of a host",
        why: Failure.reason(of: error),
        remedy: remedy
      )
    }
  }
}
