// SPDX-License-Identifier: Apache-2.0

import Catalog
import Testing
import Values
import YAML

@testable import Spec

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

/// Every spec in the README and the manual, and every part of one.
struct DocumentedSpecTests {
  struct Block: CustomTestStringConvertible {
    let testDescription: String
    let text: String
  }

  private static let root = "/" + #filePath.split(separator: "/").dropLast(4).joined(separator: "/")

  /// The fragments of these pages are parts of topologies.
  private static let labPages = ["docs/lab.md"]

  static func blocks() throws -> [Block] {
    let pages = try FileManager.default.contentsOfDirectory(atPath: "\(root)/docs")
      .filter { $0.hasSuffix(".md") }.map { "docs/\($0)" }.filter { !labPages.contains($0) }
    return try (["README.md"] + pages.sorted()).flatMap { page in
      let text = String(
        decoding: try Data(contentsOf: URL(filePath: "\(root)/\(page)")),
        as: UTF8.self
      )
      return text.split(separator: "```").filter { $0.hasPrefix("yaml\n") }.enumerated().map {
        Block(testDescription: "\(page), block \($0 + 1)", text: String($1.dropFirst(5)))
      }
    }
  }

  private static let host: JSONValue = [
    "name": "base", "ssh": ["address": "base"], "nodeIP": "192.0.2.200",
    "roles": ["etcd", "control-plane", "worker"],
  ]

  /// Returns the files that a block may be a part of; none if it is not about the spec.
  private static func files(with block: Block) throws -> [JSONValue] {
    var reader = try YAMLReader(block.text, file: block.testDescription)
    let value = try #require(try reader.next()).value
    if let kind = value["kind"] { return kind == "Cluster" ? [value] : [] }
    func file(_ spec: JSONValue) -> JSONValue {
      let base: JSONValue = [
        "kubernetes": ["version": "\(Catalog.standard.proven)"], "hosts": [host],
      ]
      // Nulls of the block must stay.
      let kubernetes = base["kubernetes"]?.merging(spec["kubernetes"] ?? [:]) ?? [:]
      return [
        "apiVersion": .string(ClusterModel.apiVersion), "kind": "Cluster",
        "metadata": ["name": "a"],
        "spec": .ordered(base.entries + spec.entries + [("kubernetes", kubernetes)]),
      ]
    }
    if let spec = value["spec"] { return spec["runtimeClassName"] == nil ? [file(spec)] : [] }
    if case .array = value {
      return ["hosts", "registries", "charts"].map { file(.ordered([($0, value)])) }
    }
    // Files of other tools, such as a chart's values, are not indented.
    guard block.text.hasPrefix(" ") else { return [] }
    return [file(value), file(["hosts": [host.merging(value)]])]
  }

  @Test(arguments: try blocks())
  func isValid(block: Block) throws {
    let errors = try Self.files(with: block).map { file in
      SpecReader.read(text: file.json, file: "block").diagnostics
        // A fragment shows only some of the hosts.
        .filter { $0.severity == .error && !$0.message.hasPrefix("no host has the role") }
        .map { "\($0.keyPath): \($0.message)" }
    }
    #expect(errors.isEmpty || errors.contains([]), "\(errors)")
  }

  @Test func allNameTheReleaseOfInit() throws {
    let directory = "\(Self.root)/examples/clusters"
    let examples = try FileManager.default.contentsOfDirectory(atPath: directory)
      .filter { $0 != "README.md" }.map { name in
        let bytes = try Data(contentsOf: URL(filePath: "\(directory)/\(name)/cluster.yaml"))
        return Block(testDescription: name, text: String(decoding: bytes, as: UTF8.self))
      }
    for block in try Self.blocks() + examples {
      for file in try Self.files(with: block) {
        // The workers of EKS get the release of their cluster.
        guard let release = file["spec"]?["kubernetes"]?["version"]?.string else { continue }
        // CentOS 7 has an old kernel, and the switches of 2018 have Docker and 32 bits.
        let older = ["centos-crio": "v1.34.3", "leaf-spine": "v1.20.2"]
        let name = file["metadata"]?["name"]?.string ?? ""
        #expect(
          release == older[name, default: Catalog.standard.proven.description],
          "\(block.testDescription)"
        )
      }
    }
  }

  /// Kubernetes supports its three newest minors.
  @Test func theReleaseOfInitIsSupported() {
    #expect(Catalog.standard.minors.suffix(3).contains(Catalog.standard.proven.minor))
  }

  @Test func mostBlocksAreChecked() throws {
    let blocks = try Self.blocks()
    #expect(try blocks.count { try !Self.files(with: $0).isEmpty } > max(25, blocks.count / 2))
  }
}
