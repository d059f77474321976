// SPDX-License-Identifier: Apache-2.0

/// A component flag, regardless of where an installer stores it.
struct Flag {
  /// The flag's name, without dashes.
  let name: String
  let value: String
  /// The input leaf that represents only this flag.
  let source: Source

  /// The parts of a comma-separated value.
  var list: [String] { value.split(separator: ",").map { String($0.trimmingPrefix(" ")) } }

  /// The parts of a value like `a=1,b=2`.
  var pairs: [(key: String, value: String)] { list.map(Self.pair) }

  static func pair(_ text: String) -> (key: String, value: String) {
    let key = text.prefix { $0 != "=" }
    return (String(key), String(text.dropFirst(key.count + 1)))
  }
}
