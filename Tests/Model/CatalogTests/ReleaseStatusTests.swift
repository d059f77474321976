// SPDX-License-Identifier: Apache-2.0

import Catalog
import Testing
import Values

struct ReleaseStatusTests {
  @Test func eachMinorEndsAfterTheOneBefore() throws {
    let ends = try Catalog.standard.minors.map {
      try #require(ReleaseStatus(KubernetesVersion(1, $0.minor, 0)).endOfLife, "\($0)")
    }
    #expect(zip(ends, ends.dropFirst()).allSatisfy { $0 < $1 })
    let next = KubernetesVersion(1, Catalog.standard.newest.minor.minor + 1, 0)
    #expect(ReleaseStatus(next).endOfLife == nil)
  }

  @Test(arguments: [
    ("2026-04-28T23:59:59Z", ""),
    ("2026-04-29T00:00:00Z", "Kubernetes 1.33 reaches its end of life on 2026-06-28"),
    ("2026-06-28T00:00:00Z", "Kubernetes 1.33 reached its end of life on 2026-06-28"),
  ])
  func theEndIsAnnounced(now: String, note: String) throws {
    let notes = ReleaseStatus(KubernetesVersion(1, 33, 4))
      .notes(at: try #require(Timestamp(rfc3339: now)))
    #expect(notes.map { String($0.prefix(note.count)) } == (note.isEmpty ? [] : [note]))
  }

  @Test(arguments: [(3, false), (4, false), (13, true)])
  func onlyALaterPatchIsNewer(patch: Int, isNewer: Bool) {
    let newest = KubernetesVersion(1, 33, patch)
    let status = ReleaseStatus(KubernetesVersion(1, 33, 4), newestPatch: newest)
    let notes = status.notes(at: Timestamp(seconds: 0))
    #expect(
      notes.map { $0.hasPrefix("\(newest) is newer than v1.33.4") } == (isNewer ? [true] : [])
    )
  }
}
