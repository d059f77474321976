// SPDX-License-Identifier: Apache-2.0

package import Components
import Essentials
package import Facts
package import Planner
package import Platform
package import Values

/// The directory `.kubewright/NAME/` beside the spec, which holds all state on the operator's
/// machine.
///
/// Its mode is 0700. The credentials and the `StateRecord` are essential; facts and journal can be
/// lost.
package struct StateDirectory: Sendable {
  package let path: String
  /// Where the keys and the record are: in `path`, unless this is a view of a newer copy.
  var contentPath: String
  package var records: any RecordStore
  /// The hosts that this run is about to revoke, and never contacts.
  package var distrusted: Set<String> = []

  /// - Parameters:
  ///   - specPath: the cluster.yaml; the directory is next to it.
  ///   - cluster: the cluster's name, already validated as a DNS label.
  package init(besideSpec specPath: String, cluster: String) {
    let slash = specPath.lastIndex(of: "/")
    let directory = slash.map { String(specPath[..<$0]) } ?? "."
    self.init(path: "\(directory.isEmpty ? "/" : directory)/.kubewright/\(cluster)")
  }

  init(path: String) {
    self.path = path
    contentPath = path
    records = RecordFiles(in: path)
  }

  package var pki: String { contentPath + "/pki" }
  package var kubeconfig: String { path + "/admin.conf" }

  /// Creates the directory with mode 0700, and keeps it out of git.
  /// - Throws: `Failure` (`state`).
  package func create() throws {
    let parent = String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
    for directory in [parent, path, path + "/facts"] { try Self.make(directory) }
    if !hasAuthorities { try StateOrigin(self).mark() }
    // Specs are often shared with git, and the keys must not be.
    let ignored = parent + "/.gitignore"
    if access(ignored, F_OK) != 0 { try AtomicFile.write(Array("*\n".utf8), to: ignored) }
  }

  static func make(_ directory: String) throws {
    guard mkdir(directory, 0o700) != 0 else { return StateOwner.keep(directory) }
    guard errno != EEXIST else { return }
    throw Failure(
      .state,
      "cannot create the state directory \(directory)",
      why: String(cString: strerror(errno)),
      remedy: "make the spec's directory writable, or copy the spec to another one"
    )
  }

  package var exists: Bool { access(path, F_OK) == 0 }

  /// Whether `up` has changed hosts from this state directory.
  package var wasApplied: Bool { access(path + "/journal.jsonl", F_OK) == 0 }

  /// Whether the directory has the keys of the certificate authorities.
  package var hasAuthorities: Bool { access(pki + "/authorities", F_OK) == 0 }

  /// The digest of the cluster CA's certificate; nil if there is none yet.
  var authority: Digest? {
    (try? Data(contentsOf: URL(filePath: pki + "/authorities/cluster.crt"))).map { Digest(of: $0) }
  }

  /// The administrator's kubeconfig of the last run; nil if there is none.
  package var savedKubeconfig: Sensitive? {
    (try? Data(contentsOf: URL(filePath: kubeconfig))).map { Sensitive(Array($0)) }
  }

  /// Removes the directory and everything in it.
  package func remove() throws {
    do {
      try FileManager.default.removeItem(atPath: path)
    } catch {
      throw Failure(
        .state,
        "cannot remove \(path)",
        why: Failure.reason(of: error),
        remedy: "correct its permissions, then remove it yourself"
      )
    }
  }

  // MARK: Records

  /// Returns the record, whatever its stored format.
  /// - Throws: `Failure` (`state`) if it is damaged, or from a newer Kubewright version.
  package func read() throws -> StateRecord { try records.read() }

  /// Changes the record in one atomic write.
  package func update(_ change: (inout StateRecord) throws -> Void) throws {
    try records.update(change)
  }

  /// The facts of the last probe, by host name.
  package func facts() throws -> [String: HostFacts] { try records.facts() }

  package func record(_ facts: HostFacts, of host: String) throws {
    try records.record(facts, of: host)
  }

  package func podSubnets() throws -> [String: PerFamily<CIDR>] { try read().podSubnets }
  package func eks() throws -> EKSMembership? { try read().eks }
  package func otherNodes() throws -> [OtherNode] { try read().otherNodes }
  package func etcd() throws -> EtcdRecord { try read().etcd }
  package func hasPendingChecks() throws -> Bool { try read().hasPendingChecks }

  package func managedNodeLabels() throws -> [String: ManagedNodeLabels] {
    try read().managedNodeLabels
  }

  package func record(eks: EKSMembership) throws { try update { $0.eks = eks } }
  package func record(otherNodes: [OtherNode]) throws { try update { $0.otherNodes = otherNodes } }
  package func record(etcd: EtcdRecord) throws { try update { $0.etcd = etcd } }

  package func record(podSubnets: [String: PerFamily<CIDR>]) throws {
    try update { $0.podSubnets = podSubnets }
  }

  package func record(managedNodeLabels: [String: ManagedNodeLabels]) throws {
    try update { $0.managedNodeLabels = managedNodeLabels }
  }

  package func record(hasPendingChecks: Bool) throws {
    try update { $0.hasPendingChecks = hasPendingChecks }
  }

  /// Writes a file atomically with mode 0600, unless its content is unchanged.
  package func write(_ bytes: [UInt8], to name: String) throws {
    try AtomicFile.update("\(path)/\(name)", to: bytes)
  }

  // MARK: Lock

  /// Whether a run holds the lock now.
  package var isLocked: Bool {
    do { return try FileLock(path + "/lock", isReadOnly: true) == nil } catch { return false }
  }

  /// Whether this user cannot change the existing directory, or its disk is full.
  package var isReadOnly: Bool { exists && !Disk.acceptsFiles(in: path) }

  /// Locks the cluster against other runs until the lock is released; they see the `holder`.
  /// - Throws: `Failure` (`locked`) if another run holds the lock.
  package func lock(for holder: String = "", isReadOnly: Bool = false) throws -> FileLock {
    let note: String = path + "/lock.holder"
    if !isReadOnly { try create() }
    var attempt: FileLock? = try FileLock(path + "/lock", isReadOnly: isReadOnly)
    if attempt == nil {
      // Retry once, because another process's `isLocked` holds the lock for an instant.
      usleep(50_000)
      attempt = try FileLock(path + "/lock", isReadOnly: isReadOnly)
    }
    guard let lock = attempt else {
      let text: Data = FileManager.default.contents(atPath: note) ?? Data()
      let other: String = TerminalText.escape(String(decoding: text.prefix(200), as: UTF8.self))
      throw Failure(
        .locked,
        "another run is changing this cluster",
        why: "\(other.isEmpty ? "it" : other) holds the lock \(path)/lock"
      )
    }
    try? AtomicFile.write(Array(holder.utf8), to: note, isSynced: false)
    // Restore file ownership: the lock file may be new, and earlier versions left files owned by
    // root. Skip other subdirectories, which are the disks of lab hosts if the cluster is named
    // `lab`.
    for name in (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
    where ["pki", "facts", "lock"].contains(name) || name.contains(".") {
      StateOwner.keep("\(path)/\(name)")
    }
    return lock
  }
}
