// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Commands

struct BackupRetentionTests {
  /// The clock may have gone back, so the new backup stays whatever its date.
  @Test(arguments: [(1, [1, 3, 4]), (2, [1, 3]), (4, []), (9, [])])
  func onlyTheOldestBackupsOfTheClusterGo(keep: Int, days: [Int]) {
    func name(_ day: Int) -> String { "prod-2026010\(day)T120000Z.backup" }
    let others = ["prod-eu-20250101T120000Z.backup", "prod-before-upgrade.backup", "prod", "notes"]
    let files = [4, 1, 2, 3].map(name) + others
    let surplus = BackupCommand.surplus(among: files, of: "prod", newest: name(2), keep: keep)
    #expect(surplus == days.map(name))
  }
}
