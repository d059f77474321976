// SPDX-License-Identifier: Apache-2.0

extension UInt8 {
  /// `0` to `9`.
  package var isDigit: Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self) }

  /// A hexadecimal digit in either case.
  package var isHexDigit: Bool {
    isDigit || (UInt8(ascii: "a")...UInt8(ascii: "f")).contains(self)
      || (UInt8(ascii: "A")...UInt8(ascii: "F")).contains(self)
  }

  /// A lower-case ASCII letter.
  package var isLowercaseLetter: Bool { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(self) }

  var isUppercaseLetter: Bool { self >= 0x41 && self <= 0x5A }

  /// `a` to `z`, `A` to `Z`, and `0` to `9`.
  package var isLetterOrDigit: Bool {
    self >= 0x61 && self <= 0x7A || isUppercaseLetter || self >= 0x30 && self <= 0x39
  }

  /// An ASCII letter.
  package var isLetter: Bool {
    isLowercaseLetter || (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(self)
  }
}
