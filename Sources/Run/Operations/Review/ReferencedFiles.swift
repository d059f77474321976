// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Charts
import Engine
import Essentials
import Manifests
import Planner
import Platform
import Spec
import Values

/// The digests of the files that a spec references, independent of the checkout's location.
///
/// SSH keys do not count, because each operator has their own. Binaries are in the plan with their
/// digests.
struct ReferencedFiles: Sendable, Equatable {
  /// As secret as the files: a weak password can be guessed from its digest.
  private var digests: [Digest] = []

  /// Returns the paths of `namedFiles`, and then the paths of the registries' and repositories'
  /// files.
  static func hostFiles(of cluster: ClusterSpec) -> [String] {
    cluster.namedFiles.map(\.path)
      + cluster.registries.flatMap { [$0.caFile, $0.login?.passwordFile] }.compactMap(\.self)
      + cluster.chartLogins.map(\.passwordFile)
  }

  /// - Throws: `Failure` or `Failures` (`invalidInput`) if a file cannot be read.
  init(of cluster: ClusterSpec) async throws {
    let named = cluster.namedFiles
    var paths = Self.hostFiles(of: cluster)
    if let directory = cluster.controlPlane.eks?.hybrid?.certificates {
      paths += cluster.hosts.map { "\(directory)/\($0.name).crt" }
    }
    if let directory = cluster.pki.userAuthorities {
      paths += try ChartDirectory.files(in: directory).filter { $0.hasSuffix(".crt") }
        .map { "\(directory)/\($0)" }
    }
    for (index, path) in paths.enumerated() {
      let remedy = "create it, or correct its path in the spec"
      var bytes = try UserFile.bytes(path, limit: .smallFile, what: "file", remedy: remedy)
      // Hash the decrypted content, so that encrypting a file again does not count as a change.
      if index >= named.count || named[index].use != .copiedAsItIs {
        bytes = try SpecFile(stored: bytes, path: path, what: "file").bytes
      }
      digests.append(Digest(of: bytes))
    }
    let objects = try await ManifestFiles.readLocal(cluster.manifests).map(\.content)
    digests += try (objects + Chart.readFiles(of: cluster)).map { Digest(of: $0.recordedForm) }
    for chart in cluster.charts where chart.isPath && !chart.isHandedOver {
      digests.append(try ChartDirectory.digest(of: chart.chart))
    }
  }

  var isEmpty: Bool { digests.isEmpty }

  func matches(_ previous: SavedPlan.KeyedDigest, key: Sensitive?) throws -> Bool {
    try seal(key: previous.method == .hmac ? key : nil, salt: previous.salt) == previous
  }

  /// Returns a salted digest of all files (HMAC with `key`, or else scrypt); nil if there are none.
  func seal(key: Sensitive?, salt: String = UUID().uuidString) throws -> SavedPlan.KeyedDigest? {
    guard !isEmpty else { return nil }
    let secret = Sensitive(digests.map(\.hex).joined())
    guard let key else {
      return .init(method: .scrypt, salt: salt, digest: try secret.slowDigest(salt: salt))
    }
    return .init(method: .hmac, salt: salt, digest: secret.digest(key: key, salt: salt))
  }
}

extension SavedPlan.KeyedDigest {
  /// Returns the digest in a form that is safe to put in a saved plan.
  ///
  /// The first `up` has no key yet and records an scrypt digest, which this wraps in an HMAC.
  func hidden(by key: Sensitive?) -> Self {
    guard method == .scrypt, let key else { return self }
    return Self(
      method: .hmac,
      salt: salt,
      digest: Sensitive(digest.hex).digest(key: key, salt: salt)
    )
  }
}

extension ClusterSession {
  /// The HMAC key for file digests: the admin's private key, which all operators have and renewals
  /// keep.
  var sealKey: Sensitive? {
    FileManager.default.contents(atPath: "\(state.pki)/keys/admin.key").map { Sensitive(Array($0)) }
  }
}
