// SPDX-License-Identifier: Apache-2.0

import Values

/// The keys of k3s and RKE2: which tool has them, and why some are not carried over.
///
/// Lists are space-separated names; `*` matches any prefix or suffix.
enum RancherKeys {
  private static let ofServers = """
    cluster-* service-* tls-san* disable disable-agent disable-apiserver disable-etcd \
    disable-cloud-controller disable-helm-controller disable-network-policy \
    etcd-* datastore-* cni flannel-backend ingress-controller enable-servicelb advertise-* \
    https-listen-port secrets-encryption* agent-token* kube-apiserver-arg kube-scheduler-arg \
    kube-controller-manager-arg default-local-storage-path embedded-registry
    """

  private static let ofNodes = """
    node-* kubelet-arg kube-proxy-arg flannel-* profile selinux docker resolv-conf snapshotter \
    protect-kernel-defaults nonroot-devices
    """

  /// The k3s and RKE2 values that match Kubewright's behavior.
  private static let ours: KeyValuePairs<String, JSONValue> = [
    "cluster-init secrets-encryption protect-kernel-defaults tls-san-security": true,
    "disable-cloud-controller disable-helm-controller": true,
    "debug docker rootless selinux with-node-id embedded-registry enable-* nonroot-devices": false,
    "etcd-s3 etcd-expose-metrics etcd-disable-snapshots etcd-snapshot-compress": false,
    "disable-agent disable-apiserver disable-etcd disable-kube-proxy": false,
    "disable-default-registry-endpoint flannel-external-ip supervisor-metrics": false,
    "bind-address": "0.0.0.0", "egress-selector-mode": "disabled", "snapshotter": "overlayfs",
  ]

  private static let reasons: KeyValuePairs<String, String> = [
    "token token-file agent-token* write-kubeconfig*": SpecDraft.ownWay,
    "server": "nodes find the control planes; for a load balancer, set controlPlane.endpoint",
    "cluster-init datastore-*": "the cluster runs its own etcd",
    "cluster-dns": "the DNS server has the tenth address of the service network",
    "secrets-encryption": "secrets are encrypted, unless secretsEncryption.provider is identity",
    "etcd-s3* etcd-snapshot-dir": "set etcd.snapshots.copy to a command that copies each snapshot",
    "etcd-snapshot-schedule-cron": "set etcd.snapshots.hours",
    "etcd-snapshot-retention": "set etcd.snapshots.keep",
    "data-dir": "mount the disk at /var/lib/etcd, or set runtime.containerd.root",
    "default-local-storage-path": "mount the disk at /opt/local-path-provisioner",
    "system-default-registry *-image": SpecDraft.mirrorAdvice,
    "embedded-registry": "add the chart of Spegel to spec.charts (docs/registries.md#mirrors)",
    "private-registry": "name that file with another --from",
    "disable-default-registry-endpoint": "nodes try the registry itself after its mirrors",
    "node-external-* flannel-external-ip flannel-iface advertise-address bind-address":
      "hosts reach each other at their nodeIP",
    "vpn-auth*": "set up the VPN on the hosts, and name its interface in nodeInterface",
    "container-runtime-endpoint": "set runtime.engine",
    "default-runtime": "add it to runtime.handlers, and name it in the pods",
    "snapshotter selinux nonroot-devices": "set it in runtime.containerd.config",
    "cni ingress-controller": "add its chart to spec.charts",
    "disable": "the conversion does not recognize this component name for this tool",
    "kube-proxy-arg": "write it as a field of network.proxy.config",
    "cloud-provider-* kube-cloud-controller-manager-arg":
      "set kubernetes.cloudProvider, and add your cloud's controller to spec.charts",
    "disable-kube-proxy pod-security-* audit-policy-file": "the server configuration sets this",
    "control-plane-* *-extra-mount *-extra-env": "the components run as systemd services, not pods",
  ]

  private static func has(_ list: String, _ key: String) -> Bool {
    list.split(separator: " ").contains { (name: Substring) -> Bool in
      if name.hasPrefix("*") { return key.hasSuffix(name.dropFirst()) }
      return name.hasSuffix("*") ? key.hasPrefix(name.dropLast()) : key == name
    }
  }

  /// Returns `key` for `key+`.
  static func plain(_ key: String) -> String { key.hasSuffix("+") ? String(key.dropLast()) : key }

  static func isOfServers(_ key: String) -> Bool { has(ofServers, key) }

  static func isKnown(_ key: String) -> Bool {
    ([ofServers, ofNodes] + reasons.map { $0.key }).contains { has($0, plain(key)) }
  }

  /// Returns the only tool that has this key, or these values for it.
  static func tool(of key: String, _ values: [String]) -> RancherTool? {
    let text = values.joined(separator: ",")
    switch key {
    case "server" where text.contains(":9345"), "disable" where text.contains("rke2-"): return .rke2
    case "server" where text.contains(":6443"): return .k3s
    case "disable" where text.contains(/traefik|servicelb|local-storage|coredns|metrics/):
      return .k3s
    default: break
    }
    let rke2 = """
      cni profile ingress-controller enable-servicelb cloud-provider-* audit-policy-file \
      pod-security-* control-plane-* *-extra-mount *-extra-env
      """
    let k3s = "flannel-* disable-network-policy docker https-listen-port default-local-* vpn-auth*"
    return has(rke2, key) ? .rke2 : has(k3s, key) ? .k3s : nil
  }

  /// Marks the values that match Kubewright's as handled, and records why the others are omitted.
  static func explain(_ node: RancherNode, _ draft: inout SpecDraft) {
    let isAgent = !node.isServer
    for key in node.keys {
      let reason = reasons.first { has($0.key, key) }?.value
      let why = isAgent && isOfServers(key) ? "only servers have this key" : reason
      for source in node.wholes(key) {
        for row in ours where has(row.key, key) { draft.same(source, as: row.value) }
        if let why { draft.leaveOut(source, why) }
      }
    }
  }
}
