// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Spec
import Values

/// The settings that `init` chooses for switches, which cannot install packages.
enum SwitchDefaults {
  /// Changes the spec, and returns the notes about the changes.
  static func apply(to spec: inout ClusterSpec, facts: [String: HostFacts]) -> [String] {
    var notes: [String] = []
    let minor: Minor = spec.kubernetes.version.minor
    for (index, host) in spec.hosts.enumerated() {
      guard let found = facts[host.name], found.isEOS else { continue }
      spec.hosts[index].profile = .eos
      let isPublished: Bool = Catalog.publishedArchitectures.contains(found.architecture)
      if !isPublished {
        notes.append(
          "Kubernetes publishes no binaries for \(found.architecture.rawValue): see docs/eos.md"
        )
      }
      guard host.roles.contains(.worker) else { continue }
      if found.tools["docker"] != nil, Catalog.standard.has(.dockershim, at: minor) {
        spec.hosts[index].runtime.engine = .docker
        notes.append("pods on switches run in EOS's Docker")
      } else if isPublished, Catalog.standard.has(.criV1, at: minor) {
        spec.hosts[index].runtime.containerd.source = .project
        notes.append("switches get containerd from its project; keep container-manager shut down")
      }
    }
    let needsEndpoint: Bool = spec.hosts.contains {
      $0.profile == .eos && !$0.roles.contains(.controlPlane)
    }
    if needsEndpoint, spec.balancesLocally, let first = spec.hosts(with: .controlPlane).first {
      spec.controlPlane.endpoint = Endpoint(
        host: first.nodeIP.description,
        port: spec.controlPlane.port
      )
      notes.append(
        "nodes reach the API only at \(first.name), because switches cannot run haproxy: see "
          + "docs/eos.md for an address that all control planes share"
      )
    }
    return notes.distinct
  }
}
