// SPDX-License-Identifier: Apache-2.0

import Platform
import Subprocess
import SystemPackage
import Values

/// The connection to a host, which opens at the first use and serves all sessions.
///
/// It uses the multiplexing of OpenSSH, so the operator's agent, configuration, jump hosts and
/// known_hosts work as usual.
actor SSHConnection {
  /// An open connection with its resources.
  private struct Live: Sendable {
    let arguments: SSHArguments
    let directory: PrivateDirectory
    let hold: ControlSocket
  }

  private let host: String
  private let destination: SSHDestination
  private let limits: SSHLimits
  private var opening: Task<Live, any Error>?
  private var live: Live?
  private var forwards: [String: Int] = [:]
  /// Finds the connection to a switch's default VRF; its value is nil on other hosts.
  private var inner: Task<SSHConnection?, any Error>?

  /// The resolved host key, which is kept across reconnects so that trust on first use happens only
  /// once.
  private var pin: Task<HostKeyRule?, any Error>?
  private let onFirstUse: @Sendable (String) async -> Void

  init(
    host: String,
    destination: SSHDestination,
    limits: SSHLimits,
    onFirstUse: @escaping @Sendable (String) async -> Void = { _ in }
  ) {
    self.onFirstUse = onFirstUse
    self.host = host
    self.limits = limits
    self.destination = destination
  }

  /// Opens the connection if it is not open.
  /// - Returns: the arguments for ssh to use it.
  /// - Throws: `Failure` (`unreachable`) with the reason.
  func arguments() async throws -> SSHArguments {
    try await connected().arguments
  }

  private func connected() async throws -> Live {
    while true {
      try Task.checkCancellation()
      if let live, live.hold.isAlive { return live }
      live = nil
      forwards = [:]
      inner = nil
      let task =
        opening
        ?? Task { [host, destination, limits] in
          try await Self.open(destination, pin: try await pinned(), host: host, limits: limits)
        }
      opening = task
      let result = await withTaskCancellationHandler {
        await task.result
      } onCancel: {
        task.cancel()
      }
      if opening == task { opening = nil }
      do {
        live = try result.get()
      } catch is CancellationError {
        // Another caller cancelled the shared attempt, so start a new one.
        continue
      }
    }
  }

  /// Returns the rule for the host's key, fetching the key from the host if the rule lacks it.
  func pinned() async throws -> HostKeyRule? {
    guard let text = destination.hostKey else { return nil }
    guard let rule = HostKeyRule(text) else {
      throw Failure(
        .invalidInput,
        host: host,
        "ssh.hostKey is not a public key",
        why: text,
        remedy: "copy the line from the host's /etc/ssh/ssh_host_ed25519_key.pub"
      )
    }
    guard rule.knownHostsLine == nil else { return rule }
    let task: Task<HostKeyRule?, any Error> =
      pin
      ?? Task { [host, destination, limits, onFirstUse] in
        let (arguments, directory) = try Self.prepare(destination, host: host, limits: limits)
        let key: String =
          try await HostKeyScan(arguments: arguments, directory: directory, host: host).key(
            for: rule
          )
        if rule == .firstUse { await onFirstUse(HostKeyRule.fingerprint(ofKey: key) ?? key) }
        return .key(key)
      }
    pin = task
    do {
      return try await withTaskCancellationHandler {
        try await task.value
      } onCancel: {
        task.cancel()
      }
    } catch {
      // Do not retry a failed trust-on-first-use scan: a new host that answered later in the run
      // would be trusted without its key having appeared in a plan.
      if pin == task, rule != .firstUse || error is CancellationError { pin = nil }
      throw error
    }
  }

  /// Writes the configuration of ssh to a new directory.
  static func prepare(_ destination: SSHDestination, host: String, limits: SSHLimits) throws
    -> (SSHArguments, PrivateDirectory)
  {
    let directory = try PrivateDirectory()
    var destination: SSHDestination = destination
    if let file = destination.configFile, !file.hasPrefix("~") {
      destination.configFile = try includable(file, in: directory, host: host)
    }
    let arguments = SSHArguments(
      destination: destination.withPlainPaths(in: directory.path),
      directory: directory.path,
      limits: limits
    )
    let working = getcwd(nil, 0)
    defer { free(working) }
    try directory.write(
      arguments.configuration(workingDirectory: working.map { String(cString: $0) } ?? "/"),
      to: arguments.configFile
    )
    return (arguments, directory)
  }

  /// Returns the path at which ssh can include the configuration `file`.
  ///
  /// Unlike `ssh -F`, Include ignores a missing file, and rejects a file that others own or may
  /// write, such as /dev/null. ssh gets a private copy of such a file.
  private static func includable(_ file: String, in directory: PrivateDirectory, host: String)
    throws -> String
  {
    func unreadable(_ why: String) -> Failure {
      Failure(.invalidInput, host: host, "cannot read the ssh configuration \(file)", why: why)
    }
    var status = stat()
    guard access(file, R_OK) == 0, stat(file, &status) == 0 else {
      throw unreadable(String(describing: Errno(rawValue: errno)))
    }
    guard status.st_mode & S_IFMT == S_IFREG || RealPath.of(file) == "/dev/null" else {
      throw unreadable("it is not a regular file, and each connection reads it again")
    }
    if status.st_mode & 0o022 == 0, [0, getuid()].contains(status.st_uid) { return file }
    let copy: String = "\(directory.path)/copy-of-ssh-config"
    let remedy: String = "correct --ssh-config"
    try directory.write(
      UserFile.text(file, limit: .manifest, what: "ssh configuration", remedy: remedy),
      to: copy
    )
    return copy
  }

  private static func open(
    _ destination: SSHDestination,
    pin: HostKeyRule?,
    host: String,
    limits: SSHLimits
  ) async throws -> Live {
    let (arguments, directory) = try prepare(destination, host: host, limits: limits)
    if let line = pin?.knownHostsLine { try directory.write(line, to: arguments.knownHostsFile) }
    var attempt = 1
    while true {
      let (status, diagnosis) = try await start(arguments.master, arguments, directory, host: host)
      if status?.isSuccess == true, let hold = ControlSocket(path: arguments.socket) {
        // Fail early with a clear error: swift-subprocess aborts this process when it runs out of
        // file descriptors.
        guard OpenFileLimit.hasRoom(above: hold.descriptor) else {
          throw Failure(
            .unreachable,
            host: host,
            "this machine allows too few open files for connections to so many hosts",
            why: "the limit is \(OpenFileLimit.current)",
            remedy: "raise it, and run the command again: ulimit -n 65536"
          )
        }
        return Live(arguments: arguments, directory: directory, hold: hold)
      }
      try await diagnosis.waitForRetry(after: status, attempt: attempt)
      attempt += 1
    }
  }

  /// Runs ssh with `words`, and returns its exit status, or nil if it took too long.
  static func start(
    _ words: [String],
    _ arguments: SSHArguments,
    _ directory: PrivateDirectory,
    host: String
  ) async throws -> (TerminationStatus?, SSHDiagnosis) {
    try await JumpHosts.shared.open(through: arguments.destination.jump) {
      try await login(words, arguments, directory, host: host)
    }
  }

  private static func login(
    _ words: [String],
    _ arguments: SSHArguments,
    _ directory: PrivateDirectory,
    host: String
  ) async throws -> (TerminationStatus?, SSHDiagnosis) {
    // The log remains the master's standard error, so it also has the reason of a later failure.
    try directory.write("", to: arguments.log)
    let log = try FileDescriptor.open(arguments.log, .writeOnly, options: [.append, .closeOnExec])
    let status = try await SSHClient.run(
      words,
      host: host,
      timeout: arguments.limits.login,
      error: .fileDescriptor(
        SubprocessBridge.descriptor(log.rawValue),
        closeAfterSpawningProcess: true
      )
    )
    let diagnosis = SSHDiagnosis(
      log: readLog(arguments.log),
      host: host,
      destination: arguments.display,
      isPinned: arguments.destination.hostKey != nil,
      limits: arguments.limits,
      identity: status?.isSuccess == true
        ? nil : arguments.destination.identityFile.map(IdentityFile.init)
    )
    return (status, diagnosis)
  }

  /// Returns the connection through which to forward to `address`.
  ///
  /// On a switch whose sshd is in a management VRF, that is a nested connection into the default
  /// VRF, where the services run. Otherwise, it is this connection.
  func reaching(_ address: String) async throws -> SSHConnection {
    let arguments = try await connected().arguments
    // SSH connected to that address, so this sshd is in the right namespace.
    guard address != destination.address else { return self }
    let hostKey: String? = try await pinned()?.description
    let task: Task<SSHConnection?, any Error> =
      inner
      ?? Task { [host, destination, limits] in
        let test: String = "exec " + Shell.command(["sh", "-c", DefaultVRF.isReachable])
        let answer = try await SSHClient.ask(arguments.session(command: test), host: host)
        guard let status = answer.status else {
          throw Failure(.unreachable, host: host, "cannot forward a connection", why: answer.text)
        }
        guard status.isSuccess else { return nil }
        var nested: SSHDestination = destination
        nested.hostKey = hostKey
        nested.proxyCommand = ["ssh"] + arguments.session(command: DefaultVRF.server)
        return SSHConnection(host: host, destination: nested, limits: limits)
      }
    inner = task
    do {
      return try await task.value ?? self
    } catch {
      if inner == task { inner = nil }
      throw error
    }
  }

  /// Forwards a port of 127.0.0.1 to `address:port` as seen from the host, once for each target.
  func forward(to address: String, port: Int) async throws -> Int {
    let arguments = try await connected().arguments
    let target = Self.target(address, port)
    if let local = forwards[target] { return local }
    var message = ""
    // Another process can take the free port before ssh does.
    for _ in 0..<5 {
      let local = try LoopbackPort.free(host: host)
      let answer = try await SSHClient.ask(
        arguments.forward("127.0.0.1:\(local):\(target)"),
        host: host
      )
      if answer.status?.isSuccess == true {
        // Another caller may have forwarded this target meanwhile. Return its port, because callers
        // share HTTP connections only if they use the same port.
        if let first = forwards[target] { return first }
        forwards[target] = local
        return local
      }
      message = answer.text
    }
    throw refused(target, message)
  }

  /// Forwards a Unix socket in the private directory, once for each target.
  func privateForward(to address: String, port: Int) async throws -> String {
    let arguments = try await connected().arguments
    let target = Self.target(address, port)
    let socket = "\(arguments.directory)/\(Digest(of: target).short)"
    if access(socket, F_OK) == 0 { return socket }
    let answer = try await SSHClient.ask(arguments.forward("\(socket):\(target)"), host: host)
    guard answer.status?.isSuccess == true else { throw refused(target, answer.text) }
    return socket
  }

  private static func target(_ address: String, _ port: Int) -> String {
    (address.contains(":") ? "[\(address)]" : address) + ":\(port)"
  }

  private func refused(_ target: String, _ message: String) -> Failure {
    Failure(
      .unreachable,
      host: host,
      "cannot forward a connection to \(target)",
      why: message.trimmed,
      remedy: "set AllowTcpForwarding yes in the host's sshd_config"
    )
  }

  /// Ends the master and its forwards, even if the caller was cancelled.
  func close() async {
    opening?.cancel()
    pin?.cancel()
    if let nested = try? await inner?.value { await nested.close() }
    inner = nil
    guard let ended = live else { return }
    live = nil
    forwards = [:]
    await Task {
      ended.hold.endMaster()
      for _ in 0..<200 where ended.hold.isAlive { try? await Task.sleep(for: .milliseconds(5)) }
    }.value
  }

  /// Explains why a session ended before its script.
  func failure(of outcome: SessionOutcome) -> Failure {
    let log = live.map { Self.readLog($0.arguments.log) } ?? ""
    return SSHDiagnosis(log: log, host: host, destination: destination.address, limits: limits)
      .broken(outcome, connectionLost: !(live?.hold.isAlive ?? false))
  }

  /// Returns the last 256 KiB of a log.
  static func readLog(_ path: String) -> String {
    guard let file = try? FileDescriptor.open(path, .readOnly, options: .closeOnExec) else {
      return ""
    }
    defer { try? file.close() }
    let size = (try? file.seek(offset: 0, from: .end)) ?? 0
    _ = try? file.seek(offset: max(0, size - (256 << 10)), from: .start)
    var bytes = [UInt8](repeating: 0, count: 256 << 10)
    let count = (try? bytes.withUnsafeMutableBytes { try file.read(into: $0) }) ?? 0
    return String(decoding: bytes[..<count], as: UTF8.self)
  }
}

extension SSHDestination {
  /// Returns the destination with paths that contain `%` or `${`, which ssh would expand, replaced
  /// by symlinks in `directory`.
  fileprivate func withPlainPaths(in directory: String) -> Self {
    func plain(_ path: String?, as name: String, suffixes: [String] = [""]) -> String? {
      guard let path, let real = RealPath.of(path) else { return path }
      let used: String = path.hasPrefix("/") ? path : real
      guard used.contains("%") || used.contains("${") else { return path }
      for suffix in suffixes { _ = symlink(used + suffix, "\(directory)/\(name)\(suffix)") }
      return "\(directory)/\(name)"
    }
    var copy: Self = self
    copy.identityFile = plain(identityFile, as: "identity", suffixes: ["", ".pub", "-cert.pub"])
    copy.configFile = plain(configFile, as: "included")
    return copy
  }
}
