// SPDX-License-Identifier: Apache-2.0

package import Values

/// A host that serves binaries from its cache to other hosts through a dedicated sshd.
///
/// The SSH keys exist only while the relay runs, and allow nothing but reading these files.
package struct BinaryRelay: Sendable {
  private let address: IPAddress
  private let port: Int
  private let serverKey: String
  private let clientKey: Sensitive

  private static let cache = HostScript.stateDirectory + "/cache"
  private static let functions = [
    PackageResources.environment_sh, PackageResources.sha256_sh, PackageResources.transfers_sh,
    PackageResources.relay_sh,
  ].map { Shell.library($0) + "\n" }.joined()

  /// The ports that are tried if the spec names none.
  package static let defaultPorts = 10222...10229

  /// Returns a script that serves `binaries` at the first free port, until its connection ends.
  package static func serve(_ binaries: [Binary], at address: IPAddress, ports: ClosedRange<Int>)
    -> String
  {
    let words =
      ["serve", cache, address.host, "\(ports.lowerBound)", "\(ports.upperBound)"]
      + binaries.map(\.digest.hex)
    return functions + Shell.command(words) + "\n"
  }

  /// Reads the line that the script of `serve` prints when it listens; returns nil for other lines.
  package init?(line: String, address: IPAddress, ports: ClosedRange<Int>) {
    let words = line.split(separator: " ").map(String.init)
    guard words.count == 4, words[0] == "relay", words.allSatisfy(Self.isKey),
      let port = Int(words[3]), ports.contains(port)
    else { return nil }
    self.address = address
    self.port = port
    serverKey = words[1]
    clientKey = Sensitive(words[2])
  }

  /// Whether a word is short, and has only the characters of Base64.
  private static func isKey(_ word: String) -> Bool {
    word.utf8.count < 4096
      && word.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "+/=".contains($0)) }
  }

  /// Returns a script that copies `binaries` to the cache of another host.
  ///
  /// It prints the digest of each file that it has verified.
  package func receive(_ binaries: [Binary]) -> String {
    let largest = binaries.map(\.size).max() ?? 0
    let words = [
      "receive", Self.cache, address.host, "\(port)", serverKey, clientKey.revealText(),
      "\(largest)",
    ]
    return Self.functions + Shell.command(words + binaries.map(\.digest.hex)) + "\n"
  }
}
