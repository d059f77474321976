// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Verify

struct CommonNodeTests {
  /// Each word is a failed check, and its letters are the nodes that take part.
  @Test(arguments: [
    ("ac bc c", "c 3"), ("ac bc a-", "none"), ("ab ba", "none"), ("c c -", "c 2"),
    ("c - -", "none"),
  ])
  func failedChecksHaveANodeInCommon(failed: String, common: String) {
    let checks = failed.split(separator: " ").map { word in
      word.filter(\.isLetter).reduce(Check(area: "pod", subject: "", passed: false, detail: "")) {
        $0.involving(String($1))
      }
    }
    let passed = Check(area: "pod", subject: "", passed: true, detail: "").involving("a")
    #expect((checks + [passed]).commonNode.map { "\($0) \($1)" } ?? "none" == common)
  }
}
