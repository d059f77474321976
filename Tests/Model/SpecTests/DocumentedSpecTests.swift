// SPDX-License-Identifier: Apache-2.0

import Catalog
import Essentials
import TestSupport
import Testing
import Values
import YAML

@testable import Spec

/// Every spec in the README and the manual, and every part of one.
struct DocumentedSpecTests {
  typealias Block = Manual.Fragment

  private static let host: JSONValue = [
    "name": "cp-1", "ssh": ["address": "base", "hostKey": "accept-new"], "nodeIP": "192.0.2.250",
    "roles": ["etcd", "control-plane", "worker"],
  ]

  private static let base: JSONValue = [
    "apiVersion": .string(ClusterModel.apiVersion), "kind": "Cluster", "metadata": ["name": "a"],
    "spec": ["kubernetes": ["version": "\(Catalog.standard.proven)"], "hosts": [host]],
  ]

  private static func value(of block: Block) throws -> JSONValue {
    var reader = try YAMLReader(block.text, file: block.description)
    return try #require(try reader.next()).value
  }

  /// Returns the files that a block may be a part of; none if it has neither `spec` nor a list.
  private static func files(with block: Block) throws -> [JSONValue] {
    let value = try Self.value(of: block)
    if let kind = value["kind"] { return kind == "Cluster" ? [value] : [] }
    func file(_ spec: JSONValue) -> JSONValue {
      // Nulls of the block must stay.
      let usual: JSONValue = base["spec"] ?? [:]
      let kubernetes = usual["kubernetes"]?.merging(spec["kubernetes"] ?? [:]) ?? [:]
      let whole = JSONValue.ordered(usual.entries + spec.entries + [("kubernetes", kubernetes)])
      return .ordered(base.entries + [("spec", whole)])
    }
    if let spec = value["spec"] { return spec["runtimeClassName"] == nil ? [file(spec)] : [] }
    if case .array = value {
      return ["hosts", "registries", "charts"].map { file(.ordered([($0, value)])) }
    }
    guard block.text.hasPrefix(" ") else { return [] }
    return [file(value), file(["hosts": [host.merging(value)]])]
  }

  private static func errors(in file: JSONValue) -> [String] {
    SpecReader.read(text: file.json, file: "block").diagnostics
      // A fragment shows only some of the hosts.
      .filter { $0.severity == .error && !$0.message.hasPrefix("no host has the role") }
      .map { "\($0.keyPath): \($0.message)" }
  }

  /// Returns the errors of a lone key at each place where the spec has a key of its name.
  private static func errors(ofKey block: Block) throws -> [[String]] {
    func paths(of name: String, in key: SpecKey) -> [String] {
      (key.name == name ? [key.path] : []) + key.keys.flatMap { paths(of: name, in: $0) }
    }
    let entry = try #require(try value(of: block).entries.first)
    return Set(paths(of: entry.key, in: .file)).flatMap { path -> [[String]] in
      var patch: JSONValue = entry.value
      for level in path.split(separator: ".").reversed() {
        if level == "hosts[]" { patch = host.merging(patch) }
        if level.hasSuffix("[]") { patch = .array([patch]) }
        patch = .ordered([(String(level.prefix { $0 != "[" }), patch)])
      }
      // Some keys are for clusters with a pod network of their own.
      let others: [JSONValue] = [[:], ["spec": ["network": ["cni": ["type": "none"]]]]]
      return others.map { other in
        errors(in: base.merging(other).merging(patch))
          .filter { $0.replacing("[0]", with: "[]").hasPrefix(path) }
      }
    }
  }

  /// The first keys of the blocks that are objects of Kubernetes or values of charts.
  private static let otherBlocks: [String] = ["apiVersion:", "k8sServiceHost:", "ipam:"]

  @Test(arguments: try Manual.blocks())
  func isValid(block: Block) throws {
    var errors: [[String]] = try Self.files(with: block).map { Self.errors(in: $0) }
    if errors.isEmpty {
      if block.text.contains("runtimeClassName") { return }
      if Self.otherBlocks.contains(where: { block.text.hasPrefix($0) }) { return }
      errors = try Self.errors(ofKey: block)
    }
    #expect(errors.contains([]), "\(errors)")
  }

  /// Phrases that have a key of the spec, but are from other files, or are wrong on purpose.
  private static let otherPhrases: [String] = [
    "key: spec.", "provider: custom", "profile: cis", "memory: 512", "release: NAME",
    "hosts: [{name: n0,",
  ]

  @Test(arguments: try Manual.phrases())
  func isValid(phrase: Block) throws {
    if Self.otherPhrases.contains(where: { phrase.text.hasPrefix($0) }) { return }
    let errors: [[String]] = try Self.errors(ofKey: phrase)
    #expect(errors.isEmpty || errors.contains([]), "\(errors)")
  }

  @Test func theBaseAndItsClusterAreValid() throws {
    let page = try Data(contentsOf: URL(filePath: "\(Manual.root)/docs/environments.md"))
    let text = String(decoding: page, as: UTF8.self)
    let files = try #require(text.firstMatch(of: /# base.yaml\n([^`]*)# prod.yaml\n([^`]*)/))
    let base = BaseFile(identity: "base", text: String(files.1))
    let result = SpecReader.read(text: String(files.2), file: "prod.yaml") { _ in base }
    #expect(result.spec != nil, "\(result.diagnostics)")
  }

  @Test func allNameTheReleaseOfInit() throws {
    let directory = "\(Manual.root)/examples/clusters"
    let examples = try FileManager.default.contentsOfDirectory(atPath: directory)
      .filter { $0 != "README.md" }.map { name in
        let bytes = try Data(contentsOf: URL(filePath: "\(directory)/\(name)/cluster.yaml"))
        return Block(description: name, text: String(decoding: bytes, as: UTF8.self))
      }
    for block in try Manual.blocks() + examples {
      for file in try Self.files(with: block) {
        // The workers of EKS get the release of their cluster.
        guard let release = file["spec"]?["kubernetes"]?["version"]?.string else { continue }
        // CentOS 7 has an old kernel, and the switches of 2018 have Docker and 32 bits.
        let older = ["centos-crio": "v1.34.3", "leaf-spine": "v1.20.2"]
        let name = file["metadata"]?["name"]?.string ?? ""
        #expect(
          release == older[name, default: Catalog.standard.proven.description],
          "\(block.description)"
        )
      }
    }
  }

  /// Kubernetes supports its three newest minors.
  @Test func theReleaseOfInitIsSupported() {
    #expect(Catalog.standard.minors.suffix(3).contains(Catalog.standard.proven.minor))
  }

  @Test func thePagesAreFound() throws {
    #expect(try Manual.blocks().count > 50)
    #expect(try Manual.phrases().count > 50)
  }
}
