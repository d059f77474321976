// SPDX-License-Identifier: Apache-2.0

import Spec
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Operations

/// What the state directory remembers of earlier runs and specs.
@Suite struct HistoryTests {
  private let scratch: Scratch
  private let state: StateDirectory

  init() throws {
    scratch = try Scratch()
    state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "demo")
    try state.create()
  }

  private var runs: [ClusterReport.Run] { ReportOperation.runs(Journal.recent(in: state.path)) }

  @Test func allPlansOfACommandAreOneRunWithItsResult() async {
    let command = CommandRun()
    for (from, to) in [("v1.32.1", "v1.33.4"), ("v1.33.4", "v1.34.3")] {
      let journal: Journal = CommandRun.$current.withValue(command) { Journal.current(in: state) }
      await journal.add(.upgrade, subject: from, detail: to)
      await journal.add(.ok, host: "a", subject: "unit:kubelet.service")
      let events: EventSink = journal.recordingObjects { _ in }
      await events(.stepDone(host: "api", step: "deployment/coredns"))
      await journal.add(.done)
    }
    await command.end("up failed", isGood: false, cause: "a check")
    #expect(runs.map(\.result) == [.failed("up failed: a check")])
    #expect(runs.first?.changes == 2 && runs.first?.objects.count == 2)
    #expect(runs.first?.upgrade?.from == "v1.32.1" && runs.first?.upgrade?.to == "v1.34.3")
  }

  @Test func aRunWithoutChangesCountsOnlyIfItsResultIsNews() async {
    for isGood in [false, true, true] {
      let command = CommandRun()
      await command.journal(in: state).add(.done)
      await command.end("up", isGood: isGood)
    }
    #expect(runs.map(\.result) == [.succeeded("up"), .failed("up")])
  }

  @Test func aResultAloneCreatesNoJournal() async {
    let command = CommandRun()
    _ = command.journal(in: state)
    await command.end("up failed", isGood: false)
    #expect(!state.wasApplied)
  }

  @Test func aJournalWithoutResultsClaimsNoSuccess() throws {
    let lines: String = """
      {"event":"ok","host":"a","run":"1","subject":"file:/a","time":1}
      {"event":"done","run":"1","time":2}
      {"event":"stage","run":"2","stage":"workers","time":3}
      {"detail":"full","event":"fail","host":"a","run":"3","subject":"file:/a","time":4}
      """
    try state.write(Array(lines.utf8), to: "journal.jsonl")
    let results: [ClusterReport.Run.Result] = [
      .failed("a: file:/a full"), .unknown(completedSteps: false), .unknown(completedSteps: true),
    ]
    #expect(runs.map(\.result) == results)
  }

  @Test(arguments: [("v1.34.3", true), ("v1.33.4", false)])
  func removingAHostDoesNotMakeASpecOld(version: String, isCurrent: Bool) {
    func spec(_ version: String) -> String {
      """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: demo}
      spec:
        kubernetes: {version: \(version)}
        hosts:
          - {name: a, ssh: {address: 192.0.2.1}, roles: [control-plane, etcd, worker]}

      """
    }
    let applied: String =
      spec("v1.34.3") + "    - {name: b, ssh: {address: 192.0.2.2}, roles: [worker]}\n"
    let before: ClusterSpec? = SpecReader.read(text: applied, file: "").unchecked
    #expect(SpecHistory.onlyRemovesHosts(spec(version), from: before) == isCurrent)
  }
}
