// SPDX-License-Identifier: Apache-2.0

package import Components
import Resources
import Spec
import Values

/// A run that sets up the machines that join open groups, and leaves other differences alone.
package enum JoinScope {
  /// Returns the resources that the run reads on a host.
  package static func observed(
    of desired: [StagedResource],
    on host: String,
    in observedState: ObservedState
  )
    -> [StagedResource]
  {
    guard !observedState.newcomers.contains(host), !observedState.names(with: .etcd).contains(host),
      !observedState.names(with: .controlPlane).contains(host)
    else { return desired }
    let lists: Set<ResourceID> = NodeLists.resources(among: desired)
    return desired.filter { lists.contains($0.resource.id) }
  }

  /// Returns the observed state in which existing hosts only have their node lists updated.
  package static func narrowed(_ observedState: ObservedState) -> ObservedState {
    let newcomers: [String] = observedState.newcomers
    let hosts: [HostState] = observedState.hosts.map { host in
      guard !newcomers.contains(host.host) else { return host }
      let lists: Set<ResourceID> = NodeLists.resources(among: host.desired)
      // After an interrupted `up`, a host may have no services yet; such a host is left alone.
      let isInstalled: Bool = observedState.manifests[host.host, default: []].contains {
        $0.id.kind == Unit.kind
      }
      var rest: HostState = host
      rest.changes.removeAll { !isInstalled || $0.action == .remove || !lists.contains($0.id) }
      return rest
    }
    var cluster: ClusterSpec = observedState.cluster
    cluster.upgrade.between = RolloutChecksSpec()
    return observedState.with(cluster).with(hosts: hosts)
  }

  /// Returns the changes that follow from the set of nodes, such as the replicas of DNS.
  package static func narrowed(_ objects: [Stage: [ObjectChange]], in observedState: ObservedState)
    -> [Stage: [ObjectChange]]
  {
    let kept: [Stage: [ObjectChange]] = objects.mapValues { $0.filter { $0.action != .remove } }
    let bindings: [String] = WorkerRBAC.bindingNames.map { "clusterrolebinding/\($0)" }
    // The ConfigMap lists the kinds of all objects, and the block may be the first of its kind.
    let names: [String] =
      bindings + [RegistrationBlock.title, "configmap/kubewright -n kube-system"]
    return [
      .objects: kept[.objects, default: []].filter {
        names.contains($0.name) || $0.name.hasPrefix("runtimeclass")
      },
      .nodes: kept[.nodes, default: []].filter {
        $0.host.map(observedState.newcomers.contains) == true
      },
      // Add-ons depend on the images that the workers have.
      .addons: observedState.workers.isEmpty ? [] : kept[.addons, default: []],
    ]
  }

  /// Returns the workers that get the new lists of nodes with a single script.
  ///
  /// A later run reads these workers, and updates their other resources that list nodes.
  static func unreadWorkers(in observedState: ObservedState) -> [String] {
    let hasLists: Bool = observedState.newcomers.contains { host in
      observedState.desired(on: host).contains { NodeLists.contains($0.resource.id) }
    }
    guard hasLists else { return [] }
    let ready: Set<String> = Set((observedState.running?.nodes ?? []).filter(\.isReady).map(\.name))
    return observedState.cluster.hosts.filter { $0.roles == [.worker] }.map(\.name)
      .filter { observedState.skipped[$0] != nil && ready.contains($0) }
  }

  /// Refuses a cluster that only `up` can bring into a known state.
  static func faults(_ observedState: ObservedState) -> [Failure] {
    guard let why = Renewal.unfinishedServers(observedState) else { return [] }
    return [
      Failure(
        .state,
        "\(observedState.cluster.name) cannot admit machines now",
        why: why,
        remedy: "run `kubewright up`"
      )
    ]
  }
}

extension ObservedState {
  /// The members of open groups that this run sets up.
  package var newcomers: [String] {
    cluster.members.filter { !$0.hasJoined && skipped[$0.name] == nil }.map(\.name)
  }
}
