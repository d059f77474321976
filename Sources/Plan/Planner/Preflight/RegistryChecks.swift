// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Facts
import Spec
import Values

/// Checks that the runtimes support the registry settings.
enum RegistryChecks {
  /// Returns an error if a worker's runtime does not support the settings of the spec's registries.
  static func registryFaults(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts
  ) -> [Failure] {
    guard host.roles.contains(.worker) else { return [] }
    switch host.runtime.engine {
    case .containerd: return containerdFaults(of: host, in: cluster, facts: facts)
    case .docker: return dockerFaults(of: host, in: cluster, facts: facts)
    case .crio: return []
    }
  }

  private static func containerdFaults(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts
  ) -> [Failure] {
    // The kubelet passes registry credentials to every version of containerd.
    let needsFiles = cluster.registries.contains {
      $0.caFile != nil || !$0.mirrors.isEmpty || $0.protocol == .http
    }
    let first = Catalog.firstContainerdWithHosts
    guard needsFiles,
      let version = Containerd.release(on: host, in: cluster, facts: facts),
      version.minor < first
    else { return [] }
    return [
      Failure(
        .preflight,
        host: host.name,
        "its containerd \(version) does not support the settings of spec.registries",
        why: "mirrors, CAs and plain HTTP need containerd \(first) or newer",
        remedy: "\(ContainerdChecks.remedy), or keep only credentials in spec.registries"
      )
    ]
  }

  private static func dockerFaults(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts
  ) -> [Failure] {
    let needsSettings = cluster.registries.contains { registry in
      registry.protocol == .http
        || registry.mirrors.contains { cluster.reasonDockerIgnores($0, of: registry) == nil }
    }
    guard needsSettings, facts.foreignDockerDriver != nil else { return [] }
    return [
      Failure(
        .preflight,
        host: host.name,
        "has its own /etc/docker/daemon.json, which kubewright does not change",
        why: "mirrors and plain HTTP of spec.registries are settings of that file",
        remedy:
          "remove the file, so that kubewright writes its own, or remove mirrors and plain HTTP "
          + "from the spec"
      )
    ]
  }
}
