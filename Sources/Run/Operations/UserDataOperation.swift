// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Components
import Engine
package import Facts
import Planner
import Spec
import Values

/// Writes the user data by which EC2 instances join an EKS cluster.
package struct UserDataOperation: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  /// Returns the user data of each host of the spec, without contacting the hosts.
  ///
  /// `binary` is the URL from which instances fetch Kubewright, or its path in their image; nil if
  /// a mirror in the spec has it. `facts` are used if the state directory has no facts for a host.
  ///
  /// - Throws: `Failure` if instances would have no source for the binary, if the static binary is
  ///   missing on this machine, or if their kubelets would be newer than the cluster.
  package func run(
    _ binary: String?,
    facts given: HostFacts?
  ) async throws -> [(host: String, text: String)] {
    let cluster = session.cluster
    guard cluster.isEKS, !cluster.isHybrid else {
      throw Failure(
        .invalidInput,
        "only open groups, and EC2 instances that join an EKS cluster, have user data",
        remedy: cluster.isEKS
          ? "run `kubewright up` to set up these hosts over SSH"
          : "give a group of workers the key `join` (docs/open-groups.md)"
      )
    }
    let registryFiles = try RegistryFiles(readFor: cluster.registries)
    let userFiles = try UserFiles(reading: cluster.namedFiles)
    var facts = try session.state.facts()
    for host in cluster.hosts { facts[host.name] = facts[host.name] ?? given }
    // Like `up`, discover the cluster again: the record does not have its current EKS version.
    let membership = try await session.stateReader.discovery.membership(facts)
    if let fault = EKSChecks.newerWorkers(membership) { throw fault }
    var sources: [Architecture: UserData.BinarySource] = [:]
    for architecture in Set(cluster.hosts.map { facts[$0.name]?.architecture ?? .amd64 }) {
      sources[architecture] = try await source(binary, for: architecture)
    }
    var texts: [(host: String, text: String)] = []
    for host in cluster.hosts {
      guard let source = sources[facts[host.name]?.architecture ?? .amd64] else { continue }
      let data = try UserData(
        for: try userFiles.inlined(in: host),
        of: cluster,
        membership,
        binary: source,
        registryFiles: registryFiles
      )
      texts.append((host.name, data.cloudConfig))
    }
    return texts
  }

  private func source(
    _ binary: String?,
    for architecture: Architecture
  ) async throws -> UserData.BinarySource {
    if let binary, binary.hasPrefix("/") { return .image(path: binary) }
    let cluster = session.cluster
    var request = cluster.artifactRequest(for: architecture)
    request.needed = [.kubewright]
    let stored = try await session.stateReader.artifacts.ensure(
      request,
      sources: cluster.artifacts.sources.map(ArtifactSource.init),
      progress: session.stateReader.artifactEvents
    )
    guard let file = stored[.kubewright] else {
      throw Failure(.internalError, "the artifact store returned no kubewright")
    }
    let mirror = cluster.artifacts.sources.lazy.compactMap { source in
      if case .mirror(let base) = source { base } else { nil }
    }.first
    guard let url = binary ?? mirror.map({ "\($0)/kubewright/\(file.digest.short)/kubewright" })
    else {
      throw Failure(
        .invalidInput,
        "instances have no place to fetch Kubewright from",
        remedy: "copy \(file.path) to a web server that they can reach, and pass --program URL; if "
          + "their image has it, pass its path: --program /usr/local/bin/kubewright"
      )
    }
    await session.events(.note("instances fetch Kubewright from \(url): copy \(file.path) there"))
    return .download(url: url, digest: file.digest)
  }
}
