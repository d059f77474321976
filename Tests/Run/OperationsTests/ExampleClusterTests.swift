// SPDX-License-Identifier: Apache-2.0

import Operations
import Spec
import Testing
import Values

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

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
    let result = SpecReader.read(text: try Self.text("\(name)/cluster.yaml"), file: name)
    #expect(result.diagnostics.map(\.description) == [])
    let spec = try #require(result.spec)
      .resolvingPaths(besideSpec: "\(Self.directory)/\(name)/cluster.yaml", home: "/nonexistent")
    let files = try await SpecFileProblems(of: spec, allowsMissing: true)
    #expect(files.faults == [])
    // Only what does not belong in a repository may be missing.
    #expect(files.warnings.filter { !$0.contains(".password ") && !$0.contains(".tar ") } == [])
    #expect(try Self.text("README.md").contains("](\(name)/cluster.yaml)"))
  }
}
