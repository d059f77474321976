// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Spec
package import Values
import YAML

/// The spec for the cluster that a file of k0sctl or kubeadm describes.
package struct Conversion: Sendable {
  /// What the user chooses instead of the file.
  package struct Choices: Sendable {
    package var name: String?
    package var release: KubernetesVersion?
    /// The hosts, for kubeadm's file.
    package var logins: [SSHSpec] = []
    /// The file's folder with a final slash; empty if the spec is beside the file.
    package var folder = ""

    package init() {}
  }

  /// The content of cluster.yaml; it has errors if the file lacks what a spec needs.
  package let text: String
  /// The texts of the new files that the spec names, by name.
  package let files: [String: String]
  /// What is not carried over and what the user must do, in the order of the file.
  package let notes: [Diagnostic]

  /// - Throws: `Failure` (`invalidInput`) if `text` is not a file of these installers.
  package init(_ text: String, file: String, choices: Choices = Choices()) throws {
    let documents = try Self.documents(text, file: file)
    func first(of group: String) -> Source? {
      documents.first { $0["apiVersion"]?.text?.hasPrefix(group) == true }
    }
    var draft = Draft()
    // The spec's default is stricter for old releases, and the cluster's pods must keep starting.
    draft.set(Draft.controlPlane["podSecurity"], "privileged")
    let (root, name, version): (Source, Source?, Source?)
    if let found = first(of: K0sctl.group) {
      guard choices.logins.isEmpty else {
        throw Failure(.invalidInput, "\(file) names its hosts", remedy: "remove the host arguments")
      }
      let k0sctl = K0sctl(found, documents: documents, &draft)
      (root, name, version) = (found, k0sctl.name, k0sctl.version)
      k0sctl.convert(into: &draft, folder: choices.folder)
    } else if let found = first(of: Kubeadm.group) {
      let kubeadm = Kubeadm(documents: documents)
      (root, name, version) = (found, kubeadm.name, kubeadm.version)
      kubeadm.convert(into: &draft, logins: choices.logins)
    } else {
      throw Failure(
        .invalidInput,
        "\(file) is not a file of k0sctl or kubeadm",
        why: "no document in it has an apiVersion of \(K0sctl.group)… or \(Kubeadm.group)…",
        remedy:
          "start from `kubewright init HOST…`; docs/other-tools.md has the keys of other tools"
      )
    }
    draft.use(name)
    draft.use(version)
    let cluster = choices.name ?? name?.text.map(Self.label) ?? "my-cluster"
    let release = choices.release ?? Self.release(version, in: root, &draft)
    draft.set(SpecPath("kubernetes", "version"), "\(release)", .kept)
    if text.contains("${") {
      draft.remark(root, "the spec has no variables: replace each ${NAME} with its value", .warning)
    }
    let spec = draft.spec { spec in
      SpecReader.read(text: SpecText.text(name: cluster, spec: spec), file: "").diagnostics
        .filter { $0.severity == .error }
    }
    for document in documents { draft.leaveOutUnread(in: document) }
    notes = Self.notes(draft)
    files = draft.files
    let comments =
      ["Converted from \(file) by `kubewright init`."]
      + notes.map {
        "Line \($0.position.line): \($0.keyPath.isEmpty ? "" : $0.keyPath + ": ")\($0.message)"
      }
    self.text =
      comments.map { "# \(TerminalText.escape($0))\n" }.joined()
      + SpecText.text(name: cluster, spec: SpecText.withDefaults(spec))
  }

  private static func documents(_ text: String, file: String) throws -> [Source] {
    var documents: [Source] = []
    do throws(YAMLFault) {
      var reader = try YAMLReader(text, file: file)
      while let node = try reader.next() {
        if let fault = node.strayCharacter { throw fault }
        documents.append(
          Source(document: documents.count, path: SpecPath(), node: node, position: node.position)
        )
      }
    } catch {
      throw Failure(.invalidInput, "\(error.diagnostic.position): \(error.diagnostic.message)")
    }
    return documents
  }

  /// Returns the release of `v1.31.2+k0s.0` or `stable-1.31`, or else the usual one.
  private static func release(_ source: Source?, in root: Source, _ draft: inout Draft)
    -> KubernetesVersion
  {
    let text = String((source?.text ?? "").prefix { $0 != "+" })
    if let exact = KubernetesVersion(text) { return exact }
    let minor = Minor(String(text.drop { !$0.isNumber }))
    let release = minor.map { KubernetesVersion($0.major, $0.minor, 0) } ?? Catalog.standard.proven
    draft.remark(source ?? root, "the spec needs an exact release, and has \(release): check it")
    return release
  }

  /// Returns a text as a name of lower-case letters, digits and dashes.
  static func label(_ text: String) -> String {
    let words = text.lowercased().split { !$0.isASCII || !$0.isLetter && !$0.isNumber }
    return words.isEmpty ? "unnamed" : words.joined(separator: "-")
  }

  /// Says once what holds for many hosts.
  private static func notes(_ draft: Draft) -> [Diagnostic] {
    func kind(_ note: Diagnostic) -> String {
      (note.keyPath + note.message).filter { !$0.isNumber }
    }
    let sorted = draft.notes.sorted { $0.position < $1.position }
    var lines = Dictionary(grouping: sorted, by: kind).mapValues { Set($0.map(\.position.line)) }
    var notes = sorted.compactMap { note -> Diagnostic? in
      guard let all = lines.removeValue(forKey: kind(note)) else { return nil }
      var note = note
      let others = all.sorted().dropFirst().map(String.init).joined(separator: ", ")
      if !others.isEmpty { note.message += " (also line \(others))" }
      return note
    }
    let needless = draft.needless.sorted { $0.position < $1.position }
    guard let first = needless.first else { return notes }
    var seen: Set<String> = []
    let keys = needless.map { "\($0.path)".split(separator: ".").suffix(2).joined(separator: ".") }
      .map { $0.replacing(/\[\d+\]/, with: "[]") }.filter { seen.insert($0).inserted }
    notes.append(
      Diagnostic(
        .note,
        at: first.position,
        "left out, because Kubewright decides this itself: \(keys.joined(separator: ", "))"
      )
    )
    return notes
  }
}
