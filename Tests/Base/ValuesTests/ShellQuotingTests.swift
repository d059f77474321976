// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

/// Compares our quoting with real shells.
@Suite(.needsLinux, .needsPackages) struct ShellQuotingTests {
  private static let texts: [String] =
    [
      "", "plain", "/usr/local/bin/x-1_2.3", "a b", " ", "\t", "\n", "a\nb\n", "'", "''", "'a'",
      "\"",
      "\\", "\\n", "$HOME", "$(touch /tmp/x)", "`id`", "a;b", "a&b", "a|b", "a>b", "*", "?", "[a]",
      "{a,b}",
      "~", "~root", "#", "!", "!!", "=", "a=b", "-n", "--", "%s", "é", "e\u{301}", "'\u{301}",
      "a'\u{FE0F}b",
      "'\u{200D}'", "\u{1F468}\u{200D}\u{1F469}", "\r\n", "'\r\n'", "\u{7F}", "\u{1}", "if", "日本語",
      "\u{FEFF}",
      "$'\\x41'", "<(ls)", "a\\'b",
    ] + random

  /// Random texts of characters that are special in shells, from a fixed seed.
  private static var random: [String] {
    var state: UInt64 = 42
    let alphabet = Array("'\"\\$`!#&;|<>(){}[]*?~= \t\n-\u{301}ab/".unicodeScalars)
    return (0..<200).map { _ in
      var text = ""
      for _ in 0..<12 {
        state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        text.unicodeScalars.append(alphabet[Int(state >> 33) % alphabet.count])
      }
      return text
    }
  }

  @Test(arguments: ["dash", "bash", "bash --posix", "busybox sh"])
  func everyShellReadsTheOriginalText(shell: String) throws {
    // A NUL ends each text, because no text can contain one.
    let script = Self.texts.map { "printf '%s\\0' \(Shell.quote($0))\n" }.joined()
    let output = try Self.run(shell, script)
    let read = output.split(separator: 0, omittingEmptySubsequences: false).map(Array.init)
    #expect(read == Self.texts.map { Array($0.utf8) } + [[]])
  }

  @Test(arguments: ["dash", "bash", "busybox sh"])
  func commandsKeepTheirWords(shell: String) throws {
    let output = try Self.run(shell, Shell.command(["printf", "<%s>"] + Self.texts))
    #expect(output == Self.texts.flatMap { Array("<\($0)>".utf8) })
  }

  @Test(arguments: [
    "a", "/etc/kubernetes/pki/ca.crt", "10.0.0.0/8", "user@host:22", "1,2", "50%", "a+b",
  ])
  func plainWordsStayUnquoted(text: String) {
    #expect(Shell.quote(text) == text)
  }

  @Test func escapesAQuoteBeforeACombiningMark() {
    #expect(Array(Shell.quote("'\u{301}").utf8) == Array("''\\''\u{301}'".utf8))
  }

  private static func run(_ shell: String, _ script: String) throws -> [UInt8] {
    let directory = try Scratch()
    let path = try directory.write(script, to: "script")
    defer { directory.remove() }
    let (output, code) = try Command.shell("\(shell) \(path)")
    #expect(code == 0)
    return output
  }
}
