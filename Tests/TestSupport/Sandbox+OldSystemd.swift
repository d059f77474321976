// SPDX-License-Identifier: Apache-2.0

import Essentials

extension Sandbox {
  /// Puts the lab's wrappers for systemd 197 in front of the present systemctl and journalctl.
  package func useSystemd197() throws {
    let sources = URL(filePath: #filePath).deletingLastPathComponent()
      .appending(path: "../../Sources/Run/Lab/Shell")
    for name in ["systemctl", "journalctl"] {
      try write(text(of: "/stub/\(name)") ?? "", to: "/stub/real/\(name)", mode: 0o755)
      let wrapper = try Data(contentsOf: sources.appending(path: "\(name)_197.sh"))
      // The sandbox's /usr is read-only, and tests compare /var.
      let script: String = String(decoding: wrapper, as: UTF8.self)
        .replacing("/usr/libexec/lab/", with: "/stub/real/")
        .replacing("/var/log/lab-rejected", with: "/stub/rejected")
      try write("#!/bin/sh\n" + script, to: "/stub/\(name)", mode: 0o755)
    }
  }

  /// The calls that systemd 197 would not have understood, a line for each.
  package var rejectedCalls: String { text(of: "/stub/rejected") ?? "" }
}
