// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// A file that `extends` names.
package struct BaseFile: Sendable {
  /// Reads a file whose path is relative to the extending spec, like that spec's other paths.
  package typealias Reader = @Sendable (_ path: String) throws -> BaseFile

  /// An ID that is the same for all paths that lead to this file.
  let identity: String
  let text: String

  package init(identity: String, text: String) {
    self.identity = identity
    self.text = text
  }
}

/// Replaces the key `extends` with the content of the files that the key names.
struct BaseSpecs {
  private struct Layer {
    let root: YAMLNode
    /// The file's directory relative to the extending spec, with a trailing slash unless it is
    /// empty.
    let directory: String
  }

  static let key: String = "extends"
  static let codec: Codec<[String]> = .oneOrList(
    of: Codec<String>.path("a file", example: "base.yaml")
  )
  private static let path: SpecPath = SpecPath(key)
  private static let maximumFiles: Int = 64

  private let reader: BaseFile.Reader
  /// The extending spec's directory, as shown in messages.
  private let shownDirectory: String
  /// Each file once, after the files that it extends.
  private var layers: [Layer] = []
  private var visited: Set<String> = []
  /// The size of all files so far, with their aliases expanded.
  private var size = ExpandedSize()

  /// Returns one document for `root` and its bases; nil after an error.
  static func resolved(
    _ root: YAMLNode,
    reader: @escaping BaseFile.Reader,
    _ context: inout DecodingContext
  ) -> YAMLNode? {
    let file: String = root.position.file
    var bases: Self = Self(reader: reader, shownDirectory: directory(of: file))
    bases.add(Layer(root: root, directory: ""), chain: [], &context)
    guard !context.hasErrors, let first = bases.layers.first else { return nil }
    context = DecodingContext(start: SourcePosition(file: file, line: 1, column: 1))
    let hasHostsFile: Bool = bases.layers.contains { $0.root["spec"]?["hostsFrom"] != nil }
    var merged: YAMLNode = first.root
    for layer in bases.layers.dropFirst() {
      // `SpecReader` compares the entries with the file's hosts instead.
      let known: [YAMLNode] = hasHostsFile ? [] : merged["spec"]?["hosts"]?.items ?? []
      let entries: [YAMLNode] = layer.root["spec"]?["hosts"]?.items ?? []
      SpecOverlay.checkMatches(of: entries, in: known, from: known.last?.position.file, &context)
      merged = SpecOverlay.merged(layer.root, into: merged)
    }
    merged[key] = nil
    for layer in bases.layers.reversed() {
      context.directories[layer.root.position.file] = layer.directory
    }
    return rebased(SpecOverlay.withoutSpareNulls(merged), from: context.directories)
  }

  /// Returns a spec with paths that are relative to the extending spec; `directories` has the
  /// directory of each file.
  static func rebased(_ root: YAMLNode, from directories: [String: String]) -> YAMLNode {
    rebased(root, .record(ClusterModel.shapes), directories)
  }

  private mutating func add(
    _ layer: Layer,
    chain: [(identity: String, name: String)],
    _ context: inout DecodingContext
  ) {
    defer { layers.append(layer) }
    size.add(layer.root)
    for (limit, used) in [(Limit.values, size.values), (.spec, size.bytes)] where used > limit.most
    {
      return context.add(SpecReader.exceeding(limit, at: layer.root.position))
    }
    let entries: [YAMLEntry] = context.entries(of: layer.root, SpecPath()) ?? []
    guard let node = entries.first(where: { $0.key == Self.key })?.value else { return }
    context.note(Self.path, at: node.position)
    guard let paths = Self.codec.read(node, Self.path, &context), !context.hasErrors else { return }
    for (written, item) in zip(paths, node.items.isEmpty ? [node] : node.items) {
      guard size.values <= Limit.values.most, size.bytes <= Limit.spec.most else { return }
      let path: String = Self.path(written, in: layer.directory)
      let name: String = Self.path(path, in: shownDirectory)
      func refuse(_ message: String) { context.error(Self.path, at: item.position, message) }
      let file: BaseFile
      do { file = try reader(path) } catch {
        let reason: String? = (error as? Failure).map { $0.why ?? $0.what }
        let advice: String =
          written.contains("://")
          ? "; a base must be a local file, so download it"
          : written.contains("\\") ? "; separate directories with /" : ""
        refuse("cannot read \(name): \(reason ?? "\(error)")\(advice)")
        continue
      }
      if let start = chain.firstIndex(where: { $0.identity == file.identity }) {
        let cycle: String = (chain[start...].map(\.name) + [name]).joined(separator: " -> ")
        refuse("the files extend each other: \(cycle); remove one of these entries")
      } else if visited.count >= Self.maximumFiles, !visited.contains(file.identity) {
        refuse("a spec can extend at most \(Self.maximumFiles) files")
      } else if visited.insert(file.identity).inserted {
        do throws(YAMLError) {
          guard let root = try YAMLDocument.parse(file.text, file: name) else {
            refuse("\(name) is empty: write its keys, or remove this entry")
            continue
          }
          let base: Layer = Layer(root: root, directory: Self.directory(of: path))
          add(base, chain: chain + [(file.identity, name)], &context)
        } catch {
          context.error(SpecPath(), at: error.diagnostic.position, error.diagnostic.message)
        }
      }
    }
  }

  private static func directory(of file: String) -> String {
    file.lastIndex(of: "/").map { String(file[...$0]) } ?? ""
  }

  /// Joins a path to `directory` and keeps `..`, because a directory before it may be a symbolic
  /// link.
  private static func path(_ written: String, in directory: String) -> String {
    guard !written.hasPrefix("/"), !written.hasPrefix("~/") else { return written }
    let joined: String = directory + written.trimmingPrefix("./")
    return joined.isEmpty ? written : joined
  }

  private static func rebased(_ node: YAMLNode, _ shape: Shape, _ directories: [String: String])
    -> YAMLNode
  {
    switch (shape, node.content) {
    case (.text(let format), .scalar(let scalar)) where format.isLocalPath:
      guard scalar.kind == .text, !scalar.text.isEmpty, !scalar.text.contains("://"),
        let directory = directories[node.position.file], !directory.isEmpty
      else { return node }
      return node.holding(path(scalar.text, in: directory))
    case (.list(let item, _), .sequence), (.oneOrList(let item), .sequence),
      (.map(_, let item), .mapping):
      return node.mapChildren { rebased($0, item, directories) }
    case (.oneOrList(let item), _), (.either(let item, _), _):
      return rebased(node, item, directories)
    case (.record(let fields), .mapping), (.hostKeys(let fields), .mapping),
      (.wordOrPair(_, let fields), .mapping):
      var result: YAMLNode = node
      // With a repository, `chart` is a name.
      for field in fields where field.key != "chart" || node["repository"] == nil {
        result[field.key] = node[field.key].map { rebased($0, field.shape, directories) }
      }
      return result
    default: return node
    }
  }
}
