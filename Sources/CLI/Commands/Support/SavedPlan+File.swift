// SPDX-License-Identifier: Apache-2.0

import Essentials
import Planner
import Platform
import Values

extension SavedPlan {
  private struct Header: Decodable {
    var format: Int
  }

  /// - Throws: `Failure` (`invalidInput`) if the file has no plan of the current format.
  init(file: String) throws {
    let remedy = "write one with `kubewright plan --save FILE`"
    let data = Data(try UserFile.text(file, limit: .manifest, what: "plan", remedy: remedy).utf8)
    if let format = try? JSONDecoder().decode(Header.self, from: data).format, format != Self.format
    {
      throw Failure(
        .invalidInput,
        "another version of Kubewright has written \(file)",
        why: "it has the format \(format), and this version reads \(Self.format)",
        remedy: "review the plan again: kubewright plan --save \(Shell.quote(file))"
      )
    }
    do {
      self = try JSONDecoder().decode(Self.self, from: data)
    } catch {
      let why = Failure.reason(of: error)
      throw Failure(.invalidInput, "\(file) is not a saved plan", why: why, remedy: remedy)
    }
  }

  func write(to file: String) throws {
    // Without a key, the digest lets its readers guess the passwords in the spec's files.
    let bytes: [UInt8] = Array((try jsonText(self) + "\n").utf8)
    try AtomicFile.write(bytes, to: file, mode: files?.method == .scrypt ? 0o600 : 0o644)
  }
}
