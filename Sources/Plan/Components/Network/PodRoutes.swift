// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Values

/// Routes to the pods of other nodes, and firewall rules: they allow the traffic of pods, protect
/// etcd from pods, close ports without authentication, and open the cluster's ports in a firewall.
///
/// A unit adds them at each boot. The script removes only its own routes and rules.
package enum PodRoutes: Component {
  package static let unit = "kubewright-routes.service"
  package static let scriptPath: String = Layout.networkScript

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard isNeeded(context) else { return [] }
    let script = Resource.file(
      File(
        path: Layout.networkScript,
        text: try NetworkScript(context).text,
        mode: 0o755,
        reason: "Sets and removes this host's pod routes and filter rules."
      )
    )
    let file = Resource.file(
      unitFile(context).file(reason: "Runs the network script at boot and when it changes.")
    )
    let lists =
      [context.shared.podRoutes, context.needsNodeList ? context.shared.nodeList : nil]
      .compactMap(\.self) + PodTunnels.files(context)
    return
      (lists + [
        script, file,
        .unit(
          Unit(
            name: unit,
            dependsOn: (lists + [script, file] + Firewalld.reloading(context)).dependencies,
            reloads: true,
            check: NetworkScript.checks(context) ? Layout.networkScript : nil,
            reason:
              "Pods reach pods of other nodes, no pod reaches etcd, and clients reach this host."
          )
        ),
      ] + watch(context) + Firewalld.follower(context)).staged(stage(context))
  }

  /// Returns the resources that restore routes and rules after something else removes them.
  ///
  /// The kernel drops the routes of an interface that briefly loses its address, and firewalls
  /// flush all rules when they reload.
  private static func watch(_ context: HostContext) -> [Resource] {
    guard NetworkScript.checks(context) else { return [] }
    guard !context.isEOS else { return SwitchFilter.watcher(context) }
    return TimerUnit(
      service: UnitFile(
        name: "kubewright-routes-watch.service",
        description: "Missing routes and filter rules of the pod network",
        after: [unit],
        command: [Layout.networkScript, "mend"],
        service: [("Type", "oneshot"), ("SyslogLevel", "notice"), ("LogLevelMax", "notice")]
      ),
      description: "Looks for missing routes and filter rules",
      delay: "1min",
      interval: "1min",
      reason: "Puts back routes and filter rules that are gone, once a minute."
    ).resources
  }

  static func isNeeded(_ context: HostContext) -> Bool {
    context.cluster.network.podNetwork != nil || PodForwarding.applies(context)
      || !context.portsToOpen.isEmpty
  }

  /// Whether the network script has filter rules.
  static func filters(_ context: HostContext) -> Bool {
    let isOurs = context.cluster.network.podNetwork != nil
    return isOurs && (context.isWorker || context.isEtcd) || PodForwarding.applies(context)
      || !context.portsToOpen.isEmpty || isOurs && context.needsNodeList
  }

  /// Whether the rules must stay active as long as the host has pods or a tunnel.
  static func guardsPods(_ context: HostContext) -> Bool {
    WireGuardLeakFilter.applies(context) || !context.closedWildcardPorts.isEmpty
      || PodFirewall.hasRules(context)
  }

  /// Returns the units that open ports without authentication, or start pods that do.
  private static func guardedUnits(_ context: HostContext) -> [String] {
    let hasMetrics: Bool = context.cluster.showsMetrics || !context.closingPorts.isEmpty
    var units: [String] = hasMetrics ? ["etcd.service", "kube-proxy.service"] : []
    guard guardsPods(context) else { return units }
    if let daemon = context.cluster.network.podNetwork?.daemon { units.append(daemon.unit) }
    return units + ["kubelet.service"]
  }

  /// Returns the stage for the rules: the first one if ports must be open before other hosts
  /// connect.
  ///
  /// Hosts that are not nodes must not be in the stage `workers`, which waits for nodes.
  private static func stage(_ context: HostContext) -> Stage {
    if !context.portsToOpen.isEmpty || WireGuardLeakFilter.applies(context) { return .prepare }
    if context.isWorker { return .workers }
    return context.isControlPlane ? .controlPlane : .etcd
  }

  private static func unitFile(_ context: HostContext) -> UnitFile {
    UnitFile(
      name: unit,
      description: "Routes and filter rules of the pod network",
      // Docker sets the FORWARD policy when it starts, and firewalld flushes the tables.
      after: ["network-online.target", "docker.service"]
        + (context.facts.firewalld == nil ? [] : ["firewalld.service"]),
      before: guardedUnits(context),
      wants: ["network-online.target"],
      command: [Layout.networkScript, "start"],
      service: [
        ("Type", "oneshot"), ("RemainAfterExit", "yes"), ("TimeoutStartSec", "360"),
        ("ExecReload", "\(Layout.networkScript) start"),
        ("ExecStop", "\(Layout.networkScript) stop"),
      ]
    )
  }
}
