// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Spec
package import Values
import YAML

/// A spec converted from another installer's configuration files.
package struct Conversion: Sendable {
  /// The user's choices, which override the input file.
  package struct Choices: Sendable {
    package var name: String?
    package var release: KubernetesVersion?
    /// The hosts, for files that list none.
    package var logins: [SSHSpec] = []
    /// The first file's directory with a final slash; empty if the spec is beside the file.
    package var directory = ""
    /// The installer; if nil, k3s or RKE2 is detected from the keys and paths.
    package var tool: RancherTool?
    /// Returns the path of an SSH key as the spec should have it.
    package var keyFile: @Sendable (String) -> String = { $0 }

    package init() {}
  }

  /// The content of cluster.yaml; it has errors if the file lacks required settings.
  package let text: String
  /// The contents of the new files that the spec references, by name.
  package let files: [String: String]
  /// The names of the files that may hold secrets.
  package let privateFiles: [String]
  /// The SSH keys that the spec names.
  package let keyFiles: [String]
  /// Notes on omitted settings and required user actions, in file order.
  package let notes: [Diagnostic]
  /// The notes for a terminal: omitted settings first, and all routine notes combined into one.
  package let summary: [Diagnostic]

  package init(_ text: String, file: String, choices: Choices = Choices()) throws {
    try self.init([InputFile(path: file, text: text)], choices: choices)
  }

  /// `unreadable` are the paths of a directory's other files, which get a warning.
  /// - Throws: `Failure` (`invalidInput`) if the files are not those of a known installer.
  package init(_ inputs: [InputFile], unreadable: [String] = [], choices: Choices = Choices())
    throws
  {
    guard let kind = Self.tools.first(where: { $0.recognizes(inputs) }) else {
      for input in inputs where input.mayBeYAML && !input.hasAnotherSyntax { _ = try input.yaml() }
      throw Self.unknown(inputs)
    }
    guard choices.tool == nil || kind is Rancher.Type else {
      throw Failure(.invalidInput, "these are files of \(kind.title)", remedy: "remove --tool")
    }
    var documents: [Source] = []
    var unread = unreadable
    for input in inputs {
      let nodes = try kind.documents(of: input)
      if nodes == nil { unread.append(input.path) }
      for node in nodes ?? [] {
        documents.append(
          Source(document: documents.count, path: SpecPath(), node: node, position: node.position)
        )
      }
    }
    guard let root = documents.first else { throw Self.unknown(inputs) }
    let tool = try kind.init(documents: documents, files: inputs)
    var draft = SpecDraft()
    // The spec's default is stricter, and the cluster's pods must keep starting.
    draft.set(SpecDraft.controlPlane["podSecurity"], "privileged")
    Self.setRelease(tool.version, chosen: choices.release, root: root, &draft)
    try Task.checkCancellation()
    try tool.convert(into: &draft, choices: choices)
    NetworkConverter.withdrawPreviousDNS(in: &draft)
    PodNetworkConverter.warnOfCalicosDataPlane(at: root, in: &draft)
    // flannel alone has ignored the cluster's policies, which may block its workloads.
    let policy: SpecPath = SpecDraft.network["policy"]
    if draft.value(at: SpecDraft.network["cni"]["type"]) == "flannel", !draft.has(policy) {
      draft.set(policy, "none")
    }
    draft.remark(
      root,
      routine: "stricter defaults",
      "the new cluster is stricter: by default it encrypts secrets, keeps an audit log, refuses "
        + "externalIPs, filters the traffic of pods, and gives them a seccomp profile and a limit "
        + "of processes (docs/security.md)"
    )
    let own = tool.name?.text.map(Self.label)
    let cluster = choices.name ?? own ?? "my-cluster"
    if let name = tool.name, own == cluster {
      draft.sourceSettings.carry(name, as: .string(cluster))
    }
    draft.leaveOut(tool.name, "the cluster's name is \(cluster)")
    func check(_ spec: JSONValue) -> [Diagnostic] {
      Task.isCancelled ? [] : SpecReader.allErrors(in: SpecText.text(name: cluster, spec: spec))
    }
    var spec: JSONValue = draft.spec(root: root, check: check)
    // Only flags that were converted into the spec need their files.
    if !draft.namedHostFiles.isEmpty {
      for file in draft.namedHostFiles { file.add(to: &draft) }
      spec = draft.spec(root: root, check: check)
    }
    try Task.checkCancellation()
    let hosts: [JSONValue] = (spec["hosts"]?.array ?? []).map { host in
      guard let key = host["ssh"]?["identityFile"]?.string else { return host }
      return host.merging(["ssh": ["identityFile": .string(choices.keyFile(key))]])
    }
    if !hosts.isEmpty { spec = spec.merging(["hosts": .array(hosts)]) }
    keyFiles = hosts.compactMap { $0["ssh"]?["identityFile"]?.string }
    for document in documents { draft.sourceSettings.close(document) }
    let others: [Diagnostic] = unread.map {
      var note = Diagnostic(
        .warning,
        at: SourcePosition(file: $0, line: 1, column: 1),
        "is not carried over: the conversion does not read this file"
      )
      note.isOmission = true
      return note
    }
    notes = (draft.sourceSettings.notes + others).sorted { $0.position < $1.position }
    files = draft.files
    privateFiles = draft.files.keys.filter { !draft.publicFiles.contains($0) }.sorted()
    let sorted = NoteSummary(notes, topics: draft.sourceSettings.topics)
    summary = sorted.condensed + sorted.overview(at: root.position)
    let comments: [String] =
      ["Converted from \(kind.title) by `kubewright init`."] + sorted.comments
    text =
      comments.map { "# \(TerminalText.escape($0))\n" }.joined()
      + SpecText.text(name: cluster, spec: SpecText.withDefaults(spec))
  }

  /// Sets the release of `v1.31.2+k0s.0` or `stable-1.31`, or else the default release.
  private static func setRelease(
    _ source: Source?,
    chosen: KubernetesVersion?,
    root: Source,
    _ draft: inout SpecDraft
  ) {
    let text = String((source?.text ?? "").prefix { $0 != "+" })
    let exact = KubernetesVersion(text)
    let minor = Minor(
      String(text.trimmingPrefix("stable-").trimmingPrefix("latest-").trimmingPrefix("v"))
    )
    let own = exact ?? minor.map { KubernetesVersion($0.major, $0.minor, 0) }
    let release = chosen ?? own ?? Catalog.standard.proven
    draft.set(
      SpecPath("kubernetes", "version"),
      "\(release)",
      from: own == release ? source : nil,
      .kept
    )
    draft.leaveOut(source, "the spec has the release \(release)")
    guard chosen == nil, exact == nil else { return }
    draft.remark(source ?? root, "the spec needs an exact release, and has \(release): check it")
  }

  /// Normalizes a string to a name of lower-case letters, digits and dashes.
  static func label(_ text: String) -> String {
    let words = text.lowercased().split { !$0.isASCII || !$0.isLetter && !$0.isNumber }
    return words.isEmpty ? "unnamed" : words.joined(separator: "-")
  }
}
