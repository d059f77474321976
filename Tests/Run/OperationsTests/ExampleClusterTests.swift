// SPDX-License-Identifier: Apache-2.0

import Essentials
import Operations
import Spec
import Testing
import Values

/// The specs in examples/clusters, checked as `kubewright validate --allow-missing` does.
@Suite struct ExampleClusterTests {
  private static let directory =
    "/" + #filePath.split(separator: "/").dropLast(4).joined(separator: "/") + "/examples/clusters"

  static func names() throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: directory).filter { $0 != "README.md" }
      .sorted()
  }

  private static func text(_ path: String) throws -> String {
    String(decoding: try Data(contentsOf: URL(filePath: "\(directory)/\(path)")), as: UTF8.self)
  }

  @Test(arguments: try names())
  func isValidAndDescribed(name: String) async throws {
    let hosts = (try? Self.text("\(name)/hosts.json")).map { (text: $0, file: "hosts.json") }
    let text = try Self.text("\(name)/cluster.yaml")
    let result = SpecReader.read(text: text, file: name, hosts: hosts)
    #expect(result.diagnostics.map(\.description) == [])
    let spec = try #require(result.spec)
      .resolvingPaths(besideSpec: "\(Self.directory)/\(name)/cluster.yaml", home: "/nonexistent")
    let files = try await SpecFileProblems(of: spec, allowsMissing: true)
    #expect(files.faults == [])
    // Only what does not belong in a repository may be missing.
    let absent = [".password ", ".tar ", "/.ssh/"]
    #expect(files.warnings.filter { warning in !absent.contains { warning.contains($0) } } == [])
    #expect(try Self.text("README.md").contains("](\(name)/cluster.yaml)"))
  }

  @Test(arguments: ["hetzner/cluster.yaml", "hetzner/hcloud.secret.yaml", "aws/cluster.yaml"])
  func theCloudGuideShowsTheWholeFile(path: String) throws {
    let withoutLicense = try Self.text(path).drop { $0 != "\n" }
    #expect(try Self.text("../../docs/cloud.md").contains("```yaml\(withoutLicense)```\n"))
  }
}
