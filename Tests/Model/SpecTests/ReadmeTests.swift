// SPDX-License-Identifier: Apache-2.0

import Essentials
import Spec
import Testing

/// The specs that new users copy from the documentation.
@Suite struct ReadmeTests {
  /// Only the name, the hosts and the add-ons may differ, so this covers future settings too.
  @Test(arguments: ["README.md", "docs/first-cluster.md"])
  func theExampleHasTheSettingsOfInit(page: String) throws {
    let root = #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
    let bytes = try Data(contentsOf: URL(filePath: "/\(root)/\(page)"))
    let blocks = String(decoding: bytes, as: UTF8.self).split(separator: "```")
    let block = try #require(blocks.first { $0.hasPrefix("yaml\n") }).dropFirst("yaml\n".count)
    let read = SpecReader.read(text: String(block), file: page)
    #expect(read.diagnostics == [])
    let example = try #require(read.spec)

    let text = try #require(
      SpecExample.text(named: SpecExample.names[0], release: example.kubernetes.version)
    )
    let printed = try #require(SpecReader.read(text: text, file: "init").spec)
    var spec = printed
    spec.name = example.name
    spec.hosts = example.hosts
    spec.addons = example.addons
    #expect(spec.text == example.text)
    #expect(example.controlPlane.podSecurity == .baseline)
  }
}
