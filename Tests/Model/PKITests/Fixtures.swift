// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Spec
import Subprocess
import TestSupport
import Testing
import Values

@testable import PKI

/// A fixed point in time: 2026-01-01T00:00:00Z.
let newYear = Date(timeIntervalSince1970: 1_767_225_600)

/// The directory of `KUBEWRIGHT_PROGRAMS`: with kubeadm and kubectl.
let binaries = getenv("KUBEWRIGHT_PROGRAMS").map { String(cString: $0) }

extension Issuance {
  /// A clock that always shows `date`, and equal serial numbers.
  static func at(_ date: Date) -> Self {
    Issuance(now: { date }, random: { count in (0..<count).map { UInt8(0xA0 + $0) } })
  }
}

extension ClusterSpec {
  /// Returns a cluster of `hosts`, with addresses from 10.0.0.1 on.
  static func sample(
    _ hosts: [(String, Set<Role>)] = [("one", [.etcd, .controlPlane, .worker])],
    pki: PKISpec = PKISpec(),
    endpoint: String = "api.example.org",
    extraSANs: [String] = []
  ) -> Self {
    ClusterSpec(
      name: "sample",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: endpoint), extraSANs: extraSANs),
      pki: pki,
      hosts: hosts.enumerated().map { index, host in
        HostSpec(
          name: host.0,
          ssh: nil,
          nodeIP: IPAddress(raw: 0x0A00_0001 + UInt32(index)),
          roles: host.1
        )
      }
    )
  }
}

extension Scratch {
  var store: String { path + "/pki" }

  func exists(_ name: String) -> Bool { access("\(path)/\(name)", F_OK) == 0 }

  func mode(_ name: String) throws -> FileMode {
    let attributes = try FileManager.default.attributesOfItem(atPath: "\(path)/\(name)")
    let bits = try #require(attributes[.posixPermissions] as? Int)
    return FileMode(UInt16(bits & 0o7777))
  }

  /// Returns the content of all files in the store, by path.
  func storedFiles() throws -> [String: String] {
    var files: [String: String] = [:]
    for name in try FileManager.default.subpathsOfDirectory(atPath: store) {
      let attributes = try FileManager.default.attributesOfItem(atPath: "\(store)/\(name)")
      guard attributes[.type] as? FileAttributeType == .typeRegular else { continue }
      files[name] = try text(of: "pki/\(name)")
    }
    return files
  }

  /// Writes a bundle's certificates and keys as NAME.crt and NAME.key.
  func unpack(_ bundle: PKIBundle) throws {
    for (name, credential) in bundle.authorities {
      try write(credential.certificate, to: "\(name.rawValue)-ca.crt")
    }
    for (name, credential) in bundle.leaves {
      try write(credential.certificate, to: "\(name).crt")
      try write(credential.key?.revealText() ?? "", to: "\(name).key")
    }
  }
}

/// Runs an installed tool and returns its standard output.
@discardableResult
func tool(_ name: String, _ arguments: String..., input: String = "") async throws -> String {
  let result = try await run(
    .name(name),
    arguments: Arguments(arguments),
    input: .string(input),
    output: .string(limit: 1 << 20),
    error: .string(limit: 1 << 16)
  )
  try #require(
    result.terminationStatus.isSuccess,
    "\(name) \(arguments.joined(separator: " ")): \(result.standardError)"
  )
  return result.standardOutput
}

/// Returns the `Failure` that `body` throws.
func failure(_ body: () async throws -> Void) async throws -> Failure {
  do {
    try await body()
  } catch let failure as Failure {
    return failure
  }
  throw Unexpected()
}

/// The expected failure did not happen.
struct Unexpected: Error {}
