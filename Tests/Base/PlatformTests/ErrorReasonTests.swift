// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import TestSupport
import Testing
import Values

@Suite("Readable reasons for library errors") struct ErrorReasonTests {
  private struct Host: Codable {
    var roles: [Int]
  }

  private func reason(_ body: () throws -> Void) -> String {
    do {
      try body()
    } catch {
      return Failure.reason(of: error)
    }
    return "no error"
  }

  @Test func usesTheSystemsMessageForFiles() throws {
    let scratch = try Scratch()
    let missing = reason { _ = try Data(contentsOf: URL(filePath: "\(scratch.path)/missing")) }
    #expect(missing == "No such file or directory")
    let directory = reason { _ = try Data(contentsOf: URL(filePath: scratch.path)) }
    #expect(directory == "Is a directory")
  }

  @Test(arguments: [
    ("{", "it is not JSON"),
    ("{}", "the key roles is missing"),
    (#"{"roles": 1}"#, "at roles: wrong type"),
    (#"{"roles": [1, "x"]}"#, "at roles.[1]: wrong type"),
  ])
  func namesThePlaceInADocument(text: String, expected: String) {
    #expect(reason { _ = try JSONDecoder().decode(Host.self, from: Data(text.utf8)) } == expected)
  }

  @Test func keepsOurOwnFailures() {
    #expect(Failure.reason(of: Failure(.state, "a", why: "b")) == "a: b")
  }
}
