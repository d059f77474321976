// SPDX-License-Identifier: Apache-2.0

import Components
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
        summary: "content",
        contents: ContentChange(old: [], new: Array(text.utf8), path: path),
        reason: ""
      )
    }
    if let unit {
      let id = ResourceID(kind: Unit.kind, name: "a.service")
      changes.append(Change(id: id, action: unit, summary: "\(unit)", reason: ""))
    }
    let stage = PlannedStage(stage: .workers, batches: [[HostPlan(host: "h", changes: changes)]])
    return ClusterPlan(cluster: "demo", version: "v1", credentials: [], stages: [stage])
  }

  @Test(
    arguments: [
      (["/a": "1", "/key": "z"], .restart, "spec", []),
      (["/key": "z"], .start, "spec", []),
      (["/key": "z"], .restart, "edited", ["gone: v1 h file:/a  update: content"]),
      (["/a": "2", "/key": "z"], .restart, "spec", ["changed: v1 h file:/a  other contents"]),
      (["/b": "1"], nil, "spec", ["new: v1 h file:/b  update: content"]),
    ] as [([String: String], Change.Action?, String, [String])]
  )
  func aSavedPlanNamesWhatDiffers(
    files: [String: String],
    unit: Change.Action?,
    spec: String,
    lines: [String]
  ) {
    let both = ["x", "y"].map {
      SavedPlan(Self.plan(["/a": "1", "/key": $0], unit: .restart), spec: Digest(of: "spec"))
    }
    let current = SavedPlan(Self.plan(files, unit: unit), spec: Digest(of: spec))
    #expect(both[0].withoutChance(both[1]).differences(to: current) == lines)
  }

  @Test func textInMarkdownCannotLeaveItsFence() {
    let text = PlanMarkdown.render(Self.plan(["/a": "```\n# title\n"]), .changes, reasons: false)
    #expect(text.contains("\n````diff\n") && text.hasSuffix("\n````\n\n</details>\n"))
    #expect(text.contains("\n+        # title\n"))
  }

  @Test func aLongPlanFitsAComment() {
    let files = Dictionary(uniqueKeysWithValues: (0..<4000).map { ("/file/\($0)", "text") })
    let text = PlanMarkdown.render(Self.plan(files), .changes, reasons: false)
    #expect(text.count < 65_536 && text.contains(" more lines\n"))
  }
}
