// SPDX-License-Identifier: Apache-2.0

import TestSupport
import Testing

/// `scripts/embed` must keep each byte, because a changed file on a host restarts its service.
struct EmbedTests {
  private static let root = #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
  private static let script = "/\(root)/scripts/embed"

  private static let texts: [String] = [
    "",
    "\n",
    "no last newline",
    "\ta\tb\t\n",
    "  a\n  b\n  ",
    "\n\n \n\t\na \n\n",
    "\\n \\(a) \\#####(a) %s \\\n\\",
    "'\"\n\"\"\"\n\"\"\"#####\n######\"",
    "\u{FEFF}\u{E9} e\u{301} \u{2028} \u{1F600}\n",
  ]

  @Test func keepsBytes() async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let source = "\(scratch.path)/main.swift"
    var command = [Self.script, source]
    var printing = ""
    for (number, text) in Self.texts.enumerated() {
      command.append(try scratch.write(text, to: "a folder/file-\(number).sh"))
      printing += "print(PackageResources.file_\(number)_sh)\n"
    }
    let embedded = try await Command.run(command)
    try #require(embedded.exitCode == 0, "\(embedded.error)")
    try scratch.write(scratch.text(of: "main.swift") + printing, to: "main.swift")

    let binary = "\(scratch.path)/main"
    let compiled = try await Command.run("swiftc", "-warnings-as-errors", source, "-o", binary)
    try #require(compiled.exitCode == 0, "\(compiled.error)")
    let printed = try await Command.run(binary).output
    let expected: String = Self.texts.map { "\(Array($0.utf8))\n" }.joined()
    #expect(printed == expected)
  }

  @Test(arguments: ["a\r\n", "a\rb", "\\######n", "\"\"\"######"])
  func refusesTextThatSwiftWouldChange(_ line: String) async throws {
    let scratch = try Scratch()
    let file = try scratch.write("first\n" + line, to: "a.sh")
    let result = try await Command.run(Self.script, "\(scratch.path)/a.swift", file)
    #expect(result.exitCode == 1)
    #expect(result.error.hasPrefix("\(file):2:"))
    #expect(throws: (any Error).self) { try scratch.text(of: "a.swift") }
  }
}
