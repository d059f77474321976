// SPDX-License-Identifier: Apache-2.0

import Conversion
import Spec
import Testing
import Values
import YAML

extension Conversion {
  /// Expects values below `spec` by paths such as `hosts/0/name`; null for one that is not there.
  func expect(_ values: JSONValue, at place: SourceLocation = #_sourceLocation) throws {
    var reader = try YAMLReader(text, file: "c")
    let spec = try reader.next()?.value["spec"]
    for (path, wanted) in values.entries {
      var found = spec
      for step in path.split(separator: "/") {
        if let index = Int(step) { found = found?[index] } else { found = found?[String(step)] }
      }
      let value = found ?? .null
      #expect(value == wanted, "\(path) in\n\(text)", sourceLocation: place)
    }
  }
}

extension Conversion.Choices {
  static func naming(_ count: Int) -> Self {
    var choices = Self()
    choices.logins = (0..<count).map { SSHSpec(address: "203.0.113.\($0 + 1)", user: "u") }
    return choices
  }
}
