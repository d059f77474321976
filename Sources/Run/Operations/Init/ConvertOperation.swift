// SPDX-License-Identifier: Apache-2.0

package import Conversion
import Essentials
import Platform
import Spec
package import Values

/// Writes a spec from the files of another installer; it connects to no host.
package struct ConvertOperation: Sendable {
  private static let mostFiles = 2000

  private let sources: [String]
  private let file: String

  /// `sources` are files and directories, and `file` is the path of the new spec.
  package init(from sources: [String], to file: String) {
    self.sources = sources
    self.file = file
  }

  /// Returns the conversion, and the errors of the spec that the user must correct.
  /// - Throws: `Failure` if the source is invalid or a file exists already; nothing is written then.
  package func run(_ choices: Conversion.Choices) async throws -> (Conversion, errors: [Diagnostic])
  {
    func directory(of path: String) -> String {
      URL(filePath: path).deletingLastPathComponent().standardized.path
    }
    var choices = choices
    let checkout = Checkout(ofSpec: file)
    choices.keyFile = { checkout.portable($0) }
    var inputs: [InputFile] = []
    var unreadable: [String] = []
    // k3s and RKE2 read the directory FILE.d together with FILE.
    let dropIns = sources.map { $0 + ".d" }.filter { path in
      FileManager.default.fileExists(atPath: path + "/.")
        && !sources.contains { $0.hasPrefix(path) }
    }
    func read(_ names: [String], in start: String) {
      for name in names {
        let path = start + name
        if Self.isRegular(path), let text = try? Self.text(path) {
          inputs.append(InputFile(path: path, text: text, pathInDirectory: name))
        } else {
          unreadable.append(path)
        }
      }
    }
    for source in sources + dropIns {
      if let names = try Self.names(in: source) {
        read(names, in: source + (source.hasSuffix("/") ? "" : "/"))
        continue
      }
      let input = InputFile(path: source, text: try Self.text(source))
      inputs.append(input)
      guard input.isKubesprayInventory else { continue }
      let start = source.lastIndex(of: "/").map { String(source[...$0]) } ?? ""
      for inner in InputFile.variableDirectories {
        let names = try Self.names(in: start + inner) ?? []
        read(names.map { "\(inner)/\($0)" }, in: start)
      }
    }
    inputs = try await InventoryListing.listed(inputs)
    if let first = inputs.first?.path { choices.directory = way(to: first) }
    let conversion = try Conversion(inputs, unreadable: unreadable, choices: choices)
    let files: [(path: String, bytes: [UInt8], mode: FileMode)] =
      conversion.files.map { name, text in
        let mode: FileMode = conversion.privateFiles.contains(name) ? 0o600 : 0o644
        return ("\(directory(of: file))/\(name)", Array(text.utf8), mode)
      }
      + [(file, Array(conversion.text.utf8), 0o644)]
    guard conversion.files[URL(filePath: file).lastPathComponent] == nil else {
      throw Failure(
        .invalidInput,
        "the spec needs the name \(file) for one of its files",
        remedy: "name another file with --file"
      )
    }
    try InitOperation.requireFree(file)
    for new in files.dropLast() {
      try InitOperation.requireFree(
        new.path,
        remedy: "name a file in another directory with --file"
      )
    }
    let found = SpecReader.read(text: conversion.text, file: file).diagnostics
    try Task.checkCancellation()
    try checkout.ignoreSecrets(and: conversion.privateFiles + conversion.keyFiles)
    try AtomicFile.write(files)
    return (conversion, found.filter { $0.severity == .error })
  }

  /// Returns the path from the spec's directory to the directory of `source`, with a trailing
  /// slash.
  ///
  /// It is empty if both are the same. Only a relative path works in another checkout, so the path
  /// is relative if one repository probably holds both files. That is assumed if the source is
  /// below the spec, or if the user named both by relative paths.
  private func way(to source: String) -> String {
    func parts(_ path: String) -> [Substring] {
      URL(filePath: path).absoluteURL.deletingLastPathComponent().resolvingSymlinksInPath().path
        .split(separator: "/")
    }
    let start: [Substring] = parts(file)
    let end: [Substring] = parts(source)
    let common: Int = zip(start, end).prefix { $0 == $1 }.count
    guard common == start.count || !file.hasPrefix("/") && !source.hasPrefix("/") else {
      return "/" + end.map { "\($0)/" }.joined()
    }
    return String(repeating: "../", count: start.count - common)
      + end.dropFirst(common).map { "\($0)/" }.joined()
  }

  private static func text(_ path: String) throws -> String {
    try AnsibleInventory.advisingExport {
      try UserFile.text(
        path,
        limit: .spec,
        what: "configuration",
        remedy: "name a file or a directory of a tool that docs/other-tools.md lists"
      )
    }
  }

  /// Whether a path is a regular file; opening a named pipe instead would block forever.
  private static func isRegular(_ path: String) -> Bool {
    let target = URL(filePath: path).resolvingSymlinksInPath().path
    let found = try? FileManager.default.attributesOfItem(atPath: target)
    return found?[.type] as? FileAttributeType == .typeRegular
  }

  /// Returns the non-hidden paths in a directory, shallowest first; nil if the path is not a
  /// directory.
  private static func names(in directory: String) throws -> [String]? {
    func entries(_ path: String) -> [String]? {
      // `PATH/.` exists only for a directory, or a symlink to a directory.
      guard FileManager.default.fileExists(atPath: path + "/.") else { return nil }
      return (try? FileManager.default.contentsOfDirectory(atPath: path + "/."))?.filter {
        !$0.hasPrefix(".")
      }.sorted()
    }
    guard var rest = entries(directory) else { return nil }
    var names: [String] = []
    for _ in 0...mostFiles {
      guard !rest.isEmpty else { return names }
      let name = rest.removeFirst()
      if let inner = entries("\(directory)/\(name)") {
        rest += inner.map { "\(name)/\($0)" }
      } else {
        names.append(name)
      }
    }
    throw Failure(
      .invalidInput,
      "\(directory) has more than \(mostFiles) files",
      remedy: "name the directory of one cluster, or each file with its own --from"
    )
  }
}
