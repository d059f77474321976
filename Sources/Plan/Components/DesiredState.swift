// SPDX-License-Identifier: Apache-2.0

import Resources
import Spec
import Values

/// The desired state of a host.
package enum DesiredState {
  /// The components, in the order in which they are applied to a host.
  ///
  /// The kubelet comes before the components that its first pods can wait for, because it starts
  /// slowly: up to 1.23 it first looks for Docker, which takes 5 s on hosts without it.
  static let components: [any Component.Type] = [
    HTTPProxy.self, SystemPreparation.self, DataMounts.self, TimeService.self, Etcd.self,
    EtcdSnapshots.self,
    APIServer.self, AppArmor.self,
    ControllerManager.self, Scheduler.self, LocalLoadBalancer.self, PodFootprint.self,
    VPCNetwork.self, EKSPodSettings.self, UnmanagedInterfaces.self,
    RuntimePrograms.self, Handlers.self, Containerd.self,
    CRIO.self, Docker.self, InstalledPodNetwork.self, Firewalld.self, Kubelet.self,
    PreloadedImages.self, PodRoutes.self, VirtualIP.self, KubeProxy.self, KubeRouter.self,
    Crictl.self, Offsite.self, MaintenanceService.self, MemberCredentials.self,
  ]

  /// Returns all resources of the host.
  @Sendable package static func resources(for context: HostContext) throws -> [StagedResource] {
    try resources(for: context, components: components)
  }

  /// Returns the resources of the host in the order to apply them.
  ///
  /// Components may share a resource (`/etc/kubernetes`). It is listed once, at its first use.
  /// Simulations need only some `components`.
  /// - Throws: `Failure` if a binary, certificate or subnet is missing, if the host is not
  ///   suitable, or (`internalError`) if two components define a resource differently.
  package static func resources(
    for context: HostContext,
    components: [any Component.Type]
  ) throws -> [StagedResource] {
    if context.scope != .everything {
      let wanted: [StagedResource] =
        try context.scope == .servers
        ? ServerTrust.resources(context) : components.flatMap { try $0.renewable(context) }
      return context.isEOS ? FlashPlacement(context).moving(wanted) : wanted
    }
    var wanted: [StagedResource] = []
    var byID: [ResourceID: Resource] = [:]
    for component in components {
      for item in try component.resources(context) {
        guard let present = byID[item.resource.id] else {
          byID[item.resource.id] = item.resource
          wanted.append(item)
          continue
        }
        guard present == item.resource else {
          throw Failure(
            .internalError,
            host: context.host.name,
            "two components define \(item.resource.id) differently"
          )
        }
      }
    }
    wanted = SELinux.allowingTransitions(in: wanted, on: context.facts)
    wanted = OldSystemd.adaptingTimers(in: wanted, context)
    wanted = try UserSystemResources.added(to: wanted, context)
    wanted = SwitchStorage.added(to: wanted, context)
    try OldSystemd.checkDropIns(in: wanted, context)
    let packages = wanted.compactMap { item -> Package? in
      if case .package(let package) = item.resource { return package }
      return nil
    }
    if let kept = ManualPackageMarks(packages) {
      wanted.append(StagedResource(.prepare, .keptPackages(kept)))
    }
    // `up` applies the resources stage by stage, and `reset` removes them in reverse.
    let ordered = Stage.allCases.flatMap { stage in wanted.filter { $0.stage == stage } }
    return context.isEOS ? FlashPlacement(context).place(ordered) : ordered
  }
}
