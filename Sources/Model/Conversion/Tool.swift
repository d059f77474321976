// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// An installer whose files become a spec; `Conversion.tools` lists them.
protocol Tool {
  /// Its name in messages.
  static var title: String { get }

  static func recognizes(_ files: [InputFile]) -> Bool

  /// Returns the documents of a file; nil if the tool has no such files, which gives a warning.
  static func documents(of file: InputFile) throws -> [YAMLNode]?

  /// `documents` are those of all files, in their order; `position.file` is the path of each.
  init(documents: [Source], files: [InputFile]) throws

  /// The cluster's name and the Kubernetes release, which `Conversion` carries over.
  var name: Source? { get }
  var version: Source? { get }

  func convert(into draft: inout SpecDraft, choices: Conversion.Choices) throws
}

extension Tool {
  static func documents(of file: InputFile) throws -> [YAMLNode]? {
    guard file.mayBeYAML else { return nil }
    return try file.yaml()
  }
}

extension Conversion {
  /// The supported installers; the first one that recognizes the files converts them.
  static var tools: [any Tool.Type] {
    [
      Kubespray.self,
      K0sctl.self,
      Kubeadm.self,
      Rancher.self,
    ]
  }
}

/// A file of another installer.
package struct InputFile: Sendable {
  package let path: String
  package var text: String
  /// Its path inside the directory that the user named; nil if the user named the file itself.
  package let pathInDirectory: String?

  package init(path: String, text: String, pathInDirectory: String? = nil) {
    self.path = path
    self.text = text
    self.pathInDirectory = pathInDirectory
  }

  var mayBeYAML: Bool {
    pathInDirectory == nil || [".yaml", ".yml", ".json"].contains { path.hasSuffix($0) }
  }

  /// Whether the file looks like INI or TOML, so that a YAML parse error would be misleading.
  var hasAnotherSyntax: Bool {
    ![".yaml", ".yml", ".json"].contains { path.hasSuffix($0) }
      && text.contains(/(?m)^(?:\[[\w.:"-]+\]\s*$|[\w.-]+ *=)/)
  }

  /// - Throws: `Failure` (`invalidInput`).
  func yaml() throws -> [YAMLNode] {
    var documents: [YAMLNode] = []
    do throws(YAMLError) {
      var reader = try YAMLReader(text, file: path)
      while let node = try reader.next() {
        if let fault = node.strayCharacter { throw fault }
        documents.append(node)
      }
    } catch {
      throw Failure(.invalidInput, "\(error.diagnostic.position): \(error.diagnostic.message)")
    }
    return documents
  }

  /// Whether the `apiVersion` of a document begins with `group`.
  func has(group: String) -> Bool {
    mayBeYAML && ((try? yaml()) ?? []).contains { $0["apiVersion"]?.text?.hasPrefix(group) == true }
  }
}
