// SPDX-License-Identifier: Apache-2.0

import Manifests
import Testing
import Values

@Suite struct JobAndHookTests {
  private func job(_ patch: JSONValue = [:]) -> APIObject {
    let job: JSONValue = [
      "apiVersion": "batch/v1", "kind": "Job", "metadata": ["name": "db.migrate"],
      "spec": ["template": "a"],
    ]
    return APIObject(job.merging(patch), reason: "")
  }

  @Test(arguments: [
    ("pre-delete", true), ("post-delete", true), ("pre-rollback,post-rollback", true),
    ("test", true), ("test-success", true), (" Pre-Delete ", true), ("pre-install", false),
    ("post-upgrade, post-rollback", false), ("pre-delete,Post-Install", false),
  ])
  func onlyHooksOfInstallsAndUpgradesAreUsed(events: String, isUnused: Bool) {
    let hook = job(["metadata": ["annotations": ["helm.sh/hook": .string(events)]]])
    #expect(hook.isUnusedHook == isUnused && !job().isUnusedHook)
  }

  @Test func theContentOfAJobIsItsSpec() {
    let runs = JobRuns(parent: JobRuns.patch(recording: job()))
    #expect(runs.state(of: job(["metadata": ["labels": ["a": "b"]]])) == .sameContent)
    #expect(runs.state(of: job(["metadata": ["namespace": "default"]])) == .sameContent)
    #expect(runs.state(of: job(["spec": ["template": "b"]])) == .otherContent)
    #expect(runs.state(of: job(["metadata": ["namespace": "shop"]])) == .unrecorded)
    #expect(runs.state(of: job(["apiVersion": "batch.example.org/v1"])) == nil)
  }

  @Test func aJobThatLeftTheSpecIsForgotten() throws {
    let parent = try #require(JobRuns.patch(recording: job())).merging(["data": ["note": "a"]])
    #expect(JobRuns(parent: parent).stale(besides: [job()]).isEmpty)
    let stale = try #require(JobRuns(parent: parent).stale(besides: []).first)
    #expect(stale.title == "job/db.migrate -n default")
    #expect(parent.merging(stale.patch) == ["data": ["note": "a"]])
  }
}
