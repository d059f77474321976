// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Commands

@Suite struct PlanColorsTests {
  @Test(arguments: [
    ("Stage 1: etcd\n\n  node-1\n", "<1mStage 1: etcd<0m\n\n  node-1\n"),
    ("warning: a", "<33mwarning: a<0m"),
    ("    + file:/a  new", "    <32m+<0m file:/a  new"),
    ("    ! unit:a", "    <33m!<0m unit:a"),
    ("        -maxPods: 1", "        <31m-maxPods: 1<0m"),
    ("         - an item that stays", "         - an item that stays"),
  ])
  func signsGetTheirColors(_ plan: String, _ painted: String) {
    #expect(PlanColors.paint(plan).replacing("\u{1B}[", with: "<") == painted)
  }

  @Test(arguments: [(true, "<32ma<0m\n"), (false, "<31ma<0m\n")])
  func resultsAreGreenOrRed(_ isGood: Bool, _ painted: String) {
    #expect(PlanColors.paint("a\n", isGood: isGood).replacing("\u{1B}[", with: "<") == painted)
    #expect(!PlanColors.paint("\u{1B}[2J", isGood: isGood).contains("\u{1B}[2J"))
  }

  @Test func hostsCannotControlTheTerminal() {
    #expect(!PlanColors.paint("        -\u{1B}[2J").contains("\u{1B}[2J"))
  }

  @Test(arguments: [
    (["TERM": "xterm"], true), (["NO_COLOR": ""], true), (["NO_COLOR": "1"], false),
    (["TERM": "dumb"], false),
  ])
  func usersCanTurnThemOff(_ environment: [String: String], _ areWanted: Bool) {
    #expect(PlanColors.areWanted(environment) == areWanted)
  }
}
