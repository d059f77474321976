// SPDX-License-Identifier: Apache-2.0

import Planner
import Resources
import Testing

@testable import Commands

@Suite struct LayoutTests {
  static let messages: [(String, String)] = [
    ("exactly twenty chars\n", "exactly twenty chars\n"),
    ("3 to create, 11 API objects", "3 to create, 11 API\n  objects"),
    (
      "  fix: run `kubewright reset --host a`, then up",
      "  fix: run\n    `kubewright reset --host a`,\n    then up"
    ),
    ("one ` alone does not quote", "one ` alone does not\n  quote"),
    ("Apply this long plan? [y/N] ", "Apply this long\n  plan? [y/N] "),
    ("error:\n    forbids hostNetwork=true", "error:\n    forbids\n      hostNetwork=true"),
    ("error\n  add:\n    ip route add 10.0.0.0/8", "error\n  add:\n    ip route add 10.0.0.0/8"),
    (
      "error:\n    lacks:\n    -A INPUT -p tcp -j LOG",
      "error:\n    lacks:\n    -A INPUT -p tcp -j LOG"
    ),
    ("remove it: kubectl delete node node-1", "remove it:\n  kubectl delete node node-1"),
    ("read (journalctl -u ssh) now", "read\n  (journalctl -u ssh)\n  now"),
    ("", ""),
  ]

  @Test(arguments: messages)
  func `messages break between words`(text: String, broken: String) {
    #expect(LineWrapper.message(text, columns: 20) == broken)
    #expect(LineWrapper.message(text, columns: nil) == text)
  }

  static let plans: [(PlanLine, String)] = [
    (.diff(.removed("a line of a diff stays whole")), "        -a line of a diff stays whole"),
    (
      .steps(["drain", "change", "wait", "end"], hosts: ["a"]),
      "    a: drain,\n      change, wait,\n      end"
    ),
    (
      .steps(["drain", "stop", "wait", "end"], hosts: ["a"]), "    a: drain, stop,\n      wait, end"
    ),
    (.steps(["drain", "end"], hosts: ["a"]), "    a: drain, end"),
    // Two lines of a log are not one list of steps.
    (.prose("a: it cannot start,\n      b"), "  a: it cannot\n    start,\n      b"),
  ]

  @Test(arguments: plans)
  func `plans break outside of diffs`(line: PlanLine, broken: String) {
    #expect(LineWrapper.plan([line], columns: 20) == broken + "\n")
    #expect(LineWrapper.plan([line], columns: nil) == line.text + "\n")
  }

  @Test func `a long list of steps is broken only once`() {
    let line: PlanLine = .steps(Array(repeating: "restart", count: 12), hosts: [])
    #expect(LineWrapper.plan([line], columns: 100) == line.text + "\n")
    let rows: [String] = LineWrapper.lines(of: LineWrapper.plan([line], columns: 60))
    #expect(rows.map(\.count) == [57, 58, 0])
  }

  @Test func `a flag after a break is not painted as a removal`() {
    let text: String = PlanColors.paint([.warning("pass --all")], columns: 15)
    #expect(text == "\u{1B}[33mwarning: pass\n  --all\u{1B}[0m\n")
  }

  static let tables: [(Int?, String)] = [
    (nil, "HOST  SEEN\na     the kubelet does not answer\n"),
    (33, "HOST  SEEN\na     the kubelet does not answer\n"),
    (32, "HOST  SEEN\na     the kubelet does not\n      answer\n"),
    (20, "HOST\na\n  seen: the kubelet\n    does not answer\n"),
  ]

  @Test(arguments: tables)
  func `tables fit`(columns: Int?, text: String) {
    let rows: [[String]] = [["HOST", "SEEN"], ["a", "the kubelet does not answer"]]
    #expect(FittedTable.text(rows, columns: columns) == text)
  }

  @Test func `only a value of all rows moves below the table`() {
    var rows: [[String]] = [
      ["HOST", "RUNTIME", "UNITS"], ["a", "containerd://2", "8 of 8 active"],
      ["b", "containerd://2", "4 of 4 active"],
    ]
    #expect(
      FittedTable.text(rows, columns: 30, oftenEqual: ["RUNTIME"])
        == "HOST  UNITS\na     8 of 8 active\nb     4 of 4 active\nruntime of all: containerd://2\n"
    )
    rows[2][1] = "-"
    #expect(
      FittedTable.text(rows, columns: 30, oftenEqual: ["RUNTIME"])
        == "HOST  RUNTIME\na     containerd://2\n  units: 8 of 8 active\n"
        + "b     -\n  units: 4 of 4 active\n"
    )
  }
}
