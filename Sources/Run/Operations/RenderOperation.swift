// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Essentials
package import Facts
import Platform
import Resources
import Spec
package import Values

/// Writes everything that each host should have to a directory.
package struct RenderOperation: Sendable {
  private let session: ClusterSession
  private let directory: String

  package init(_ session: ClusterSession, to directory: String) {
    self.session = session
    self.directory = directory
  }

  /// The encrypted files whose secrets are installed on hosts; if there are any, the output omits
  /// secrets and scripts.
  package var encryptedFiles: [String] {
    let cluster = session.cluster
    var paths = cluster.namedFiles.filter { $0.use != .copiedAsItIs }.map(\.path)
    paths += cluster.registries.compactMap { $0.login?.passwordFile }
    let directories = [cluster.pki.userAuthorities, cluster.controlPlane.eks?.hybrid?.certificates]
    for directory in directories.compactMap(\.self) {
      let names = (try? FileManager.default.subpathsOfDirectory(atPath: directory)) ?? []
      paths += names.filter { $0.hasSuffix(".key") }.sorted().map { "\(directory)/\($0)" }
    }
    return paths.filter(SpecFile.isEncrypted(at:))
  }

  /// Writes the script that changes each host, and its files unless `isScriptOnly`.
  ///
  /// `facts` are used for hosts whose facts are not recorded; without them these hosts are contacted.
  /// If the state directory has the cluster's keys, and is not shared, newly generated keys are also
  /// saved for `up`.
  ///
  /// - Returns: the number of hosts, and whether the CAs were made for this output only.
  /// - Throws: `Failure` if something cannot be rendered or written.
  package func run(facts: HostFacts?, isScriptOnly: Bool) async throws -> (
    hosts: Int, hasSampleKeys: Bool
  ) {
    try session.requireAdmission(of: .up)
    let encrypted = encryptedFiles.first
    if isScriptOnly, let encrypted {
      throw Failure(
        .invalidInput,
        "cannot render the scripts",
        why: "they could hold the clear text of \(encrypted), which is encrypted",
        remedy: "run `kubewright up`, or render the files without secrets: --format tree"
      )
    }
    let (contexts, save) = try await session.stateReader.draft(given: facts, naming: .content)
    _ = try await contexts.concurrentMap { context in
      guard encrypted == nil else { return try renderOpenFiles(context) }
      return try render(context, isScriptOnly: isScriptOnly)
    }
    // Do not save newly generated CAs: the cluster may exist, with its real keys on another
    // machine.
    let hasSampleKeys = session.cluster.manages(.keys) && !session.state.hasAuthorities
    // With shared state, the keys of an unapplied spec would reach the hosts with the next renewal.
    if !hasSampleKeys, try session.state.shared() == nil { try save() }
    return (contexts.count, hasSampleKeys)
  }

  /// Writes only the non-secret files, and no script: without the secrets, it would break the host.
  private func renderOpenFiles(_ context: HostContext) throws {
    for case .file(let file) in try DesiredState.resources(for: context).map(\.resource) {
      guard case .open(let bytes) = file.content else { continue }
      try write(bytes, "rootfs\(file.path)", of: context.host.name, mode: file.mode)
    }
  }

  private func render(_ context: HostContext, isScriptOnly: Bool) throws {
    let resources = try DesiredState.resources(for: context).map(\.resource)
    let host = context.host.name
    let script = HostScript.apply(
      ApplyRequest(
        cluster: context.cluster.name,
        host: host,
        stage: "all",
        desired: resources,
        changes: HostScript.changes(desired: resources, observed: [:], manifest: []),
        manifest: []
      )
    )
    _ = try write(secret: Array(script.utf8), to: "hosts/\(host)/apply.sh", mode: 0o700)
    guard !isScriptOnly else { return }
    for case .file(let file) in resources {
      try write(file.bytes, "rootfs\(file.path)", of: host, mode: file.mode)
    }
  }

  /// Writes a file of `host`, in directories that only the owner can read: keys are among the files.
  /// - Returns: its path.
  /// - Throws: `Failure` (`state`) if it cannot be written.
  @discardableResult
  package func write(
    _ bytes: [UInt8],
    _ name: String,
    of host: String,
    mode: FileMode
  ) throws -> String {
    try write(bytes, to: "hosts/\(host)/\(name)", mode: mode)
  }

  /// Writes a file at a path below the output directory, and keeps its whole directory out of git.
  package func write(secret bytes: [UInt8], to name: String, mode: FileMode) throws -> String {
    let parent: String = name.split(separator: "/").dropLast().joined(separator: "/")
    _ = try write(Array("*\n".utf8), to: "\(parent)/.gitignore", mode: 0o600)
    return try write(bytes, to: name, mode: mode)
  }

  private func write(_ bytes: [UInt8], to name: String, mode: FileMode) throws -> String {
    let path = "\(directory)/\(name)"
    try Files.makeDirectory(path.parentDirectory, isPrivate: true)
    try AtomicFile.write(bytes, to: path, mode: mode, isSynced: false)
    return path
  }
}
