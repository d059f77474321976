// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// Finds the known_hosts entry that ssh verified a host with.
///
/// The key comes from the operator's file, never from the host.
enum VerifiedHostKey {
  /// Returns the key as `ssh-ed25519 AAAA…`, given the output of `ssh -v` for a successful login.
  ///
  /// Returns nil if no line has the key, as when a certificate authority signed the host's key.
  static func find(inLog log: String, read: (String) -> String? = text) -> String? {
    let lines = log.split(whereSeparator: \.isNewline)
    // The lines about jump hosts come first.
    guard let start = lines.lastIndex(where: { $0.hasPrefix("debug1: Server host ") }),
      let shown = rest(of: lines[start], after: "debug1: Server host key: "),
      let place = lines[start...].compactMap({ rest(of: $0, after: "debug1: Found key in ") })
        .first,
      let colon = place.lastIndex(of: ":"), let known = read(String(place[..<colon]))
    else { return nil }
    for line in known.split(whereSeparator: \.isNewline) {
      let words = line.split(whereSeparator: \.isWhitespace)
      guard words.count >= 3, let fingerprint = HostKeyRule.fingerprint(ofKey: String(words[2])),
        shown == "\(words[1]) \(fingerprint)"
      else { continue }
      return "\(words[1]) \(words[2])"
    }
    return nil
  }

  private static func rest(of line: Substring, after prefix: String) -> String? {
    line.hasPrefix(prefix) ? String(line.dropFirst(prefix.count)) : nil
  }

  private static func text(of file: String) -> String? {
    FileManager.default.contents(atPath: file).map { String(decoding: $0, as: UTF8.self) }
  }
}
