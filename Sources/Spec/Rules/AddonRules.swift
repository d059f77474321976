// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum AddonRules {
  static let all = [storage, metrics]

  private static let firstWithLocalPath =
    Catalog.standard.minors.first {
      !Catalog.standard.fact(.localPathProvisionerImage, at: $0).isEmpty
    }?.description ?? "none"

  private static let storage = Rule(
    "The storage local-path needs Kubernetes \(firstWithLocalPath) or newer."
  ) { spec, reading in
    let path = SpecPath("spec", "addons", "storage")
    let minor = spec.kubernetes.version.minor
    guard spec.addons.storage == .localPath, reading.isSound(path),
      reading.isSound(SpecPath("spec", "kubernetes", "version")),
      Catalog.standard.fact(.localPathProvisionerImage, at: minor).isEmpty
    else { return }
    reading.error(
      path,
      "local-path needs Kubernetes \(firstWithLocalPath) or newer, not \(minor)",
      allowed: [StorageType.none.rawValue]
    )
  }

  private static let metrics = Rule(
    "With the pod network "
      + CNIType.withDaemon.map(\.rawValue).joined(separator: " or ")
      + ", metrics-server needs every control-plane host to be a worker too: the network runs on "
      + "workers only, and the API server has to reach a pod."
  ) { spec, reading in
    let path = SpecPath("spec", "addons", "metrics")
    guard spec.addons.metrics == .metricsServer, spec.network.podNetwork?.daemon != nil,
      reading.isSound(path), reading.isSound(SpecPath("spec", "network", "cni", "type"))
    else { return }
    let apart = reading.hosts(of: spec, with: "roles").map(\.host)
      .filter { $0.roles.contains(.controlPlane) && !$0.roles.contains(.worker) }
    guard let host = apart.first else { return }
    reading.error(
      path,
      "the API server on \(host.name) cannot reach metrics-server: "
        + "\(spec.network.cni.rawValue) runs on workers only; give \(host.name) the role worker too, or use another pod network"
    )
  }
}
