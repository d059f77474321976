// SPDX-License-Identifier: Apache-2.0

package import Values

/// A regular file with exact bytes, mode and owner, replaced atomically.
package struct File: Sendable, Equatable {
  package enum Content: Sendable, Equatable {
    /// Plans show the text.
    case open([UInt8])
    /// Secret contents such as private keys: plans show neither the text, nor its size or digest.
    case secret(Sensitive)
  }
  package var path: String
  package var content: Content { didSet { digest = Self.digest(of: content) } }
  /// The digest of the contents, computed once.
  package private(set) var digest: Digest
  package var mode: FileMode
  package var owner: String
  package var group: String
  package var reason: String
  /// The part of the contents that a unit reads only when it starts; nil if that is everything.
  package var readAtStart: [UInt8]?
  /// Other contents that a host may keep for now, so that their service does not restart.
  package var previous: [Content] = []
  /// A more permissive mode that a host may keep, because a non-root process may read the file.
  ///
  /// It lasts only while the host has these contents, so it never exposes a new secret.
  package var previousMode: FileMode?
  /// Whether the file contains a certificate that Kubewright renews, or its key.
  package var isCredential = false
  /// Whether the file only repeats other resources, so that a plan needs no diff of it.
  package var isDerived = false
  /// The digest of the encrypted source file, if the contents were decrypted from one.
  package var decryptedFrom: Digest?

  package init(
    path: String,
    content: Content,
    mode: FileMode = 0o644,
    owner: String = "root",
    group: String = "root",
    reason: String
  ) {
    self.path = path
    self.content = content
    digest = Self.digest(of: content)
    self.mode = mode
    self.owner = owner
    self.group = group
    self.reason = reason
  }

  /// Creates a text file without secrets.
  package init(
    path: String,
    text: String,
    mode: FileMode = 0o644,
    owner: String = "root",
    group: String = "root",
    reason: String
  ) {
    self.init(
      path: path,
      content: .open(Array(text.utf8)),
      mode: mode,
      owner: owner,
      group: group,
      reason: reason
    )
  }

  var isSecret: Bool { if case .secret = content { true } else { false } }

  package var bytes: [UInt8] { Self.bytes(of: content) }

  private static func bytes(of content: Content) -> [UInt8] {
    switch content {
    case .open(let bytes): bytes
    case .secret(let secret): secret.reveal()
    }
  }

  private static func digest(of content: Content) -> Digest { Digest(of: bytes(of: content)) }
}

extension File: HostResource {
  package static let kind = "file"
  package static let functions = [ManagedPath.functions]

  package var id: ResourceID { ResourceID(kind: Self.kind, name: path) }
  package var prior: PriorState { .path(path) }

  package var fingerprint: Digest {
    fingerprint(withContent: readAtStart.map { Digest(of: $0) } ?? digest)
  }

  func fingerprint(withContent content: Digest) -> Digest {
    Digest(of: "\(path)\0\(mode)\0\(owner):\(group)\0\(content)")
  }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.stat(label, path)
    switch content {
    case .open:
      script.digest(label, path, showingUnless: digest)
      PreviousText.observeSeal(of: id, as: label, in: &script)
    case .secret: script.digest(label, path, showingUnless: nil)
    }
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    let secret = decryptedFrom == nil ? "secret" : "decrypted secret"
    guard observed.exists else {
      return change(
        .create,
        "\(isSecret ? secret : bytes.count.counting("byte")), mode \(mode), \(owner):\(group)",
        contents: contents(from: nil, showsOld: true)
      )
    }
    var differences = Differences()
    var contents: ContentChange?
    if differences.compareType(observed, "file") {
      if observed["sha256"] != digest.hex {
        differences.add(isSecret ? "\(secret), other contents" : "other contents")
        contents = observed.content.flatMap {
          self.contents(from: $0, showsOld: PreviousText.isSealed(observed))
        }
      }
      differences.compare(observed, mode: mode, owner: owner, group: group)
    }
    return differences.isEmpty ? nil : change(.update, differences.summary, contents: contents)
  }

  /// Returns the file with its previous contents and mode, if the host still has these.
  package func keeping(_ observed: Observation?) -> File {
    let kept = previous.first { observed?["sha256"] == Self.digest(of: $0).hex }
    var file = self
    if let kept { file.content = kept }
    if let previousMode, observed?["mode"] == previousMode.description,
      observed?["sha256"] == digest.hex
    {
      file.mode = previousMode
    }
    return file
  }

  func contents(from old: [UInt8]?, showsOld: Bool) -> ContentChange? {
    guard case .open(let bytes) = content, !isDerived else { return nil }
    return ContentChange(old: old, new: bytes, path: path, showsOld: showsOld)
  }

  /// Returns the statements that write the file.
  ///
  /// Components read a certificate and its key at each handshake, so both must change together. If
  /// both change, the certificate keeps its temporary name until the next step has written the key.
  package func converge(_ change: Change, in context: ApplyContext) -> String {
    func partner(of end: String, _ other: String) -> ManagedPath? {
      guard path.hasSuffix(end) else { return nil }
      let partner = String(path.dropLast(end.count)) + other
      let isChanged = context.changed.contains(ResourceID(kind: Self.kind, name: partner))
      return isChanged ? ManagedPath(partner) : nil
    }
    return ManagedPath(path).write(
      bytes,
      mode: mode,
      owner: owner,
      group: group,
      isHeld: partner(of: ".crt", ".key") != nil
    ) + (partner(of: ".key", ".crt")?.placeHeld ?? "")
  }

  package static func removal(of entry: ManifestEntry) -> String {
    ManagedPath(entry.id.name).removal(entry)
  }
}
