// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Operations

struct ComponentVersionTests {
  private static let cases: [(String, [String]?, String)] = [
    ("1.5.3", ["v1.5.10", "v1.5.9", "v1.6.0", "v1.6.2", "v1.8.0"], "1.5.10 1.6.2 key: 1.5.10"),
    ("v1.5.3", ["v1.5.4-rc.1", "v1.6.0-rc.1", "latest"], "1.5.3 1.7.1 key: v1.7.1"),
    ("1.7.0", nil, "1.7.1 - key: 1.7.1"), ("1.7.2", nil, "1.7.2 - -"), ("own", nil, "own - -"),
    ("1.7.1-rc.1", nil, "1.7.1 - key: 1.7.1"),
    ("1.9.1-flannel1", ["v1.9.1-flannel2"], "1.9.1-flannel2 - key: 1.9.1-flannel2"),
  ]

  @Test(arguments: cases) func findsNewerReleases(own: String, tags: [String]?, expected: String) {
    let part = VersionedPart(name: "a", version: own, known: ["", "1.7.1"], line: "key: VERSION")
    let row: ComponentVersion = part.row(installed: [], announced: tags)
    let cells: [String] = [row.newestPatch, row.nextMinor ?? "-", row.change ?? "-"]
    #expect(cells.joined(separator: " ") == expected)
    #expect(row.confirmed == (tags != nil))
  }
}
