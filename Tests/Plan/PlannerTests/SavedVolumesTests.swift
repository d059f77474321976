// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Planner

@Suite("Where a restore puts volumes") struct SavedVolumesTests {
  /// `db` and `log` are on a, `web` is on b, and `cache` is on both.
  private static let saved = SavedVolumes(
    copies: [("db", "a"), ("log", "a"), ("web", "b"), ("cache", "a"), ("cache", "b")].enumerated()
      .map {
        SavedVolumes.Copy(
          number: $0.offset,
          volume: $0.element.0,
          claim: "shop/\($0.element.0)",
          host: $0.element.1,
          node: $0.element.1,
          path: "/srv/\($0.element.0)",
          size: DataSize(kibibytes: 2_202_010),
          time: Timestamp(seconds: 0)
        )
      },
    paths: [
      "a": ["/srv/db", "/srv/log", "/srv/cache"], "b": ["/srv/web", "/srv/cache"],
      "x": ["/srv//db/"],
    ]
  )

  @Test(arguments: [
    (["a": "a", "b": "b"], "db a, log a, web b, cache a, cache b"),
    (["b": "b"], "db b b, log b b, web b, cache b"),
    (["b": "b", "c": "ip-c"], "db c ip-c, log c ip-c, web b, cache b"),
    (["c": "c", "d": "d"], "db c c, log c c, web d d"),
    (["a": "ip-a", "b": "b"], "db a ip-a, log a ip-a, web b, cache a, cache b"),
    (["x": "x"], "web x x"),
    ([:], ""),
  ])
  func placements(nodes: [String: String], expected: String) {
    let found = Self.saved.placements(on: nodes).map {
      [$0.copy.volume, $0.host, $0.newNode].compactMap(\.self).joined(separator: " ")
    }
    #expect(found.joined(separator: ", ") == expected)
  }

  @Test func thePlanNamesWhatGoesBackAndWhatIsLacking() {
    var plan = VolumePlan()
    plan.placements = Array(Self.saved.placements(on: ["b": "b"])[1...2])
    plan.replacing = [2]
    #expect(
      plan.sentences(among: ["log", "web", "csi"]) == [
        "shop/log (2.1 GiB) on b instead of a comes back as of 1970-01-01T00:00:00Z",
        "shop/web (2.1 GiB) on b goes back in time to 1970-01-01T00:00:00Z; its pods restart, and its files are set aside",
        "not included, so their files stay as they are, and new hosts have none: csi",
      ]
    )
  }
}
