// SPDX-License-Identifier: Apache-2.0

package import Conversion
import FoundationEssentials
import Platform
import Spec
package import Values

/// Writes a spec from the file of another installer; it connects to no host.
package struct ConvertOperation: Sendable {
  private let source: String
  private let file: String

  /// `file` is the path of the new spec.
  package init(from source: String, to file: String) {
    self.source = source
    self.file = file
  }

  /// Returns the conversion, and the errors of the spec that the user must correct.
  /// - Throws: `Failure` if the source is invalid or a file exists already; nothing is written then.
  package func run(_ choices: Conversion.Choices) throws -> (Conversion, errors: [Diagnostic]) {
    func folder(of path: String) -> String {
      URL(filePath: path).deletingLastPathComponent().standardized.path
    }
    var choices = choices
    if folder(of: source) != folder(of: file) { choices.folder = folder(of: source) + "/" }
    let text = try UserFile.text(
      source,
      limit: .smallFile,
      what: "configuration",
      remedy: "name a k0sctl.yaml, or the file that you give to `kubeadm init --config`"
    )
    let conversion = try Conversion(text, file: source, choices: choices)
    // Values of charts may hold passwords.
    let files: [(path: String, bytes: [UInt8], mode: FileMode)] =
      conversion.files.map { ("\(folder(of: file))/\($0)", Array($1.utf8), 0o600) }
      + [(file, Array(conversion.text.utf8), 0o644)]
    for new in files.reversed() { try InitOperation.requireFree(new.path) }
    try AtomicFile.write(files)
    let found = SpecReader.read(text: conversion.text, file: file).diagnostics
    return (conversion, found.filter { $0.severity == .error })
  }
}
