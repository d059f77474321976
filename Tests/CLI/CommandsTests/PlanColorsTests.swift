// SPDX-License-Identifier: Apache-2.0

import Planner
import Resources
import Testing

@testable import Commands

@Suite struct PlanColorsTests {
  static let lines: [(PlanLine, String)] = [
    (.heading("Stage 1: etcd"), "<1mStage 1: etcd<0m"), (.blank, ""),
    (.prose("node-1"), "  node-1"), (.warning("a"), "<33mwarning: a<0m"),
    (.change(.create, "file:/a  new"), "    <32m+<0m file:/a  new"),
    (.change(.restart, "unit:a"), "    <33m!<0m unit:a"),
    (.diff(.removed("maxPods: 1")), "        <31m-maxPods: 1<0m"),
    (.diff(.kept("- an item that stays")), "         - an item that stays"),
    // Texts of users and hosts that look like other kinds of lines.
    (.verbatim("--flag needs it", indent: 8), "        --flag needs it"),
    (.prose("--force was given"), "  --force was given"),
    (.warning("it runs a\nb\n  -c"), "<33mwarning: it runs a<0m\nb\n  -c"),
  ]

  @Test(arguments: lines)
  func signsGetTheirColors(_ line: PlanLine, _ painted: String) {
    #expect(PlanColors.paint([line]).replacing("\u{1B}[", with: "<") == painted + "\n")
  }

  @Test(arguments: [(true, "<32ma<0m\n"), (false, "<31ma<0m\n")])
  func resultsAreGreenOrRed(_ isGood: Bool, _ painted: String) {
    #expect(PlanColors.paint("a\n", isGood: isGood).replacing("\u{1B}[", with: "<") == painted)
    #expect(!PlanColors.paint("\u{1B}[2J", isGood: isGood).contains("\u{1B}[2J"))
  }

  @Test func hostsCannotControlTheTerminal() {
    #expect(!PlanColors.paint([.diff(.removed("\u{1B}[2J"))]).contains("\u{1B}[2J"))
  }

  @Test(arguments: [
    (["TERM": "xterm"], true), (["NO_COLOR": ""], true), (["NO_COLOR": "1"], false),
    (["TERM": "dumb"], false),
  ])
  func usersCanTurnThemOff(_ environment: [String: String], _ areWanted: Bool) {
    #expect(PlanColors.areWanted(environment) == areWanted)
  }
}
