// SPDX-License-Identifier: Apache-2.0

import Artifacts
package import Components
package import Facts
import Resources
import Spec
import Values

/// What each host should have.
extension Surveyor {
  /// Returns what each host should have.
  func desired(_ found: Findings) async throws -> [String: [StagedResource]] {
    let contexts = try await contexts(
      found.controlPlane,
      facts: found.facts,
      registryFiles: found.registryFiles
    )
    return Dictionary(
      uniqueKeysWithValues: try await contexts.concurrentMap {
        ($0.host.name, try inputs.resources($0))
      }
    )
  }

  /// Returns everything that the components of each host in `facts` are rendered from.
  package func contexts(
    _ controlPlane: any ControlPlane,
    facts: [String: HostFacts],
    registryFiles: RegistryFiles
  ) async throws -> [HostContext] {
    let userFiles = try UserFiles(reading: cluster.namedFiles)
    await events(.phase("binaries"))
    let programs = try await programs(for: facts)
    let formerHosts = try state.formerHosts(of: cluster).map(\.spec)
    // Firewalls also stay open for hosts that this run does not read.
    let isPartial = facts.count < cluster.hosts.count + formerHosts.count
    let recorded =
      isPartial && facts.values.contains(where: \.hasFirewall) ? try state.facts() : [:]
    let shared = SharedFiles(
      cluster,
      podSubnets: controlPlane.podSubnets,
      otherNodes: controlPlane.otherNodes,
      formerHosts: formerHosts,
      facts: recorded.merging(facts) { $1 }
    )
    return cluster.hosts.compactMap { host in
      facts[host.name].map { found in
        var context = controlPlane.context(
          of: host,
          in: cluster,
          facts: found,
          shared: shared,
          binaries: programs[found.architecture] ?? [:],
          registryFiles: registryFiles
        )
        context.userFiles = userFiles
        return context
      }
    }
  }

  /// Returns the binaries for each architecture of the hosts.
  private func programs(
    for facts: [String: HostFacts]
  ) async throws -> [Architecture: [String: BinaryFile]] {
    if let binaries = inputs.binaries { return binaries(cluster) }
    var programs: [Architecture: [String: BinaryFile]] = [:]
    for architecture in Set(facts.values.map(\.architecture)) {
      let request = cluster.artifactRequest(for: architecture, facts: facts)
      let sources = cluster.artifacts.sources.map(ArtifactSource.init)
      var stored = try await artifacts.ensure(request, sources: sources, progress: artifactEvents)
      if stored[.pause] == nil, cluster.takesBuiltInPauseImage(facts) {
        stored[.pause] = try artifacts.builtInPauseImage(for: request)
      }
      let images = try await artifacts.images(
        for: architecture,
        release: cluster.kubernetes.version,
        sources: sources
      )
      programs[architecture] = Dictionary(
        uniqueKeysWithValues: stored.map { name, artifact in
          (
            name.rawValue,
            BinaryFile(
              digest: artifact.digest,
              size: artifact.size,
              source: artifact.path,
              url: artifact.url
            )
          )
        }
          + images.map { image in
            (
              image.references[0].fileName + ".tar",
              BinaryFile(
                digest: image.digest,
                size: image.size,
                source: image.path,
                images: image.references,
                isOCILayout: image.isOCILayout
              )
            )
          }
      )
    }
    return programs
  }
}
