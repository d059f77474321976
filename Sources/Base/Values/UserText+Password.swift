// SPDX-License-Identifier: Apache-2.0

extension UserText {
  /// Returns a password file's contents without the trailing line breaks that editors add.
  package static func password(_ bytes: [UInt8], path: String) throws -> Sensitive {
    var end = bytes.endIndex
    while end > 0, bytes[end - 1] == 0x0A || bytes[end - 1] == 0x0D { end -= 1 }
    guard end > 0 else {
      throw Failure(
        .invalidInput,
        "\(path) is empty",
        remedy: "write the password to this file"
      )
    }
    guard !bytes.contains(0) else {
      throw Failure(.invalidInput, "\(path) has a NUL character", remedy: UserText.nulAdvice)
    }
    return Sensitive(Array(bytes[..<end]))
  }
}
