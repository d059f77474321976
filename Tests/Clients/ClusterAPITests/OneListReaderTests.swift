// SPDX-License-Identifier: Apache-2.0

import Essentials
import TestSupport
import Testing

/// A list that bypasses `ListReader` works in small clusters, and fails with large objects.
struct OneListReaderTests {
  /// Files whose `items` belong to a schema, or to the output of kubectl on a host.
  private static let others: [String] = [
    "Clients/Charts/CRDUpdate.swift", "Run/Operations/Adoption/",
  ]

  @Test func nothingElseReadsTheItemsOfAResponse() throws {
    let root: String = "\(Manual.root)/Sources"
    let readers: [String] = try FileManager.default.subpathsOfDirectory(atPath: root).filter {
      path in
      guard path.hasSuffix(".swift"), !path.hasPrefix("Model/"),
        !Self.others.contains(where: path.hasPrefix)
      else { return false }
      let text: String = try String(contentsOfFile: "\(root)/\(path)", encoding: .utf8)
      return ["\"items\"", "?limit=", "&limit="].contains { text.contains($0) }
    }
    #expect(readers == ["Clients/ClusterAPI/ListReader.swift"])
  }
}
