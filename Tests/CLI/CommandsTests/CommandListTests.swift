// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Commands
import Essentials
import Testing

@Suite struct CommandListTests {
  private static func leaves(of command: any ParsableCommand.Type) -> [String] {
    command.configuration.subcommands.flatMap { child -> [String] in
      let below = leaves(of: child)
      return below.isEmpty ? [child._commandName] : below.map { "\(child._commandName) \($0)" }
    }
  }

  @Test func `the help begins with the daily commands`() {
    let names: [String] = KubewrightCommand.helpMessage(columns: 200).split(separator: "\n")
      .drop { !$0.hasSuffix("SUBCOMMANDS:") }.dropFirst().prefix(4)
      .map { String($0.dropFirst(2).prefix { $0 != " " }) }
    #expect(names == ["init", "plan", "up", "status"])
  }

  @Test func `the scenario for stale directories lists every command`() throws {
    let tests = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../..")
    let list = try Data(contentsOf: tests.appending(path: "EndToEnd/Support/commands.txt"))
    let listed = String(decoding: list, as: UTF8.self).split(separator: "\n")
      .filter { !$0.hasPrefix("#") }.map { String($0.prefix { $0 != "|" }.dropLast()) }
    #expect(listed.sorted() == Self.leaves(of: KubewrightCommand.self).sorted())
  }
}
