// SPDX-License-Identifier: Apache-2.0

import Components
import Findings
import Manifests
import Planner
import Resources
import Spec
import Values

extension PlannedChanges {
  init(_ found: ObservedCluster, _ state: StateDirectory) throws {
    let plan: ClusterPlan = try Planner.plan(found.observedState, for: .up)
    let hosts: [HostPlan] = plan.stages.flatMap(\.hosts).filter { !$0.changes.isEmpty }
    self.init(
      hosts: hosts.map(\.host),
      skipped: plan.skippedHosts,
      // A later plan may repair what this one cannot read yet.
      hasObjects: plan.stages.contains { !$0.objects.isEmpty } || plan.next != .done
    )
    continuesRun = try state.read().unfinishedRun != nil
    differences = hosts.flatMap { host in
      Difference.all(in: host, desired: found.observedState.desired(on: host.host).map(\.resource))
    }
    guard !found.objects.isBlind else { return }
    let own: [APIObject] = try found.objects.wanted(hasForeignDNS: false).values.joined().filter {
      !$0.isFromUser
    }
    let kinds: [String: GroupKind] = Dictionary(own.map { ($0.identity, $0.groupKind) }) { $1 }
    differences += plan.stages.flatMap(\.objects).compactMap { change in
      kinds[change.identity].map {
        let isAccess: Bool = $0.group == "rbac.authorization.k8s.io"
        return Difference(
          on: nil,
          change.name,
          summary: change.action == .create ? "missing" : change.summary,
          uses: [isAccess ? .access : .addon]
        )
      }
    }
  }
}

extension Difference {
  /// Returns the changes of a host that can be causes.
  ///
  /// A unit that must start is only the failure itself, except for the one that sets the routes.
  static func all(in plan: HostPlan, desired: [Resource]) -> [Self] {
    var readers: [ResourceID: Set<Use>] = [:]
    for case .unit(let unit) in desired {
      let service = String(unit.name.prefix { $0 != "." })
      let isRuntime: Bool = RuntimeEngine.allCases.contains { $0.unit == unit.name }
      for id in unit.dependsOn + unit.follows + unit.otherFiles {
        readers[id, default: []].formUnion(
          unit.name == PodRoutes.unit
            ? [.traffic] : [.service(service)] + (isRuntime ? [.pods] : [])
        )
      }
    }
    return plan.changes.compactMap { change in
      let uses: Set<Use> = readers[change.id, default: []].union(uses(of: change.id))
      guard !uses.isEmpty, change.id.kind != Unit.kind || change.id.name == PodRoutes.unit else {
        return nil
      }
      return Self(
        on: plan.host,
        "\(change.id)",
        summary: change.action == .create ? "missing" : change.summary,
        uses: uses
      )
    }
  }

  private static func uses(of id: ResourceID) -> Set<Use> {
    switch id.kind {
    case FirewalldPolicies.kind, FirewalldDirect.kind, KernelModule.kind: [.traffic]
    case ManagedBlock.kind: id.name.hasPrefix("/etc/hosts") ? [.traffic] : []
    case Sysctl.kind: id.name.hasPrefix("net.") ? [.traffic] : []
    case Unit.kind: [.traffic]
    case ContainerImage.kind, PackagedPrograms.kind: [.pods]
    case SwapOff.kind: [.service("kubelet")]
    default: id.name.contains("/cni/") ? [.pods] : []
    }
  }
}
