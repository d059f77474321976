// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing

@testable import Operations

@Suite(.needsLinux, .needsPackages)
struct GitCheckoutTests {
  /// Two commits are in `new`; the second one was applied, with or without further edits.
  @Test(arguments: [
    ("", "git clone -q new own", nil), ("", "git clone -q new own; cd own; commit 4", nil),
    ("", "git clone -q new own; cd own; git checkout -q HEAD~; commit 4", "the commit"),
    ("", "git init -q own; cd own; commit 4", "the commit"),
    ("", "(cd new; commit 4); git clone -q --depth 1 \"file://$PWD/new\" own", nil),
    ("", "git clone -q --depth 1 --branch old \"file://$PWD/new\" own", "the commit"),
    ("touch edit", "git clone -q new own", "the uncommitted changes"),
    ("touch edit", "cp -R new own", nil),
  ])
  func tellsWhatACheckoutLacks(edit: String, checkout: String, missing: String?) async throws {
    let scratch = try Scratch()
    func run(_ script: String) async throws {
      let start = """
        cd "$0"
        commit() {
          GIT_COMMITTER_DATE="2026-01-0$1T00:00:00Z" \
            git -c user.name=t -c user.email=t@example.com commit -q --allow-empty -m "$1"
        }

        """
      let result = try await Command.run("sh", "-ec", start + script, scratch.path)
      #expect(result.exitCode == 0, "\(result.error)")
    }
    try await run("git init -q new; cd new; commit 1; git branch old; commit 2; \(edit)")
    let applied = try #require(await GitCheckout(containing: "\(scratch.path)/new")?.head())
    try await run(checkout)
    let own = try #require(GitCheckout(containing: "\(scratch.path)/own"))
    let found = await own.missingPart(of: applied)
    #expect(missing.map { found?.hasPrefix($0) == true } ?? (found == nil), "\(found ?? "nothing")")
  }
}
