// SPDX-License-Identifier: Apache-2.0

import Resources
import Spec
import Values

/// The pod network `flannel`: its daemon reads the nodes' subnets from the API, and connects them
/// with VXLAN, WireGuard or routes.
///
/// flanneld also determines the pod MTU: the node interface's MTU minus the tunnel overhead.
enum Flannel: PodNetworkFiles {
  static let settings = "/etc/kube-flannel/net-conf.json"

  static func plugin(_ network: PodNetwork, _ context: HostContext) -> JSONValue {
    var bridge: [JSONValue.Entry] = [
      ("bridge", .string(network.bridge)), ("hairpinMode", true), ("isDefaultGateway", true),
      // Otherwise the plugin makes the bridge masquerade even traffic to pods of other nodes.
      // Source: flannel_linux.go of flannel-io/cni-plugin.
      ("ipMasq", false),
    ]
    if let mtu = context.cluster.network.mtu { bridge.append(("mtu", .integer(mtu))) }
    return ["type": "flannel", "delegate": .ordered(bridge)]
  }

  static func files(_ context: HostContext) -> [StagedResource] {
    let network = context.cluster.network
    var fields: [JSONValue.Entry] = network.podCIDRs.all.map {
      ($0.family == .ipv6 ? "IPv6Network" : "Network", .string($0.description))
    }
    if network.hasIPv6 {
      fields += [
        ("EnableIPv4", .bool(!network.isIPv6 || network.isDualStack)), ("EnableIPv6", true),
      ]
    }
    var backend: [JSONValue.Entry] = [("Type", .string(network.flannelBackend.rawValue))]
    if network.flannelBackend == .wireguard {
      backend += [
        ("ListenPort", .integer(FlannelBackend.wireGuardPort(for: .ipv4))),
        ("ListenPortV6", .integer(FlannelBackend.wireGuardPort(for: .ipv6))),
        // A node then contacts its peers when it starts, and stateful firewalls between sites keep
        // the flow open.
        ("PersistentKeepaliveInterval", 25),
      ]
    }
    fields.append(("Backend", .ordered(backend)))
    let reason = "The pod network, and flannel's backend for it."
    return [
      .init(
        .prepare,
        .directory(Directory(path: "/etc/kube-flannel", reason: "flannel's settings."))
      ),
      .init(
        .workers,
        .file(File(path: settings, text: JSONValue.ordered(fields).json, reason: reason))
      ),
    ]
  }

  /// Returns the backend in the file of settings.
  static func backend(in settings: [UInt8]) -> FlannelBackend? {
    FlannelBackend(rawValue: JSONValue.parse(settings)?["Backend"]?["Type"]?.string ?? "")
  }

  /// Source: flannel v0.27.4, pkg/backend/wireguard/device.go.
  static func service(_ context: HostContext) -> [(key: String, value: String)] {
    guard context.cluster.network.flannelBackend == .wireguard else {
      return FlannelWatch.service(context)
    }
    return [
      // flanneld creates its key in /run/flannel, and restricts the file only afterwards.
      ("UMask", "0077"),
      // SIGKILL keeps the tunnel: on SIGTERM flanneld deletes it, and pods no longer reach other
      // nodes.
      ("KillSignal", "SIGKILL"), ("SuccessExitStatus", "SIGKILL"),
    ]
  }

  static func watch(_ context: HostContext) -> [StagedResource] { FlannelWatch.resources(context) }

  /// The node's addresses; flanneld finds its interface by the first, which is IPv4 if it has both.
  static func addresses(_ context: HostContext) -> [IPAddress] {
    context.host.nodeIPs.all.sorted { $0.family == .ipv4 && $1.family == .ipv6 }
  }

  static func arguments(_ context: HostContext, kubeconfig: String) -> [String] {
    let addresses: [IPAddress] = addresses(context)
    return [
      "--kube-subnet-mgr", "--kubeconfig-file=\(kubeconfig)", "--net-config-path=\(settings)",
      "--iface=\(addresses[0])",
    ] + addresses.map { "--public-ip\($0.family == .ipv6 ? "v6" : "")=\($0)" }
      // flanneld's FORWARD rules would come first and let pods reach etcd. `NetworkScript` has
      // rules that block etcd and allow the rest. Source: main.go of flannel 0.11, the first with
      // this flag.
      + ["--iptables-forward-rules=false"]
  }

  static let rules: [JSONValue] = [
    ["apiGroups": [""], "resources": ["nodes"], "verbs": ["get", "list", "watch"]],
    // flanneld records in its Node object how other nodes reach it. NodeRestriction keeps it from
    // patching other Nodes.
    ["apiGroups": [""], "resources": ["nodes/status"], "verbs": ["patch"]],
  ]
}
