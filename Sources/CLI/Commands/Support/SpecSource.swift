// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Essentials
import Platform
import Spec
import Values

/// Reads a spec from its file, with its base specs and its hosts file.
struct SpecSource {
  /// A spec with absolute paths, and its self-contained text with base specs and hosts merged in.
  typealias Loaded = (spec: ClusterSpec, text: String)

  private static let encrypted: String =
    "it is encrypted; keep secrets in files that the spec names"

  let path: String

  func text() throws -> String {
    let text: String = try UserFile.text(
      path,
      limit: .spec,
      what: "spec",
      remedy: "name yours with -f FILE or KUBEWRIGHT_SPEC, or create one with "
        + "`kubewright init > \(Shell.quote(path))`"
    )
    guard SpecFile.isEncrypted(Array(text.utf8)) else { return text }
    throw Failure(.invalidInput, "cannot read the spec \(path)", why: Self.encrypted)
  }

  func resolved(_ written: String) -> String {
    ClusterSpec.resolved(written, besideSpec: path.absolutePath, home: Files.home)
  }

  func parse(_ text: String, hosts: (text: String, file: String)? = nil) -> SpecResult {
    SpecReader.read(text: text, file: path, hosts: hosts) { written in
      let file: String = resolved(written)
      var status: stat = stat()
      // Reject pipes and devices: a base spec is read more than once, and also during shell
      // completion.
      if stat(file, &status) == 0, status.st_mode & S_IFMT != S_IFREG {
        throw Failure(.invalidInput, "it is not a regular file")
      }
      guard !SpecFile.isEncrypted(at: file) else { throw Failure(.invalidInput, Self.encrypted) }
      let text: String = try UserFile.text(file, limit: .spec, what: "base spec", remedy: "")
      return BaseFile(identity: RealPath.of(file) ?? file, text: text)
    }
  }

  /// Returns the spec without any host, if its hosts file is missing or encrypted.
  func withoutHosts(_ text: String, _ console: Console) async -> Loaded? {
    let result: SpecResult = parse(text)
    guard let pending = result.pending else { return nil }
    let file: String = resolved(pending.hostsFile)
    let isEncrypted: Bool = SpecFile.isEncrypted(at: file)
    guard isEncrypted || access(file, F_OK) != 0 && errno == ENOENT else { return nil }
    let why: String = isEncrypted ? "is encrypted" : "does not exist"
    await console.say(
      "warning: the hosts and the cross-field rules are not checked: \(file) \(why)"
    )
    let spec: ClusterSpec = pending.partial.resolvingPaths(
      besideSpec: path.absolutePath,
      home: Files.home
    )
    return (spec, result.resolvedText ?? text)
  }

  /// - Throws: `ExitCode(2)` after it has printed the errors of the spec, if it has a `console`.
  func read(_ text: String, _ console: Console?, showsWarnings: Bool) async throws -> Loaded {
    var result: SpecResult = parse(text)
    var secretFile: String?
    if let pending = result.pending {
      let file: String = resolved(pending.hostsFile)
      let hosts: SpecFile = try AnsibleInventory.advisingExport {
        try SpecFile(
          file,
          limit: .spec,
          what: "file of hosts",
          remedy: "write it again, or correct spec.hostsFrom.file; if it is lost, "
            + "`kubewright restore BACKUP -f NEW.yaml` writes a spec with the backup's hosts"
        )
      }
      result = parse(text, hosts: (try hosts.text(), file))
      if hosts.isEncrypted { secretFile = file }
    }
    for diagnostic in result.diagnostics where showsWarnings || diagnostic.severity == .error {
      let shown: Diagnostic =
        diagnostic.position.file == secretFile ? diagnostic.withoutContent : diagnostic
      await console?.say(shown.description)
    }
    guard let spec = result.spec, !result.diagnostics.contains(where: { $0.severity == .error })
    else { throw ExitCode(2) }
    return (
      spec.resolvingPaths(besideSpec: path.absolutePath, home: Files.home),
      result.resolvedText ?? text
    )
  }

  /// Reads a spec that was valid when it was applied; the rules may be stricter now.
  ///
  /// `kept` returns the replacement for a file that the spec refers to.
  func read(agreed text: String, _ console: Console, kept: (String) -> String?) async throws
    -> ClusterSpec
  {
    guard let spec = parse(text).forRenewal else {
      return try await read(text, console, showsWarnings: false).spec
    }
    return spec.resolvingPaths { kept($0) ?? resolved($0) }
  }

  /// Returns the name of the cluster that `text` belongs to, even if it is invalid; nil if that is
  /// not clear.
  func likelyName(in text: String) -> String? {
    let result: SpecResult = parse(text)
    if let spec = result.pending?.partial ?? result.forRenewal { return spec.name }
    let states: String = URL(filePath: path).deletingLastPathComponent().path + "/.kubewright"
    let names: [String] = ((try? FileManager.default.contentsOfDirectory(atPath: states)) ?? [])
      .filter { FileManager.default.fileExists(atPath: "\(states)/\($0)/state.json") }
    // Several specs can share a directory, so even a single state directory may belong to another
    // cluster. Assume that it is the right one only if no name can be read from the spec.
    let written: String? = SpecReader.clusterName(in: text)
    let isClear: Bool = written == nil && names.count == 1
    return names.first { isClear || $0 == written }
  }

  /// Returns the name in the spec; if an edit has made the spec invalid, the name in the state
  /// directory.
  func clusterName(_ console: Console) async throws -> String {
    let text: String = try text()
    let result: SpecResult = parse(text)
    if let spec = result.pending?.partial ?? result.forRenewal { return spec.name }
    do {
      return try await read(text, console, showsWarnings: false).spec.name
    } catch {
      guard let name = likelyName(in: text) else { throw error }
      await console.say("continuing with the spec that was last applied to \(name)")
      return name
    }
  }
}
