// SPDX-License-Identifier: Apache-2.0

package import Artifacts
package import Catalog
import Components
package import Facts
package import Spec
package import Values

extension ClusterSpec {
  /// The binaries that hosts of `architecture` need; without their `facts`, all that they may need.
  ///
  /// Without `facts`, the `recorded` facts show what 32-bit hosts can run.
  package func artifactRequest(
    for architecture: Architecture,
    facts: [String: HostFacts]? = nil,
    recorded: [String: HostFacts] = [:]
  ) -> ArtifactRequest {
    var request = ArtifactRequest(
      version: kubernetes.version,
      architecture: architecture,
      etcd: etcd.version,
      pins: pins,
      needed: (manages(.servers) ? ArtifactName.hostBinaries + etcdTools : workerBinaries)
        + chosenBinaries + runtimes(for: architecture, facts: facts)
        + (offsite != nil && architecture != .x86 ? [ArtifactName.restic] : [])
        + policyBinaries(for: architecture) + serviceBinaries(for: architecture, facts: facts)
    )
    if architecture == .x86 { request.mixedHosts = MixedHosts(among: facts ?? recorded) }
    return request
  }

  /// The projects whose binaries Kubewright fetches for this cluster.
  package var software: [Software] {
    artifactRequest(for: .amd64).software + (allCharts.isEmpty ? [] : [Software.helm])
  }

  /// A warning for each release in the spec that is not installed anywhere.
  var idleVersionWarnings: [String] {
    let named: [Software] = Software.allCases.filter { artifacts.versions[$0.rawValue] != nil }
    return named.filter { !software.contains($0) }.map { idle -> String in
      let why: String =
        idle == .runc || idle == .containerd
        ? "hosts install their runtime from packages; run `kubewright reboot --update`, or set runtime.containerd.source to project"
        : "Kubewright does not install it in this cluster"
      return "\(idle.key) has no effect: \(why)"
    }
  }

  private func runtimes(
    for architecture: Architecture,
    facts: [String: HostFacts]?
  ) -> [ArtifactName] {
    guard Catalog.publishedArchitectures.contains(architecture) else { return [] }
    let hosts = hosts.filter { facts == nil || facts?[$0.name]?.architecture == architecture }
    let used = hosts.flatMap { HandlerArchive.all(on: $0, in: self, facts: facts?[$0.name]) }
    let containerd =
      hosts.contains(where: UpstreamContainerd.isUsed) ? UpstreamContainerd.binaries : []
    return (containerd + HandlerArchive.allCases.filter(used.contains).map(\.rawValue))
      .map(ArtifactName.init(rawValue:))
  }

  private func serviceBinaries(for architecture: Architecture, facts: [String: HostFacts]?)
    -> [ArtifactName]
  {
    guard let host = maintenance.service?.host,
      facts == nil || facts?[host]?.architecture == architecture
    else { return [] }
    return [.kubewright]
  }

  /// kube-router has no build for 32-bit x86, so such hosts are not workers.
  private func policyBinaries(for architecture: Architecture) -> [ArtifactName] {
    network.policy == .kubeRouter && architecture != .x86 ? [.kubeRouter] : []
  }

  private var etcdTools: [ArtifactName] {
    EtcdSnapshots.tools(of: self).map(ArtifactName.init(rawValue:))
  }

  /// The binaries of EKS workers, which get kube-proxy and the pod network from EKS.
  private var workerBinaries: [ArtifactName] {
    let minor = kubernetes.version.minor
    var binaries: [ArtifactName] = [
      .kubelet, .bridge, .hostLocal, .loopback, .portmap, .pause, .busybox,
    ]
    switch controlPlane.eks?.authenticator {
    case .iam: binaries.append(.iamAuthenticator)
    case .kubewright: binaries.append(.kubewright)
    case .awsCLI, .program, nil: break
    }
    if controlPlane.eks?.hybrid?.usesSystemsManager == false { binaries.append(.signingHelper) }
    if !Catalog.standard.has(.kubeletECRCredentials, at: minor) {
      binaries.append(.ecrCredentialProvider)
    }
    return binaries
  }

  /// The binaries of the pod network and the container runtimes.
  private var chosenBinaries: [ArtifactName] {
    let usesDocker = hosts(with: .worker).contains { $0.runtime.engine == .docker }
    let hasShim = Catalog.standard.has(.dockershim, at: kubernetes.version.minor)
    var others: [ArtifactName] = usesDocker && !hasShim ? [.criDockerd] : []
    if hosts(with: .worker).contains(where: \.runtime.hasCrictl) { others.append(.crictl) }
    if offsite != nil || hosts.contains(where: \.system.hasKubectl) { others.append(.kubectl) }
    return (network.podNetwork?.binaries ?? []).map(ArtifactName.init(rawValue:))
      + others
  }
}

extension MixedHosts {
  /// Describes the 32-bit x86 hosts; nil if one of them has a 32-bit kernel.
  ///
  /// Unknown hosts count as switches, which all have a 64-bit kernel.
  fileprivate init?(among facts: [String: HostFacts]) {
    let hosts: [HostFacts] = facts.values.filter { $0.architecture == .x86 }
    guard hosts.allSatisfy(\.kernelIs64Bit) else { return nil }
    var installed: Set<ArtifactName> = []
    var dynamic: Set<ArtifactName> = []
    for host in hosts {
      for (name, linking) in host.binaries32Bit ?? [:] {
        installed.insert(ArtifactName(rawValue: name))
        if linking == .dynamic { dynamic.insert(ArtifactName(rawValue: name)) }
      }
    }
    self.init(installed: installed, dynamic: dynamic)
  }
}

extension ArtifactSource {
  /// Converts an artifact source from the spec.
  package init(_ source: ArtifactsSpec.Source) {
    self =
      switch source {
      case .published: .published
      case .mirror(let base): .mirror(base)
      case .directory(let path): .directory(path)
      case .bundle(let path): .bundle(path)
      case .build: .build
      }
  }
}
