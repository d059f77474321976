// SPDX-License-Identifier: Apache-2.0

package import Facts
package import Resources
package import Spec
import Values

/// The removal of the state of a worker's runtime, kubelet and pod network.
///
/// Managed files stay, because the plan compares them with the spec anyway. Ordinary changes then
/// start the services and load the images again.
package struct Rebuild: Sendable {
  /// Whether the plan lists the loss of containerd's other namespaces, and so allows it.
  package var losesOtherNamespaces: Bool = false
  package let containerdRoot: String
  private let containerdState: String
  private let host: HostSpec
  private let desired: [Resource]

  /// The services that stop, in this order.
  private static let services: [String] =
    ["\(Kubelet.name).service", "\(KubeProxy.name).service", KubeRouter.unit]
    + CNIType.allCases.compactMap { NetworkSpec(cni: $0).podNetwork?.daemon?.unit }
    + [CRIDockerd.unit] + RuntimeEngine.allCases.map(\.unit)

  /// The packages that may provide a runtime, although no resource names them.
  private static let runtimePackages: [String] = [
    "containerd", "containerd.io", "runc", "crun", "conmon", "docker-ce",
  ]

  package init(of host: HostSpec, desired: [Resource], facts: HostFacts?) {
    self.host = host
    self.desired = desired
    let found: [String: String] = facts?.setup?.containerdFolders ?? [:]
    containerdRoot = host.runtime.containerd.root ?? found["root"] ?? "/var/lib/containerd"
    containerdState = found["state"] ?? "/run/containerd"
  }

  // MARK: The plan

  /// A read-only script that prints `risk` if other namespaces of containerd may be lost.
  ///
  /// nil for other runtimes, whose stores stay if they have other containers.
  package var riskScript: String? {
    guard host.runtime.engine == .containerd else { return nil }
    return """
      PATH=$PATH:/usr/local/bin:/usr/bin:/bin LC_ALL=C
      export PATH LC_ALL
      \(Footprint.containerdUsers)
      ! risks_other_users \(Shell.command([containerdRoot, containerdState])) </dev/null || echo \(Self.risk)

      """
  }

  /// The image store of Docker or CRI-O, where the images of pods cannot be told from other images.
  package var sharedImageStore: String? {
    switch host.runtime.engine {
    case .containerd: nil
    case .docker: "/var/lib/docker"
    case .crio: "/var/lib/containers/storage"
    }
  }

  package static let risk: String = "risk"

  /// Returns the state that the resources will have after `script`.
  package func remains(of observed: [ResourceID: Observation]) -> [ResourceID: Observation] {
    var remains: [ResourceID: Observation] = observed
    for resource in desired {
      switch resource {
      case .image: remains[resource.id] = nil
      case .unit(let unit) where units.contains(unit.name):
        remains[unit.id]?.attributes["active"] = "inactive"
      // Replaced binaries and unpacked archives are reinstalled: a plan does not compare their
      // contents, so it would miss damage.
      case .binary: remains[resource.id]?.attributes["replaced"] = nil
      case .unpacked: remains[resource.id]?.attributes["value"] = "incomplete"
      default: continue
      }
    }
    return remains
  }

  /// Turns the start of a rebuilt service into a restart, so the plan is the same whether or not it
  /// ran.
  package func marking(_ change: Change) -> Change {
    guard change.id.kind == Unit.kind, change.action == .start, units.contains(change.id.name)
    else { return change }
    var marked: Change = change
    marked.action = .restart
    marked.summary = "without its state"
    marked.isRebuild = true
    return marked
  }

  // MARK: The script

  /// The script, which needs the host's lock and can run twice.
  ///
  /// Each line of its standard output is a warning.
  package var script: String {
    let reload: String = "warn 'cannot restore the routes and filter rules of the pod network'"
    let calls: [String] =
      [
        Shell.command(["thaw"] + (units + [RuntimeEngine.containerd.unit] + balancer).distinct),
        packageRepair, Shell.command(["stop_units"] + units),
      ] + footprints.indices.map { "footprint_\($0)" }
      + ["discard_kubelet \(Layout.kubelet)", "discard_leases", runtime, "resume_docker"]
      // These units are restarted here, because their stage may already be over, and then no later
      // change would restart them.
      + present([PodRoutes.unit]).map { "{ systemctl reload-or-restart \($0) || \(reload); }" }
      + balancer.map { "{ systemctl try-restart \($0) || warn 'cannot restart \($0)'; }" }
    let definitions: [String] = footprints.enumerated().map { index, footprint in
      let entry: ManifestEntry = ManifestEntry(id: footprint.id, fields: footprint.manifestFields)
      return "footprint_\(index)() {\n\(Footprint.removal(of: entry))}"
    }
    return """
      state=\(HostScript.stateDirectory)
      \((Self.functions + definitions).joined(separator: "\n\n"))
      rebuild() {
      \(calls.map { "  \($0) || return 1\n" }.joined())}
      mkdir -p "$state/tmp" || exit 1
      rebuild 3>&1 >"$state/tmp/log" 2>&1 </dev/null || { tail -n 20 "$state/tmp/log" >&2; exit 1; }

      """
  }

  private static let functions: [String] =
    (Footprint.functions + Package.functions + ContainerImage.functions).distinct
    + [Shell.library(PackageResources.rebuild_sh)]

  private var units: [String] { present(Self.services) }
  private var balancer: [String] { present([LocalLoadBalancer.unit]) }

  private func present(_ units: [String]) -> [String] {
    let ids: Set<ResourceID> = Set(desired.map(\.id))
    return units.filter { ids.contains(ResourceID(kind: Unit.kind, name: $0)) }
  }

  private var packageRepair: String {
    var packages: [Package] = []
    for case .package(let package) in desired { packages.append(package) }
    guard let manager = packages.first?.manager else { return ":" }
    let names: [String] = (packages.map(\.name) + Self.runtimePackages).distinct
    return Shell.command(["repair_packages", manager] + names)
  }

  /// The state that `reset` removes, without the parts that other containers share with pods.
  private var footprints: [Footprint] {
    desired.compactMap { resource -> Footprint? in
      guard case .footprint(var footprint) = resource else { return nil }
      footprint.mountsBelow.removeAll(
        where: [Layout.kubelet, "/run/containerd", "/run/containers"].contains
      )
      footprint.dockerContainers = false
      // Removing the VPC CNI's state would also delete managed files, and its agent repairs that
      // state at startup.
      footprint.vpcCNI = false
      return footprint
    }
  }

  private var runtime: String {
    var images: [String] = []
    for case .image(let image) in desired { images += [image.reference] + image.aliases }
    switch host.runtime.engine {
    case .containerd:
      let binary: String =
        UpstreamContainerd.isUsed(on: host) ? UpstreamContainerd.daemon.name : Containerd.name
      let others: String = losesOtherNamespaces ? "lose" : "keep"
      return Shell.command(["discard_containerd", binary, containerdRoot, containerdState, others])
    case .crio:
      let driver: String = (host.runtime.crio ?? CRIOSpec()).storageDriver.rawValue
      return Shell.command(["discard_crio", driver] + images)
    case .docker: return Shell.command(["discard_docker"] + images)
    }
  }
}
