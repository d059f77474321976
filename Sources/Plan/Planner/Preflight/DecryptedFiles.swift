// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Values

/// Finds planned changes that write plaintext secrets where users may not expect them.
enum DecryptedFiles {
  static func warnings(of hosts: [HostState]) -> [String] {
    var found: [(host: String, text: String)] = []
    for host in hosts {
      for case .file(let file) in host.desired.map(\.resource) where file.mode == file.previousMode
      {
        let text: String =
          "every user can read \(file.path), which looks like a secret; set `mode` in its entry of "
          + "system.files to \"0600\", or to \"\(file.mode)\" if that is intended"
        found.append((host.host, text))
      }
      for staged in host.desired {
        guard case .file(let file) = staged.resource, let encrypted = file.decryptedFrom,
          host.changes.contains(where: { $0.id == file.id })
        else { continue }
        if host.observed[file.id]?.attributes["sha256"] == encrypted.hex {
          let text =
            "`up` replaces the encrypted file \(file.path) with its clear text; to keep it "
            + "encrypted, set `decrypt: false` in its entry of system.files"
          found.append((host.host, text))
        }
        if file.mode.bits & 0o004 != 0 {
          let text =
            "the mode \(file.mode) lets every user read the decrypted file \(file.path); to get "
            + "0600, remove `mode` from its entry of system.files"
          found.append((host.host, text))
        }
      }
    }
    return HostConflicts.grouped(found)
  }
}
