// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Verify

@Suite struct PodReportTests {
  private let queries: [PodReport.Query] = [
    .pod(node: "a"), .pod(node: "b"), .dial, .etcd(host: "a"), .service,
  ]

  private func verdicts(_ log: String) -> [Bool] {
    PodReport(log: log).checks(of: queries, from: "pod on a").map(\.passed)
  }

  @Test func allChecksPass() {
    let log = "pod a ok\npod b ok\ndial itself ok\netcd a failed\nservice servers ok b\nend\n"
    #expect(verdicts(log) == [true, true, true, true, true])
    #expect(PodReport(log: log).isWhole)
  }

  @Test(arguments: [
    (
      "pod a failed\npod b ok\ndial itself ok\netcd a failed\nservice servers ok b\nend", 0,
      "no answer"
    ),
    (
      "pod a ok\npod b ok\ndial itself failed\netcd a failed\nservice servers ok b\nend", 2,
      "not reachable, so the checks of etcd are inconclusive"
    ),
    (
      "pod a ok\npod b ok\ndial itself ok\netcd a ok\nservice servers ok b\nend", 3,
      "the port is open to pods"
    ),
    (
      "pod a ok\npod b ok\ndial itself ok\netcd a failed\nservice servers failed\nend", 4,
      "no answer"
    ),
  ])
  func aBadAnswerFailsOnlyItsCheck(log: String, index: Int, detail: String) {
    let checks = PodReport(log: log).checks(of: queries, from: "pod on a")
    #expect(checks.indices.filter { !checks[$0].passed } == [index])
    #expect(checks[index].detail == detail)
  }

  @Test func aFailedCommandSaysWhy() {
    let report = PodReport(log: "pod a failed timeout: can't execute '3'\nend\n")
    let checks = report.checks(of: [.pod(node: "a")], from: "pod on a")
    #expect(checks.map(\.detail) == ["no answer: timeout: can't execute '3'"])
  }

  @Test(arguments: ["", "end", "pod a", "\u{0}\u{1}", "wget: applet not found\n"])
  func missingAnswersFail(log: String) {
    let checks = PodReport(log: log).checks(of: queries, from: "pod on a")
    #expect(checks.allSatisfy { !$0.passed && $0.detail == "not tried: the pod ended too early" })
  }

  @Test func theSecondFamilyHasLinesOfItsOwn() {
    let log =
      "pod a ok\nsecond pod a failed\nservice servers failed\nsecond service servers ok b\nend\n"
    let report = PodReport(log: log)
    let asked = queries.filter(\.isOfFamily)
    #expect(asked == [.pod(node: "a"), .pod(node: "b"), .service])
    #expect(report.checks(of: asked, from: "pod on a").map(\.passed) == [true, false, false])
    #expect(
      report.ofSecondFamily.checks(of: asked, from: "pod on a").map(\.passed)
        == [false, false, true]
    )
  }

  @Test func anIncompleteLogIsDetected() {
    #expect(!PodReport(log: "pod a ok\npod b o").isWhole)
    #expect(verdicts("pod a ok\npod b o") == [true, false, false, false, false])
  }
}
