// SPDX-License-Identifier: Apache-2.0

/// What a unit file says of the binary that it starts.
struct SimulatedUnit: Equatable {
  /// The values of its flags, without dashes.
  private(set) var flags: [String: String] = [:]
  /// Whether a command must succeed before the binary starts.
  private(set) var isGuarded = false
  /// The version for which the file was written, which is its last word.
  private(set) var version = ""

  init(_ text: [UInt8]) {
    for word in text.split(whereSeparator: { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\n") })
    {
      version = String(decoding: word, as: UTF8.self)
      if version.hasPrefix("ExecStartPre=") { isGuarded = true }
      guard version.hasPrefix("--"), let equals = version.firstIndex(of: "=") else { continue }
      flags[String(version[..<equals].dropFirst(2))] = String(version[equals...].dropFirst())
    }
  }
}
