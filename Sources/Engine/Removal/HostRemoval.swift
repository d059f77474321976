// SPDX-License-Identifier: Apache-2.0

package import Facts
import PKI
import Resources
import Spec
import Transport
import Values

/// Everything that is removed from hosts, and from the cluster that continues without them.
///
/// `Surveyor.removal` finds it, and changes nothing. Users confirm it before `run`.
package struct HostRemoval: Sendable {
  /// A host that has something to remove.
  package struct Host: Sendable {
    package var name: String
    /// What is removed, for the user to read.
    package var lines: [String]
    fileprivate var manifest: [ManifestEntry]
  }

  package private(set) var hosts: [Host]
  fileprivate let cluster: String
  fileprivate let nodes: any NodeRemoval
  fileprivate let fleet: Fleet
  fileprivate let events: EventSink

  /// A warning if the cluster loses its data.
  package var loss: String? { nodes.loss }

  /// - Throws: `Failure` or `Failures`; running it again continues.
  package func run() async throws {
    for host in hosts { try await report(host.name, nodes.prepare(host.name)) }
    await events(.removalBegan(steps: hosts.reduce(0) { $0 + $1.manifest.count }))
    _ = try await fleet.all(of: hosts.map(\.name)) { member in
      guard let host = hosts.first(where: { $0.name == member.spec.name }) else { return }
      try await reset(host, member.access)
    }
    for host in hosts { await report(host.name, nodes.finish(host.name)) }
  }

  private func report(_ host: String, _ text: String?) async {
    if let text { await events(.note("\(host): \(text)")) }
  }

  private func reset(_ host: Host, _ access: any HostAccess) async throws {
    let result = try await access.reset(host.manifest, of: cluster, events) { event in
      let step = event.id.description
      switch event.phase {
      case .ok:
        await events(.stepDone(host: host.name, step: step))
        await report(host.name, event.message.isEmpty ? nil : event.message)
      case .fail:
        await events(.stepFailed(host: host.name, step: step, message: event.message))
      case .begin:
        await events(.stepBegan(host: host.name, activity: StepActivity.of(event.id, .remove)))
      }
    }
    guard result.exitCode == 0 else {
      throw Failure(
        .step,
        host: host.name,
        "reset did not finish (exit \(result.exitCode))",
        why: result.standardError.isEmpty ? result.standardOutput : result.standardError,
        remedy: "fix the cause, then run the same command again"
      )
    }
    await report(host.name, "everything is removed")
  }
}

extension Surveyor {
  /// Finds what a removal of the hosts `leaving`, which have answered with `probes`, would remove.
  ///
  /// `clients` is nil to use those of the state folder.
  /// - Throws: `Failure` (`preflight`) for a host of another cluster.
  package func removal(
    of leaving: [String],
    _ probes: [String: ProbeResult],
    clients: ClusterClients? = nil
  ) async throws -> HostRemoval {
    let manifests = try manifests(probes)
    let nodes = try await nodeRemoval(
      of: leaving,
      found: probes.mapValues(\.facts),
      clients: clients
    )
    return HostRemoval(
      hosts: leaving.compactMap { name in
        guard let probe = probes[name], let manifest = manifests[name],
          Self.holdsAnything(probe, manifest)
        else { return nil }
        return HostRemoval.Host(
          name: name,
          lines: Self.lines(probe, manifest) + nodes.consequences(of: name) + stranger(probe.facts),
          manifest: manifest
        )
      },
      cluster: cluster.name,
      nodes: nodes,
      fleet: fleet,
      events: events
    )
  }

  /// Returns the manifest of each host, which lists everything that this cluster put there.
  private func manifests(_ probes: [String: ProbeResult]) throws -> [String: [ManifestEntry]] {
    for (name, probe) in probes {
      guard let owner = probe.facts.manifestCluster, owner != cluster.name else { continue }
      throw Failure(
        .preflight,
        host: name,
        "belongs to the cluster '\(owner)'",
        remedy: "reset it with that cluster's spec"
      )
    }
    return try probes.mapValues { try Manifest.parse($0.manifest).entries }
  }

  /// A warning if the host has the CA of another cluster, which may have the same name.
  private func stranger(_ facts: HostFacts) -> [String] {
    guard let authority = try? PKIStore(directory: state.pki).owner(),
      let trusted = facts.clusterCA, trusted != authority
    else {
      return []
    }
    return ["warning: it has the CA of another cluster than \(state.path)"]
  }

  /// Whether the host has anything to remove.
  ///
  /// An interrupted upload leaves a cache without a manifest. Failed user data leaves its boot script.
  private static func holdsAnything(_ probe: ProbeResult, _ manifest: [ManifestEntry]) -> Bool {
    !manifest.isEmpty
      || [HostScript.stateFolder, HostScript.bootScript].contains(where: probe.facts.paths.contains)
  }

  private static func lines(_ probe: ProbeResult, _ manifest: [ManifestEntry]) -> [String] {
    var lines = ["\(manifest.count) items to remove, with their data"]
    lines += manifest.filter { $0.id.kind == Footprint.kind }.flatMap(Footprint.listing)
    for entry in manifest
    where entry.id.name.hasSuffix("/var/lib/etcd") && entry.fields.contains("@prior=D") {
      lines.append("etcd's data, which moves to \(entry.id.name)/replaced-DATE")
    }
    if probe.facts.paths.contains(HostScript.bootScript) {
      lines.append("the boot script from user data: \(HostScript.bootScript)")
    }
    return lines
  }
}
