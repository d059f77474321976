// SPDX-License-Identifier: Apache-2.0

package import Components
package import Facts
import FoundationEssentials
package import Platform
package import Values

/// The folder `.kubewright/NAME/` beside the spec, which holds all state on the operator's machine.
///
/// It has the keys, recorded facts, pod subnets, journal and lock, and its mode is 0700.
package struct StateFolder: Sendable {
  package let path: String
  package var records: any RecordStore

  /// - Parameters:
  ///   - specPath: the cluster.yaml; the folder is next to it.
  ///   - cluster: the cluster's name, already validated as a DNS label.
  package init(besideSpec specPath: String, cluster: String) {
    let slash = specPath.lastIndex(of: "/")
    let folder = slash.map { String(specPath[..<$0]) } ?? "."
    path = "\(folder.isEmpty ? "/" : folder)/.kubewright/\(cluster)"
    records = RecordFiles(in: path)
  }

  package var pki: String { path + "/pki" }
  package var kubeconfig: String { path + "/admin.conf" }

  /// Creates the folder with mode 0700, and keeps it out of git.
  /// - Throws: `Failure` (`state`).
  package func create() throws {
    let parent = String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
    for folder in [parent, path, path + "/facts"] {
      if mkdir(folder, 0o700) != 0, errno != EEXIST {
        throw Failure(
          .state,
          "cannot create the state folder \(folder)",
          why: String(cString: strerror(errno)),
          remedy: "make the spec's folder writable, or copy the spec to another one"
        )
      }
    }
    // Specs are often shared with git, and the keys must not be.
    let ignored = parent + "/.gitignore"
    if access(ignored, F_OK) != 0 { try AtomicFile.write(Array("*\n".utf8), to: ignored) }
  }

  package var exists: Bool { access(path, F_OK) == 0 }

  /// Whether `up` has changed hosts from here.
  package var wasApplied: Bool { access(path + "/journal.jsonl", F_OK) == 0 }

  /// Whether the folder has the keys of the certificate authorities.
  package var hasAuthorities: Bool { access(pki + "/authorities", F_OK) == 0 }

  /// The remedy for a machine without the keys of a cluster that exists.
  package static let waysToGetKeys =
    "run `kubewright state pull` if the state is shared; or copy the state folder from the machine "
    + "that created the cluster; or run `kubewright restore BACKUP --keys-only`"

  /// The digest of the cluster CA's certificate; nil if there is none yet.
  var authority: Digest? {
    (try? Data(contentsOf: URL(filePath: pki + "/authorities/cluster.crt"))).map { Digest(of: $0) }
  }

  /// The administrator's kubeconfig of the last run; nil if there is none.
  package var savedKubeconfig: Sensitive? {
    (try? Data(contentsOf: URL(filePath: kubeconfig))).map { Sensitive(Array($0)) }
  }

  /// Removes the folder and everything in it.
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

  /// The facts of the last probe, by host name.
  package func facts() throws -> [String: HostFacts] {
    var facts: [String: HostFacts] = [:]
    for name in records.names(in: "facts") where name.hasSuffix(".json") {
      facts[String(name.dropLast(5))] = try records.read(HostFacts.self, "facts/\(name)")
    }
    return facts
  }

  package func record(_ facts: HostFacts, of host: String) throws {
    try records.write(facts, "facts/\(host).json")
  }

  package func podSubnets() throws -> [String: PerFamily<CIDR>] {
    try records.read([String: PerFamily<CIDR>].self, "pod-subnets.json") ?? [:]
  }

  /// The EKS cluster that the last run found.
  package func eks() throws -> EKSMembership? { try records.read(EKSMembership.self, "eks.json") }

  package func record(eks: EKSMembership) throws { try records.write(eks, "eks.json") }

  package func record(podSubnets: [String: PerFamily<CIDR>]) throws {
    try records.write(podSubnets, "pod-subnets.json")
  }

  /// The nodes that were not hosts of the spec when the API last answered.
  package func otherNodes() throws -> [OtherNode] {
    try records.read([OtherNode].self, "other-nodes.json") ?? []
  }

  package func record(otherNodes: [OtherNode]) throws {
    try records.write(otherNodes, "other-nodes.json")
  }

  package func etcd() throws -> EtcdRecord {
    try records.read(EtcdRecord.self, "etcd-members.json") ?? EtcdRecord()
  }

  package func record(etcd: EtcdRecord) throws { try records.write(etcd, "etcd-members.json") }

  /// The labels and taints that Kubewright set on each node, by host name.
  package func managedNodeLabels() throws -> [String: ManagedNodeLabels] {
    try records.read([String: ManagedNodeLabels].self, "node-marks.json") ?? [:]
  }

  package func record(managedNodeLabels: [String: ManagedNodeLabels]) throws {
    try records.write(managedNodeLabels, "node-marks.json")
  }

  /// Writes a file atomically with mode 0600, unless it has this content already.
  package func write(_ bytes: [UInt8], to name: String) throws {
    try RecordFiles(in: path).write(bytes, to: name)
  }

  // MARK: Lock

  /// Locks the cluster against other runs until the lock is released.
  /// - Throws: `Failure` (`locked`) immediately if another run holds the lock.
  package func lock(isReadOnly: Bool = false) throws -> FileLock {
    if !isReadOnly { try create() }
    guard let lock = try FileLock(path + "/lock", isReadOnly: isReadOnly) else {
      throw Failure(
        .locked,
        "another run is changing this cluster",
        why: "it holds the lock \(path)/lock",
        remedy: "wait until it ends, then run the same command again"
      )
    }
    return lock
  }

  /// Runs `body` with the cluster locked.
  ///
  /// If `body` only reads the folder, the folder may be read-only.
  /// - Throws: the errors of `lock` and `body`.
  package func locked<Result: Sendable>(
    onlyReads: Bool = false,
    _ body: () async throws -> Result
  ) async throws -> Result {
    let isReadOnly = onlyReads && exists && access(path, W_OK) != 0
    // Every run that can write here creates the file first.
    if isReadOnly, access(path + "/lock", F_OK) != 0 { return try await body() }
    let lock = try lock(isReadOnly: isReadOnly)
    defer { withExtendedLifetime(lock) {} }
    return try await body()
  }
}
