// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// A file with certificates, without cryptography.
///
/// Each line has the number of the CA that signed a certificate, and the hour at which it expires. A CA
/// signs itself.
struct SimulatedCertificates: Equatable {
  private struct Line: Equatable {
    var signer: Int
    var end: Int
  }

  /// For a file of CAs, the signers are those that it trusts.
  private var lines: [Line] = []
  private static let known = Memo<String, [Line]>()

  var signers: [Int] { lines.map(\.signer) }
  /// When the first of them expires.
  var expiry: Int { lines.lazy.map(\.end).min() ?? 0 }

  init() {}

  init(_ text: String) {
    lines = Self.known.result(for: text) {
      text.split(separator: "\n").compactMap { line in
        let words = line.split(separator: " ", maxSplits: 2)
        guard words.count == 3, let signer = Int(words[0]), let end = Int(words[1]) else {
          return nil
        }
        return Line(signer: signer, end: end)
      }
    }
  }

  /// Reads one of the certificates in a kubeconfig: `certificate-authority` or `client-certificate`.
  init(_ name: String, inKubeconfig text: String) {
    let start = text.firstRange(of: "\(name)-data: ")?.upperBound ?? text.endIndex
    let data = Data(base64Encoded: String(text[start...].prefix { !$0.isWhitespace }))
    self.init(String(decoding: data ?? Data(), as: UTF8.self))
  }

  static func text(signer: Int, expiry: Int, name: String) -> String {
    "\(signer) \(expiry) \(name)\n"
  }

  /// Whether somebody who trusts these CAs accepts a certificate at this hour.
  func accepts(_ certificate: Self, at hour: Int) -> Bool {
    certificate.expiry > hour
      && certificate.lines.allSatisfy { line in
        (lines.lazy.filter { $0.signer == line.signer }.map(\.end).min() ?? 0) > hour
      }
  }
}
