// SPDX-License-Identifier: Apache-2.0

import Components
import Essentials
import Resources
import Testing
import Values

@testable import Planner

struct ReviewTests {
  /// `files` are the new contents by path.
  private static func plan(_ files: [String: String], unit: Change.Action? = nil) -> ClusterPlan {
    var changes = files.sorted { $0.key < $1.key }.map { path, text in
      Change(
        id: ResourceID(kind: File.kind, name: path),
        action: .update,
        summary: "other contents",
        contents: ContentChange(old: [], new: Array(text.utf8), path: path),
        reason: ""
      )
    }
    if let unit {
      let id = ResourceID(kind: Resources.Unit.kind, name: "a.service")
      changes.append(Change(id: id, action: unit, summary: "\(unit)", reason: ""))
    }
    let stage = PlannedStage(stage: .workers, batches: [[HostPlan(host: "h", changes: changes)]])
    return ClusterPlan(cluster: "demo", version: "v1", credentials: [], stages: [stage])
  }

  @Test(
    arguments: [
      (["/a": "1", "/key": "z"], .restart, []),
      (["/key": "z"], .start, []),
      (["/a": "2", "/key": "z"], .restart, ["changed: v1 h file:/a  other contents"]),
      (["/b": "1"], nil, ["new: v1 h file:/b  update: other contents"]),
    ] as [([String: String], Change.Action?, [String])]
  )
  func aSavedPlanNamesWhatDiffers(files: [String: String], unit: Change.Action?, lines: [String]) {
    let both = ["x", "y"].map { Self.plan(["/a": "1", "/key": $0], unit: .restart) }
    let saved = SavedPlan(both[0], again: both[1], spec: Digest(of: "spec"))
    #expect(saved.agreement.news(in: Self.plan(files, unit: unit)) == lines)
  }

  /// A plan lists the block whenever etcd has data and the API does not answer.
  @Test func anInterruptedFirstRunNeedsNoApprovalForTheBlockOfRemovedHosts() {
    var later = Self.plan([:])
    let objects = [RegistrationBlock.title, "secret/a"].map {
      ObjectChange(action: .create, name: $0, summary: "new", reason: "")
    }
    later.stages.append(PlannedStage(stage: .objects, objects: objects))
    let saved = SavedPlan(Self.plan([:]), again: Self.plan([:]), spec: Digest(of: "spec"))
    #expect(saved.agreement.news(in: later) == ["new: v1 secret/a  create: new"])
  }

  enum Addition: CaseIterable {
    case command, reset, loss, drain, noDrain, deletion

    func add(to plan: inout ClusterPlan) {
      switch self {
      case .command: plan.steps += on(["h"], .awaitCommand("touch x"))
      case .reset: plan.leaving = [LeavingHost(host: "c", removals: [])]
      case .loss: plan.losses = [Loss(.deletedVolume, "claim/data", detail: "with its owner")]
      case .drain: plan.steps += on(["h"], .drain(Drain(nodes: [:], leaving: [])))
      case .noDrain: plan.steps += on(["h"], .podsStay(.noTaker))
      case .deletion:
        let object = ObjectChange(action: .remove, name: "secret/a", summary: "", reason: "")
        plan.stages.append(PlannedStage(stage: .addons, objects: [object]))
      }
    }
  }

  @Test(arguments: Addition.allCases, [ClusterPlan.Next.upgrade, .afterDepartures, .afterRepair])
  func aLaterPlanAsksAboutNewDisruptions(_ addition: Addition, after next: ClusterPlan.Next) {
    var first = Self.plan(["/a": "1"])
    first.next = next
    var later = Self.plan([:])
    addition.add(to: &later)
    for var agreement in [ApprovedChanges.nothing, .procedure] {
      agreement.add(first)
      #expect(agreement.news(in: later, after: [first]).count == 1)
      agreement.add(later)
      #expect(agreement.news(in: later, after: [first]) == [])
    }
  }

  @Test(
    arguments: [
      (.afterDepartures, [], false), (.upgrade, [], false), (.afterRepair, [], true),
      (.afterDepartures, ["h"], true),
    ] as [(ClusterPlan.Next, [String], Bool)]
  )
  func onlyAnnouncedUpkeepNeedsNoQuestion(next: ClusterPlan.Next, skipped: [String], asks: Bool) {
    var first = Self.plan([:])
    first.next = next
    first.skippedHosts = skipped
    #expect(
      ApprovedChanges.nothing.news(in: Self.plan(["/routes": "1"]), after: [first]).isEmpty != asks
    )
  }

  @Test(
    arguments: [
      (true, true, [], false), (false, true, [], true), (true, false, [], true),
      (true, true, ["h"], true),
    ] as [(Bool, Bool, [String], Bool)]
  )
  func aSavedPlanGoesOnAfterAHostHasLeft(
    continues: Bool,
    hasLeft: Bool,
    skipped: [String],
    stops: Bool
  ) throws {
    var first = Self.plan([:])
    var rest = Self.plan(["/routes": "1"])
    Addition.reset.add(to: &first)
    first.skippedHosts = skipped
    if !hasLeft { Addition.reset.add(to: &rest) }
    let file = try JSONEncoder().encode(SavedPlan(first, again: first, spec: Digest(of: "spec")))
    let saved = try JSONDecoder().decode(SavedPlan.self, from: file)
    let agreement = continues ? saved.continuedAgreement : saved.agreement
    #expect(agreement.news(in: rest).isEmpty != stops)
    Addition.deletion.add(to: &rest)
    #expect(agreement.news(in: rest).contains { $0.contains("secret/a") })
  }

  @Test func everyFormEndsWithTheLosses() throws {
    var plan = Self.plan(["/a": "1"])
    try plan.requireNoLosses()
    Addition.loss.add(to: &plan)
    let line = "- delete claim/data: with its owner\n"
    #expect(PlanText.render(plan, .brief).hasSuffix("\nCannot be undone\n  \(line)"))
    #expect(PlanOverview.lines(plan).text.hasSuffix(line))
    #expect(PlanMarkdown.render(plan, .brief, reasons: false).hasSuffix("```diff\n\(line)```\n"))
    let json = JSONValue.parse(Array(try JSONEncoder().encode(plan)))
    #expect(json?["losses"]?[0]?["kind"] == "deletedVolume")
    let failure = #expect(throws: Failure.self) { try plan.requireNoLosses() }
    #expect(failure?.why == "delete claim/data: with its owner")
  }

  @Test(
    arguments: [
      ("old\n", ["a"], "this spec is older"), ("# note\r\nold\r\n", ["a"], "this spec is older"),
      ("old\nedit\n", ["a"], "this spec may be o"), ("new\nedit\n", ["c"], nil),
    ] as [(String, [String], Substring?)]
  )
  func anOlderSpecIsRecognized(text: String, hosts: [String], start: Substring?) {
    let history = ReplacedSpec("old\n", hosts: ["a"])
      .added(to: [], by: ReplacedSpec("new\n", hosts: ["a", "c"]))
    var plan = Self.plan([:])
    Addition.reset.add(to: &plan)
    #expect(ReplacedSpec(text, hosts: hosts).warning(of: plan, in: history)?.prefix(18) == start)
    let sure: String? = ReplacedSpec(text, hosts: hosts).warning(
      of: plan,
      in: history,
      isCurrent: true
    )
    #expect((sure != nil) == (start == "this spec is older"))
  }

  @Test func aSavedPlanDoesNotUndoANewerSpec() {
    var plan = Self.plan(["/a": "1"])
    let saved = SavedPlan(plan, again: plan, spec: Digest(of: "spec"))
    plan.rollback = "older"
    #expect(saved.agreement.news(in: plan) == ["new: older  go back"])
    #expect(ApprovedChanges.procedure.news(in: plan) == [])
  }

  @Test func textInMarkdownCannotLeaveItsFence() {
    let text = PlanMarkdown.render(Self.plan(["/a": "```\n# title\n"]), .changes, reasons: false)
    #expect(text.contains("\n````diff\n") && text.hasSuffix("\n````\n\n</details>\n"))
    #expect(text.contains("\n+        # title\n"))
  }

  @Test func anUnchangedListItemIsNoDeletionInMarkdown() {
    let object = ObjectChange(
      action: .update,
      name: "a",
      summary: "",
      diff: UnifiedDiff(lines: [.kept("- stays"), .removed("- goes")]),
      reason: ""
    )
    var plan = Self.plan([:])
    plan.stages = [PlannedStage(stage: .addons, objects: [object])]
    let lines = PlanMarkdown.render(plan, .changes, reasons: false).split(separator: "\n")
    #expect(lines.filter { $0.hasPrefix("-") } == ["-        - goes"])
  }

  @Test func aLongPlanFitsAComment() {
    let files = Dictionary(uniqueKeysWithValues: (0..<4000).map { ("/file/\($0)", "text") })
    let text = PlanMarkdown.render(Self.plan(files), .changes, reasons: false)
    #expect(text.count < 65_536 && text.contains(" more lines\n"))
  }

  @Test func markdownHasNoDiffHeaders() {
    let text: String = PlanMarkdown.render(Self.plan(["/a": "++ b\n"]), .changes, reasons: false)
    let marked = text.split(separator: "\n").filter { $0.hasPrefix("+") || $0.hasPrefix("-") }
    #expect(marked == ["+        ++ b"])
  }

  @Test func theQuestionShowsTheDiffsOfThePlan() {
    let plan: ClusterPlan = Self.plan(["/a": "replicas: 2\n"])
    #expect(PlanText.proposal(plan, isVerbose: false).text.contains("+replicas: 2"))
  }

  @Test func aReasonIsNoRemovalInMarkdown() {
    var plan = Self.plan([:])
    let object = ObjectChange(action: .update, name: "a", summary: "", reason: "--flag needs it")
    plan.stages = [PlannedStage(stage: .addons, objects: [object])]
    let text: String = PlanMarkdown.render(plan, .changes, reasons: true)
    #expect(text.contains("\n        --flag needs it\n"))
  }

  @Test func longListsOfStepsBreakAfterAComma() {
    let line: PlanLine = .steps(["drain", "stop", "wait", "start", "end"], hosts: ["a", "b"])
    #expect(
      line.text(breakingStepsAt: 22) == "    a, b: drain, stop,\n      wait, start,\n      end"
    )
  }

  /// The old text has the word of a placeholder also where nothing is hidden.
  @Test(arguments: [true, false])
  func hiddenValuesAreExplained(isExplained: Bool) {
    let old: [UInt8] = Array("a: (hidden) menu\n".utf8)
    let contents = ContentChange(old: old, new: [], path: "/a", showsOld: !isExplained)
    let object = ObjectChange(
      action: .update,
      name: "a",
      summary: "",
      diff: contents.comparison,
      reason: ""
    )
    var plan = Self.plan([:])
    plan.stages = [PlannedStage(stage: .addons, objects: [object])]
    #expect(PlanText.render(plan, .changes).contains("could contain a password") == isExplained)
    #expect(!PlanText.render(plan, .brief).contains("could contain a password"))
  }
}
