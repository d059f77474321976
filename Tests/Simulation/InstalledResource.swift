// SPDX-License-Identifier: Apache-2.0

import Resources
import Values

/// A resource on a simulated disk, with all that binaries and scripts read from it.
final class InstalledResource: Sendable, Equatable {
  static let encryption = "/etc/kubernetes/encryption-config.yaml"

  let resource: Resource
  let id: ResourceID
  /// Its line in the manifest.
  let line: String
  let observation: Observation
  let unit: SimulatedUnit?
  /// Those of a `.crt` file, or the client's of a kubeconfig.
  let certificates: SimulatedCertificates
  /// The CAs of a kubeconfig.
  let trusted: SimulatedCertificates
  /// The names of the keys for secrets or for tokens.
  let keys: [String]
  /// What a probe reports of the first of them.
  let firstKey: Digest?

  private struct Key: Hashable {
    let resource: Resource

    func hash(into hasher: inout Hasher) {
      hasher.combine(resource.id)
      if case .file(let file) = resource { hasher.combine(file.digest) }
    }
  }

  private static let known = Memo<Key, InstalledResource>()

  static func of(_ resource: Resource) -> InstalledResource {
    known.result(for: Key(resource: resource)) { InstalledResource(resource) }
  }

  private init(_ resource: Resource) {
    self.resource = resource
    id = resource.id
    line = ManifestEntry(id: id, fields: resource.body.manifestFields).line
    observation = Self.observe(resource)
    let bytes = if case .file(let file) = resource { file.bytes } else { [UInt8]() }
    let text = String(decoding: bytes, as: UTF8.self)
    unit = id.name.hasSuffix(".service") ? SimulatedUnit(bytes) : nil
    if id.name.hasSuffix("/kubelet.conf") {
      certificates = SimulatedCertificates("client-certificate", inKubeconfig: text)
      trusted = SimulatedCertificates("certificate-authority", inKubeconfig: text)
    } else {
      certificates = SimulatedCertificates(id.name.hasSuffix(".crt") ? text : "")
      trusted = SimulatedCertificates()
    }
    func values(after key: String) -> [String] {
      text.split(separator: "\n").compactMap { line in
        line.firstRange(of: key).map { line[$0.upperBound...].filter { $0 != "\"" } }
      }
    }
    if id.name == Self.encryption {
      keys = values(after: "name: ")
      firstKey = values(after: "secret: ").first.map { Digest(of: $0) }
    } else {
      keys = id.name.hasPrefix("/etc/kubernetes/pki/sa.") ? values(after: " ") : []
      firstKey = keys.first.map { Digest(of: "public \($0)\n") }
    }
  }

  private static func observe(_ resource: Resource) -> Observation {
    let found: (type: String, mode: FileMode, owner: String, group: String, digest: Digest?)
    switch resource {
    case .file(let file): found = ("file", file.mode, file.owner, file.group, file.digest)
    case .binary(let binary): found = ("file", binary.mode, "root", "root", binary.digest)
    case .directory(let directory):
      found = ("directory", directory.mode, directory.owner, directory.group, nil)
    default: return Observation(exists: true)
    }
    var attributes = [
      "type": found.type, "mode": found.mode.description, "owner": found.owner,
      "group": found.group,
    ]
    attributes["sha256"] = found.digest?.hex
    return Observation(exists: true, attributes: attributes)
  }

  static func == (left: InstalledResource, right: InstalledResource) -> Bool {
    left === right || left.resource == right.resource
  }
}
