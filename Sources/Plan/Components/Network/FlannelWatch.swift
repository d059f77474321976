// SPDX-License-Identifier: Apache-2.0

import Resources
import Spec
import Values

/// Restarts flanneld after the node's interface has been made again, as by a restart of a VPN.
///
/// The kernel deletes the VXLAN device and all routes to other nodes' pods with that interface, and
/// flanneld does not restore the routes. The node stays Ready.
/// Source: flannel v0.27.4, pkg/backend/vxlan/vxlan_network.go and pkg/backend/route_network.go.
enum FlannelWatch {
  private static let script: String = "/etc/kube-flannel/watch.sh"

  /// The device of the backend WireGuard does not depend on another one, and switches have no
  /// timers.
  private static func applies(_ context: HostContext) -> Bool {
    context.cluster.network.flannelBackend != .wireguard && !context.isEOS
  }

  private static func command(_ verb: String, _ context: HostContext) -> [String] {
    ["/bin/sh", script, verb, "\(Flannel.addresses(context)[0])", "/run/flannel/interface"]
  }

  /// The settings of flanneld's own unit.
  static func service(_ context: HostContext) -> [(key: String, value: String)] {
    guard applies(context) else { return [] }
    return [("ExecStartPre", "-" + command("record", context).joined(separator: " "))]
  }

  static func resources(_ context: HostContext) -> [StagedResource] {
    guard applies(context) else { return [] }
    let reason: String = "Restarts flanneld if the node's interface has been made again."
    let text: String = Shell.library(PackageResources.flannel_watch_sh) + "\n"
    let timer = TimerUnit(
      service: UnitFile(
        name: "kubewright-flannel-watch.service",
        description: "The interface of flanneld",
        after: ["flanneld.service"],
        command: command("check", context),
        service: [("Type", "oneshot"), ("SyslogLevel", "notice"), ("LogLevelMax", "notice")]
      ),
      description: "Looks for a new interface below flannel",
      delay: "30s",
      interval: "30s",
      reason: reason
    )
    return [.init(.prepare, .file(File(path: script, text: text, reason: reason)))]
      + timer.resources.staged(.workers)
  }
}
