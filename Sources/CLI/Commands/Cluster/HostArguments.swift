// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Spec
import Values

/// Hosts on the command line, for the commands that write a spec.
enum HostArguments {
  static var help: ArgumentHelp {
    ArgumentHelp("The hosts: [USER@]HOST[:PORT], or names of ssh_config.", valueName: "user@host")
  }

  /// Returns hosts to connect to, each with its argument as its name.
  /// - Throws: `ValidationError`.
  static func parse(_ arguments: [String]) throws -> [HostSpec] {
    var seen: Set<String> = []
    return try arguments.map { text in
      guard let ssh = SSHSpec(argument: text) else {
        throw ValidationError(
          "'\(text)' is not a host, such as ubuntu@192.0.2.11, node-1:2222 or [2001:db8::1]:22"
        )
      }
      guard seen.insert(text).inserted else {
        throw ValidationError("'\(text)' is named twice; name each machine once")
      }
      return HostSpec(name: text, ssh: ssh, nodeIP: .unspecified, roles: [.worker])
    }
  }
}
