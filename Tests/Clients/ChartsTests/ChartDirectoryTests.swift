// SPDX-License-Identifier: Apache-2.0

import Charts
import TestSupport
import Testing

@Suite struct ChartDirectoryTests {
  @Test(arguments: [
    ("ln -s . self", true), ("ln -s .. templates/up", true), ("ln -s templates more", false),
  ])
  func linksMayNotFormACycle(link: String, isCycle: Bool) throws {
    let scratch = try Scratch()
    try scratch.write("", to: "templates/a.yaml")
    #expect(try Command.shell("cd \(scratch.path) && \(link)").code == 0)
    let files = try? ChartDirectory.files(in: scratch.path)
    #expect(files == (isCycle ? nil : ["more/a.yaml", "templates/a.yaml"]))
  }
}
