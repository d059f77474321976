// SPDX-License-Identifier: Apache-2.0

import Values

/// The arguments and files for the ssh client.
struct SSHArguments: Sendable {
  let destination: SSHDestination
  /// The private directory for the files below.
  let directory: String
  var limits = SSHLimits()

  var configFile: String { directory + "/config" }
  var knownHostsFile: String { directory + "/known_hosts" }
  /// The control socket's path, kept short because ssh appends 17 bytes while creating it, and
  /// sun_path has room for only 107.
  var socket: String { directory + "/s" }
  var log: String { directory + "/log" }

  /// How many seconds an idle connection stays open after Kubewright crashes.
  private static let persistence = 20

  /// Returns the ssh configuration of a connection.
  ///
  /// ssh uses the first value of each option. Options before the operator's files are therefore
  /// fixed for every hop, and those after them are defaults. The ciphers are OpenSSH's defaults
  /// since 6.7, the fastest first.
  func configuration(workingDirectory: String) -> String {
    let own: [String]
    if let file = destination.configFile {
      let absolute =
        file.hasPrefix("/") || file.hasPrefix("~") ? file : "\(workingDirectory)/\(file)"
      own = [absolute]
    } else {
      own = ["~/.ssh/config", "/etc/ssh/ssh_config"]
    }
    return """
      BatchMode yes
      StrictHostKeyChecking yes
      UpdateHostKeys no
      PermitLocalCommand no
      \(own.map { "Include \"\($0)\"" }.joined(separator: "\n"))
      Match all
      ConnectTimeout \(limits.connect)
      ServerAliveInterval \(SSHLimits.aliveInterval)
      ServerAliveCountMax \(limits.aliveCount)
      Ciphers aes128-gcm@openssh.com,chacha20-poly1305@openssh.com,aes256-gcm@openssh.com,\
      aes128-ctr,aes192-ctr,aes256-ctr

      """
  }

  /// The arguments that open the connection.
  ///
  /// ssh returns after the login, and leaves a master that serves the control socket. With -v, our
  /// log file has what `SSHDiagnosis` needs.
  var master: [String] {
    var words: [String] = [
      "-F", configFile, "-v", "-f", "-N", "-T", "-M", "-S", socket,
      "-o", "ControlPersist=\(Self.persistence)", "-o", "ClearAllForwardings=yes",
      "-o", "ForwardAgent=no", "-o", "ForwardX11=no", "-o", "RemoteCommand=none",
    ]
    if destination.hostKey != nil { words += ownKnownHosts }
    return words + target
  }

  /// Returns the arguments with which ssh writes the host's key to `knownHostsFile`.
  ///
  /// ssh offers no credentials, and opens no session. The options do not reach jump hosts, whose
  /// keys are verified as usual.
  func scan(algorithms: String?) -> [String] {
    let choice: [String] = algorithms.map { ["-o", "HostKeyAlgorithms=\($0)"] } ?? []
    return scan(["-o", "HashKnownHosts=no"] + choice + ownKnownHosts)
  }

  /// Like `scan(algorithms:)`, but ssh writes the line only if it knows no key of the host.
  ///
  /// `files` are the operator's known_hosts. The line is hashed if the operator's settings say so.
  func scan(unknownTo files: [String]) -> [String] {
    let list: String = ([knownHostsFile] + files).map { "\"\($0)\"" }.joined(separator: " ")
    return scan(["-o", "UserKnownHostsFile=\(list)", "-o", "CheckHostIP=no"])
  }

  private func scan(_ more: [String]) -> [String] {
    let options: [String] = [
      "StrictHostKeyChecking=no", "PreferredAuthentications=none", "ControlMaster=no",
      "ControlPath=none", "ClearAllForwardings=yes", "ForwardAgent=no", "ForwardX11=no",
      "RemoteCommand=none",
    ]
    return ["-F", configFile, "-v", "-N", "-T"] + options.flatMap { ["-o", $0] } + more + target
  }

  /// The arguments with which ssh prints its settings for the destination, and does not connect.
  var settings: [String] { ["-F", configFile, "-G"] + target }

  private var ownKnownHosts: [String] {
    [
      "-o", "UserKnownHostsFile=\(knownHostsFile)", "-o", "GlobalKnownHostsFile=/dev/null",
      "-o", "CheckHostIP=no", "-o", "VerifyHostKeyDNS=no",
    ]
  }

  private var target: [String] {
    var words: [String] = []
    if let port = destination.port { words += ["-p", "\(port)"] }
    if let user = destination.user { words += ["-l", user] }
    if let file = destination.identityFile { words += ["-i", file, "-o", "IdentitiesOnly=yes"] }
    if let command = destination.proxyCommand {
      // Escape `%`, which ssh expands in ProxyCommand.
      words += ["-o", "ProxyCommand=" + Shell.command(command).replacing("%", with: "%%")]
    } else if let jump = destination.jump {
      words += ["-J", jump]
    }
    return words + ["--", destination.address]
  }

  /// Returns the arguments of a session over the open connection.
  ///
  /// Without a master, ssh would open a new connection that ignores the master's options. The proxy
  /// command makes it fail instead.
  func session(command: String) -> [String] {
    overMaster + ["-T", "--", destination.address, command]
  }

  /// The arguments of the user's login shell.
  var shell: [String] { overMaster + ["--", destination.address] }

  private var overMaster: [String] {
    ["-F", "/dev/null", "-S", socket, "-o", "ControlMaster=no", "-o", "ProxyCommand=false"]
  }

  /// Returns the arguments that make the master forward a port.
  func forward(_ route: String) -> [String] {
    ["-F", "/dev/null", "-S", socket, "-O", "forward", "-L", route, "--", destination.address]
  }

  /// The destination for messages: `user@address port 22`.
  var display: String {
    (destination.user.map { $0 + "@" } ?? "") + destination.address
      + (destination.port.map { " port \($0)" } ?? "")
  }
}
