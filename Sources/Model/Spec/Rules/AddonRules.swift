// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum AddonRules {
  static let all = [storage, metrics, webhooks, nodes]

  private static let firstWithLocalPath =
    Catalog.standard.minors.first {
      !Catalog.standard.fact(.localPathProvisionerImage, at: $0).isEmpty
    }?.description ?? "none"

  private static let storage = SpecRule(
    "The storage local-path needs Kubernetes \(firstWithLocalPath) or newer."
  ) { spec, context in
    let path = SpecPath("spec", "addons", "storage")
    let minor = spec.kubernetes.version.minor
    guard spec.addons.storage == .localPath, context.isSound(path),
      context.isSound(SpecPath("spec", "kubernetes", "version")),
      Catalog.standard.fact(.localPathProvisionerImage, at: minor).isEmpty
    else { return }
    context.error(
      path,
      "local-path needs Kubernetes \(firstWithLocalPath) or newer, not \(minor)",
      allowed: [StorageType.none.rawValue]
    )
  }

  private static let metrics = SpecRule(
    "With the pod network "
      + CNIType.forWorkers.map(\.rawValue).joined(separator: " or ")
      + ", metrics-server needs every control-plane host to be a worker too: the network runs on "
      + "workers only, and the API server has to reach a pod."
  ) { spec, context in
    let path = SpecPath("spec", "addons", "metrics")
    guard spec.addons.metrics == .metricsServer, spec.network.connectsOnlyWorkers,
      context.isSound(path), context.isSound(SpecPath("spec", "network", "cni", "type"))
    else { return }
    let apart = context.hosts(of: spec, with: "roles").map(\.host)
      .filter { $0.roles.contains(.controlPlane) && !$0.roles.contains(.worker) }
    guard let host = apart.first else { return }
    context.error(
      path,
      "the API server on \(host.name) cannot reach metrics-server: "
        + "\(spec.network.cni.rawValue) runs on workers only; give \(host.name) the role worker too, or use the pod network bridge"
    )
  }

  private static let webhooks = SpecRule(
    "Unless the pod network is `bridge`, an API server reaches webhooks only on a worker. A "
      + "control-plane host without that role is an error with Cilium, Calico or `loadBalancer`, "
      + "and otherwise causes a warning."
  ) { spec, context in
    guard !spec.isEKS, !spec.network.routesPods, !spec.hosts(with: .worker).isEmpty else { return }
    let apart = context.hosts(of: spec, with: "roles").filter {
      $0.host.roles.contains(.controlPlane) && !$0.host.roles.contains(.worker)
    }
    guard let first = apart.first else { return }
    context.error(
      first.path,
      "the pod network runs on workers only, so the API server on \(first.host.name) reaches no "
        + "webhook and no aggregated API: give each control-plane host the role worker too",
      severity: spec.network.cni.preset == nil && spec.addons.loadBalancer == nil
        ? .warning : .error
    )
  }

  private static let nodes = SpecRule(
    "Taints that keep an add-on off all workers cause a warning. For `loadBalancer` and `ingress` "
      + "they are an error, unless you give the chart values."
  ) { spec, context in
    guard !spec.isEKS, spec.workers(tolerating: []).isEmpty,
      context.hosts(of: spec, with: "roles").count == spec.hosts.count
    else { return }
    let remedy = "add a worker without taints"
    for (path, preset) in spec.chosenPresets where path != .cniType {
      // Chart values may add tolerations, including values that another tool manages.
      let entries = preset.releases.compactMap { spec.entry(of: $0) }
      guard entries.allSatisfy({ $0.values.isEmpty && !$0.isHandedOver }) else { continue }
      context.error(
        path,
        "no node can run \(preset.title): \(remedy), or give its chart values with tolerations"
      )
    }
    var homeless: [String] = []
    if spec.addons.dns.type != DNSType.none,
      spec.workers(tolerating: Taint.controlPlaneKeys + ["CriticalAddonsOnly"]).isEmpty
    {
      homeless.append("CoreDNS")
    }
    if spec.workers(tolerating: Taint.controlPlaneKeys).isEmpty {
      if spec.addons.metrics == .metricsServer { homeless.append("metrics-server") }
      if spec.addons.storage == .localPath { homeless.append("local-path") }
    }
    // A cluster without workers has its own warning.
    guard !homeless.isEmpty, !spec.hosts(with: .worker).isEmpty else { return }
    context.warning(
      SpecPath("spec", "hosts"),
      "no node can run \(homeless.joined(separator: ", ")): \(remedy)"
    )
  }
}
