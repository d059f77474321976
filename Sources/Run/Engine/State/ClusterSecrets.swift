// SPDX-License-Identifier: Apache-2.0

import Charts
import Essentials
import Manifests
import Platform
package import Spec
package import Values

/// The secrets of a cluster that are on this machine.
///
/// It reads the files without parsing them, so that one damaged key does not hide the others.
package struct ClusterSecrets {
  package private(set) var values: [Sensitive] = []
  /// The files with secrets that cannot be read.
  package private(set) var unreadable: [String] = []
  private let decrypts: Bool

  /// Collects the secrets; without `decrypts`, it skips encrypted files that are not yet decrypted.
  package init(of cluster: ClusterSpec, state: StateDirectory?, decrypts: Bool = false) {
    self.decrypts = decrypts
    let directories = [state?.pki, cluster.controlPlane.eks?.hybrid?.certificates].compactMap(
      \.self
    )
    for directory in directories {
      for name in (try? FileManager.default.subpathsOfDirectory(atPath: directory)) ?? []
      where name.hasSuffix(".key") || name.hasPrefix("encryption/") {
        // The file may have the form `NAME:KEY`, in which only the key is secret.
        guard let bytes = read("\(directory)/\(name)") else { continue }
        add(line: Array(bytes.split(separator: UInt8(ascii: ":")).last ?? []))
      }
    }
    let logins = cluster.registries.map(\.login) + [cluster.network.httpProxy?.login]
    for login in logins.compactMap(\.self) + cluster.chartLogins {
      if let bytes = read(login.passwordFile) { add(line: bytes) }
    }
    if let shared = try? state?.shared() { values.append(Sensitive(Array(shared.key))) }
    if let path = cluster.offsite?.credentialsFile, let bytes = read(path) { add(settings: bytes) }
    var seen: Set<String> = []
    for file in cluster.hosts.flatMap(\.system.files) {
      let source = "\(file.isSecret) \(file.decrypts) \(file.from ?? file.content ?? "")"
      guard seen.insert(source).inserted else { continue }
      let isDecrypted = file.decrypts && file.from.map(SpecFile.isEncrypted(at:)) == true
      guard file.isSecret || isDecrypted else { continue }
      add(settings: file.from.flatMap { read($0) } ?? Array((file.content ?? "").utf8))
    }
    if decrypts { addObjects(of: cluster) }
  }

  /// Adds the decrypted values of charts and manifests, which events may quote.
  private mutating func addObjects(of cluster: ClusterSpec) {
    for case .file(let path) in cluster.charts.flatMap(\.values)
    where SpecFile.isEncrypted(at: path) {
      do { values += try Chart.decryptedValues(in: path, of: cluster) } catch {
        unreadable.append(path)
      }
    }
    for case .path(let source) in cluster.manifests {
      let paths = (try? ManifestFiles.files(at: source)) ?? []
      for path in paths where SpecFile.isEncrypted(at: path) {
        do {
          let found = try ManifestFiles.parse(ManifestFiles.content(of: path), file: path)
          values += found.objects.flatMap(\.secrets)
        } catch { unreadable.append(path) }
      }
    }
  }

  private mutating func read(_ path: String) -> [UInt8]? {
    let file = SpecFile.$mayDecrypt.withValue(decrypts) {
      try? SpecFile(path, limit: .smallFile, what: "file", remedy: "")
    }
    if let file { return UserText.utf8(file.bytes) }
    unreadable.append(path)
    return nil
  }

  /// Adds a file's contents without trailing newlines.
  private mutating func add(line bytes: [UInt8]) {
    values.append(Sensitive(bytes.reversed().drop { $0 == 0x0A || $0 == 0x0D }.reversed()))
  }

  /// Adds a file of any format, and the last word of each line, which is the value of a setting.
  private mutating func add(settings bytes: [UInt8]) {
    add(line: bytes)
    for line in bytes.split(separator: 0x0A) {
      let last = line.split { $0 <= 0x20 || "=:,\"'".utf8.contains($0) }.last ?? []
      if last.count >= 6 { values.append(Sensitive(Array(last))) }
    }
  }
}

extension ClusterSpec {
  /// Returns the output of a process on a host, with secrets redacted.
  package func redacting(_ log: String) -> String {
    Redactor(ClusterSecrets(of: self, state: nil).values).redact(log)
  }
}
