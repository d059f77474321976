// SPDX-License-Identifier: Apache-2.0

import Platform
import TestSupport
import Testing
import Values

@Suite struct UserFileTests {
  private func text(_ path: String, limit: Limit = .smallFile) throws -> String {
    try UserFile.text(path, limit: limit, what: "file", remedy: "correct it")
  }

  @Test(
    arguments: [
      ([], ""), ([0x61, 0xC3, 0xA9], "aé"), ([0xEF, 0xBB, 0xBF, 0x61], "a"), ([0xFF, 0xFE], ""),
      ([0xFF, 0xFE, 0x61, 0, 0x3D, 0xD8, 0, 0xDE], "a😀"), ([0xFE, 0xFF, 0, 0x61, 0, 0xE9], "aé"),
      ([0xFF, 0xFE, 0x61, 0, 0x62], "a\u{FFFD}"), ([0x61, 0xE9], "a\u{FFFD}"),
    ] as [([UInt8], String)]
  )
  func readsWhatEditorsSave(bytes: [UInt8], expected: String) throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    #expect(try text(try scratch.write(bytes, to: "a")) == expected)
  }

  @Test func refusesBinaryAndLargeFiles() throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let path = try scratch.write("", to: "a")
    #expect(truncate(path, off_t(Limit.smallFile.most)) == 0)
    let binary = #expect(throws: Failure.self) { try text(path) }
    #expect(binary?.why == "it has a NUL byte, so it is not text")
    #expect(truncate(path, 3 << 30) == 0)
    for path in [path, "/dev/zero"] {
      let failure = #expect(throws: Failure.self) { try text(path) }
      #expect(failure?.why == "it is larger than 1 MiB")
    }
    let failure = #expect(throws: Failure.self) { try text(scratch.path) }
    #expect(failure?.why == "Is a directory")
  }

  @Test func theManualShowsTheLimits() throws {
    let root = #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
    let rows = Limit.allCases.map { "| \($0.subject) | \($0.text) |\n" }.joined()
    #expect(try text("/\(root)/docs/limits.md").contains("|---|---|\n\(rows)\n"))
  }
}
