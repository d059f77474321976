// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Values

/// A systemd service with one argument per line, for people to read.
struct UnitFile: Sendable {
  var name: String
  var description: String
  var after: [String] = []
  var before: [String] = []
  var wants: [String] = []
  /// Absolute path, then arguments.
  var command: [String]
  /// Further lines of the section `[Service]`, in order.
  var service: [(key: String, value: String)] = []

  static let directory = "/etc/systemd/system"

  /// Settings of a service that systemd always restarts.
  ///
  /// `StartLimitInterval` in this section is the spelling that systemd 219 knows and newer ones
  /// still accept.
  static let alwaysRestarted: [(key: String, value: String)] = [
    ("Restart", "always"), ("RestartSec", "2"), ("StartLimitInterval", "0"),
  ]

  /// The `TimeoutStartSec` of a service of the type `notify` that may start for as long as a slow
  /// host needs, also at boot.
  ///
  /// Only systemd 229 and later know `infinity`; all versions take 0 for no limit.
  static let noLimit: String = "0"

  /// Sandboxing settings for a network service that only reads its files.
  ///
  /// systemd 219 logs a warning about unknown settings and ignores them.
  static let confined: [(key: String, value: String)] = [
    ("NoNewPrivileges", "true"), ("ProtectSystem", "full"), ("ProtectHome", "true"),
    ("PrivateTmp", "true"), ("ProtectKernelTunables", "true"), ("ProtectKernelModules", "true"),
    ("ProtectControlGroups", "true"), ("RestrictRealtime", "true"),
  ]

  /// 0600 root:root: CIS 1.1.1 to 1.1.8 and 4.1.1.
  func file(reason: String) -> File {
    File(path: "\(Self.directory)/\(name)", text: text, mode: 0o600, reason: reason)
  }

  /// Returns the unit file of a control-plane service, with its OOM score.
  ///
  /// When memory runs out, the kernel kills pods before the service, as it does with kubeadm. On a
  /// switch, it kills the service before EOS's routing agents.
  ///
  /// Source: kubernetes, pkg/kubelet/qos/policy.go, guaranteedOOMScoreAdj.
  func serverFile(_ context: HostContext, reason: String) -> File {
    var unit = self
    if context.isEOS {
      unit.service.append(("OOMScoreAdjust", String(SwitchLimits.oomScore)))
    } else if context.facts.mayLowerOOMScore {
      unit.service.append(("OOMScoreAdjust", "-997"))
    }
    return unit.file(reason: reason)
  }

  /// Returns a unit file that runs a distribution's binary outside its usual SELinux domain.
  ///
  /// That domain may not use the API server's port. So the command starts with `env`, which systemd
  /// runs as unconfined_service_t, and programs started from there stay in that domain. On CentOS
  /// 7, NoNewPrivileges is dropped, because the policy may otherwise keep the service in init_t.
  ///
  /// Source: fedora-selinux/selinux-policy, unconfined.te; systemd issue 3845.
  func unconfinedFile(on facts: HostFacts, reason: String) -> File {
    guard facts.hasSELinux else { return file(reason: reason) }
    let env = "/usr/bin/env"
    var unit = self
    unit.command.insert(env, at: 0)
    for index in service.indices where service[index].key == "ExecReload" {
      unit.service[index].value = "\(env) \(service[index].value)"
    }
    if facts.systemdVersion <= 219 { unit.service.removeAll { $0.key == "NoNewPrivileges" } }
    return unit.file(reason: reason)
  }

  var text: String {
    var lines = ["# Written by kubewright.", "[Unit]", "Description=\(description)"]
    if !after.isEmpty { lines.append("After=" + after.joined(separator: " ")) }
    if !before.isEmpty { lines.append("Before=" + before.joined(separator: " ")) }
    if !wants.isEmpty { lines.append("Wants=" + wants.joined(separator: " ")) }
    lines += ["", "[Service]"]
    lines += service.map { "\($0.key)=\($0.value)" }
    lines.append("ExecStart=" + command.map(Self.escaped).joined(separator: " \\\n  "))
    lines += ["", "[Install]", "WantedBy=multi-user.target"]
    return lines.joined(separator: "\n") + "\n"
  }

  /// Returns the words of `ExecStart` in a unit's `text`.
  static func command(in text: String) -> [String] {
    guard let start = text.firstRange(of: "\nExecStart=")?.upperBound else { return [] }
    let end = text[start...].firstRange(of: "\n\n")?.lowerBound ?? text.endIndex
    return text[start..<end].split(separator: " \\\n  ").map { unescaped(String($0)) }
  }

  private static func unescaped(_ word: String) -> String {
    if isPlain(word) { return word }
    var result = String.UnicodeScalarView()
    var rest = word.unicodeScalars[...]
    if rest.first == "\"" { rest = rest.dropFirst().dropLast() }
    while let scalar = rest.popFirst() {
      // Unescapes `%%`, `$$` and backslash sequences.
      guard "%$\\".unicodeScalars.contains(scalar), let next = rest.popFirst() else {
        result.append(scalar)
        continue
      }
      switch (scalar, next) {
      case ("\\", "n"): result.append("\n")
      case ("\\", "r"): result.append("\r")
      default: result.append(next)
      }
    }
    return String(result)
  }

  private static func isPlain(_ word: String) -> Bool {
    word.utf8.allSatisfy {
      $0 > UInt8(ascii: "'") && $0 != UInt8(ascii: ";") && $0 != UInt8(ascii: "\\")
    }
  }

  /// Escapes a word for systemd, which expands `%` and `$`, and splits at quotes and spaces.
  static func escaped(_ word: String) -> String {
    if isPlain(word), !word.isEmpty { return word }
    var result = ""
    var needsQuotes = word.isEmpty
    // Iterate over scalars: Swift treats a quote with a combining mark, or CR LF, as one Character,
    // which no case would match.
    for scalar in word.unicodeScalars {
      switch scalar {
      case "%": result += "%%"
      case "$": result += "$$"
      case "\\": result += "\\\\"
      case "\"": result += "\\\""
      case "\n": result += "\\n"
      case "\r": result += "\\r"
      default: result.unicodeScalars.append(scalar)
      }
      if " \t';".unicodeScalars.contains(scalar) { needsQuotes = true }
    }
    return needsQuotes ? "\"\(result)\"" : result
  }
}
