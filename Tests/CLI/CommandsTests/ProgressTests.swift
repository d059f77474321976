// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Testing
import Values
import Verify

@testable import Commands
@testable import Operations

/// What a run says while it works, and at its end.
@Suite struct ProgressTests {
  @Test func theStatusNamesTheStepsThatRun() {
    var steps = StepProgress(total: 20)
    for host in ["g", "f", "e", "d", "c", "b", "a"] { steps.begin("installing x (apt)", on: host) }
    steps.end(on: "a")
    steps.begin("starting y", on: "a")
    // The API reports only the ends of its steps, which are not among those of the hosts.
    steps.end(on: "api")
    #expect(steps.text == "a: starting y; b, c, d, e, f and 1 more: installing x (apt)")
    #expect(steps.meter?.text == "1 of 20 steps done")
    #expect(StepProgress().text == nil && StepProgress().meter == nil)
  }

  @Test func aLongErrorAppearsOnce() {
    let error = String(repeating: "long ", count: 20)
    let checks = ["on a", "on b"].map {
      Check(area: "pod", subject: $0, passed: false, detail: error)
    }
    let table = CheckReport.table(of: checks)
    #expect(table.ranges(of: error).count == 1 && table.hasSuffix("the same as for \"on a\"\n"))
  }

  @Test func theLastLineNamesTheHostsThatWereLeftOut() {
    #expect(RunLeftovers(reasons: [], absent: [], unchanged: []).summary == nil)
    #expect(
      RunLeftovers(reasons: [], absent: ["vm-1"], unchanged: []).summary
        == "vm-1 did not join the cluster: fix the cause above and run `kubewright up` again, or "
        + "remove the host from the spec"
    )
    let both = RunLeftovers(reasons: [], absent: ["a"], unchanged: ["b", "c"]).summary
    #expect(both?.hasPrefix("a did not join the cluster, and b, c did not get this run's") == true)
  }

  @Test(
    arguments: [
      ["up"], ["plan"], ["status"], ["verify"], ["reset"], ["report"], ["certs", "renew"],
      ["restore", "--from", "a"], ["adopt", "--name", "a", "b"], ["etcd", "members"],
      ["init", "a"],
    ]
  )
  func commandsThatReachHostsTakeATimeout(_ words: [String]) {
    #expect(throws: Never.self) {
      _ = try KubewrightCommand.parseAsRoot(words + ["--timeout", "600"])
    }
  }

  @Test(
    arguments: [
      ["up"], ["reboot"], ["certs", "renew"], ["certs", "rotate-ca", "cluster"],
      ["secrets", "rotate-key"], ["tokens", "rotate-key"], ["state", "recover"],
    ]
  )
  func commandsThatStopAtARegressionCanTolerateIt(_ words: [String]) {
    #expect(throws: Never.self) {
      _ = try KubewrightCommand.parseAsRoot(words + ["--tolerate", "kube-system/agent"])
    }
  }

  @Test func aDiagnosisWithoutFindingsNamesANextStep() {
    let checks = DiagnosedError(error: ChecksFailed(description: "timeout"), findings: [])
    #expect(checks.text.contains("no further cause") && checks.text.contains("--timeout"))
    #expect(checks.cause == "the cluster did not pass its checks")
    var failure = Failure(.step, host: "a", "etcd failed", why: "a log")
    #expect(DiagnosedError(error: failure, findings: []).text.contains("support-bundle"))
    #expect(DiagnosedError(error: failure, findings: []).cause == "a: etcd failed")
    failure.remedy = "start etcd"
    #expect(
      DiagnosedError(error: failure, findings: []).text == "the diagnosis found no further cause"
    )
  }
}
