// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Converts kubespray's API endpoint, and the flags of the control plane and etcd.
struct KubesprayControlPlane {
  let cluster: KubesprayCluster

  /// Maps variables to the corresponding flags.
  private typealias Names = KeyValuePairs<String, String>

  private static let apiServer: Names = [
    "kube_apiserver_node_port_range": "service-node-port-range",
    "kube_apiserver_request_timeout": "request-timeout",
    "kube_apiserver_enable_admission_plugins": "enable-admission-plugins",
    "kube_apiserver_disable_admission_plugins": "disable-admission-plugins",
    "kube_feature_gates": "feature-gates", "cloud_provider": "cloud-provider",
  ]
  private static let tls: Names = [
    "tls_min_version": "tls-min-version", "tls_cipher_suites": "tls-cipher-suites",
  ]
  private static let gatePrefixes: [String] = [
    "kube_apiserver", "kube_controller", "kube_scheduler", "kube_proxy", "kubelet",
  ]
  private static let oidc: Names = [
    "kube_oidc_url": "oidc-issuer-url", "kube_oidc_client_id": "oidc-client-id",
    "kube_oidc_ca_file": "oidc-ca-file", "kube_oidc_username_claim": "oidc-username-claim",
    "kube_oidc_username_prefix": "oidc-username-prefix",
    "kube_oidc_groups_claim": "oidc-groups-claim", "kube_oidc_groups_prefix": "oidc-groups-prefix",
  ]
  private static let audit: Names = [
    "audit_log_maxage": "audit-log-maxage", "audit_log_maxbackups": "audit-log-maxbackup",
    "audit_log_maxsize": "audit-log-maxsize", "audit_log_path": "audit-log-path",
  ]
  private static let controllerManager: Names = [
    "kube_controller_node_monitor_grace_period": "node-monitor-grace-period",
    "kube_controller_node_monitor_period": "node-monitor-period",
    "kube_controller_terminated_pod_gc_threshold": "terminated-pod-gc-threshold",
  ]
  private static let etcd: Names = [
    "etcd_quota_backend_bytes": "quota-backend-bytes", "etcd_snapshot_count": "snapshot-count",
    "etcd_heartbeat_interval": "heartbeat-interval", "etcd_election_timeout": "election-timeout",
  ]

  func convert(_ draft: inout SpecDraft) {
    setEndpoint(&draft)
    NetworkConverter.add(names: cluster["supplementary_addresses_in_ssl_keys"], in: &draft)
    var server = flags(Self.apiServer)
    if !draft.same(cluster["event_ttl_duration"], as: "1h0m0s") {
      server += flags(["event_ttl_duration": "event-ttl"])
    }
    if cluster.isOn("kube_oidc_auth", &draft) { server += flags(Self.oidc) }
    if cluster.isOn("kubernetes_audit", &draft) {
      server += flags(Self.audit)
      setAuditPolicy(&draft)
    }
    let components: [(String, String, [Flag])] = [
      ("apiServer", "apiserver", server),
      ("controllerManager", "controller", flags(Self.controllerManager)),
      ("scheduler", "scheduler", []),
    ]
    for (ours, theirs, named) in components {
      let extra = FlagReader.flags(in: cluster["kube_kubeadm_\(theirs)_extra_args"], &draft)
      for list in [named + flags(Self.tls), extra] {
        FlagConverter.set(flags: list, of: SpecDraft.controlPlane[ours], in: &draft)
      }
    }
    for source in Self.gatePrefixes.compactMap({ cluster["\($0)_feature_gates"] })
    where !source.isEmpty {
      let gates: [Flag] = source.items.compactMap { item in
        item.text.map { Flag(name: "feature-gates", value: $0, source: item) }
      }
      FlagConverter.set(flags: gates, of: SpecDraft.controlPlane["apiServer"], in: &draft)
      draft.remark(source, "all components get these feature gates")
    }
    if !cluster.isOn("drain_nodes", &draft, usually: true) {
      draft.set(SpecPath("upgrade", "pods"), "stay")
    }
    FlagConverter.set(flags: flags(Self.etcd), of: SpecPath("etcd"), in: &draft)
    if cluster.isOn("kube_encrypt_secret_data", &draft) {
      draft.copy(
        cluster["kube_encryption_algorithm"],
        to: SpecPath("secretsEncryption", "provider")
      )
    }
    for name in ["kubernetes_audit", "kube_encrypt_secret_data"]
    where cluster[name]?.ansibleBool == false {
      draft.sourceSettings.omit(cluster[name], "the new cluster has this on (docs/security.md)")
    }
    if cluster.isOn("kube_pod_security_use_default", &draft) {
      let level = cluster["kube_pod_security_default_enforce"]
      let value = JSONValue.string(level?.text ?? "baseline")
      draft.set(SpecDraft.controlPlane["podSecurity"], value, from: level, .kept)
    }
  }

  private func flags(_ names: Names) -> [Flag] {
    var found: [Flag] = []
    for (variable, name) in names {
      for item in cluster[variable]?.items ?? [] {
        if let text = item.text { found.append(Flag(name: name, value: text, source: item)) }
      }
    }
    return found
  }

  private func setAuditPolicy(_ draft: inout SpecDraft) {
    guard let rules = cluster["audit_policy_custom_rules"], let text = rules.text else {
      return draft.remark(cluster["kubernetes_audit"], "the cluster gets Kubewright's audit policy")
    }
    let policy = "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n\(text)\n"
    let file = draft.file("audit-policy.yaml", policy)
    draft.set(SpecPath("audit", "policyFile"), file, from: rules)
  }

  private func setEndpoint(_ draft: inout SpecDraft) {
    let balancer = cluster["loadbalancer_apiserver"]
    let domain = cluster["apiserver_loadbalancer_domain_name"]
    let address = balancer?["address"]
    let listener = cluster["kube_apiserver_port"]
    let apiPort = listener?.text ?? "6443"
    var port = "6443"
    if cluster.isOn("kube_vip_enabled", &draft),
      cluster.isOn("kube_vip_controlplane_enabled", &draft),
      let virtual = cluster["kube_vip_address"], let text = virtual.text
    {
      draft.copy(virtual, to: SpecDraft.controlPlane["virtualIP"], .kept)
      draft.remark(virtual, "keepalived holds this address, instead of kube-vip")
      draft.same(cluster["kube_vip_arp_enabled"], as: true)
      draft.same(balancer, keys: ["address": .string(text), "port": .string(apiPort)])
      draft.leaveOut(balancer, "the API is at the virtual IP, on the port of the API servers")
      NetworkConverter.add(names: domain, in: &draft)
    } else if balancer != nil, let host = domain?.text ?? address?.text {
      port = balancer?["port"]?.text ?? apiPort
      let endpoint = host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
      let sources = [domain, balancer?["port"]]
      draft.set(SpecDraft.controlPlane["endpoint"], .string(endpoint), from: sources, .kept)
      NetworkConverter.add(names: address, in: &draft)
      if let ip = address?.text, IPAddress(ip) != nil, IPAddress(host) == nil {
        // Older releases of kubespray write the name to /etc/hosts, so DNS may not know it.
        let alias: JSONValue = ["ip": .string(ip), "hostnames": .strings([host])]
        for index in cluster.hosts.indices {
          draft.add(SpecDraft.hosts[index]["system"]["hostAliases"], alias, from: address)
        }
        draft.remark(domain, "your machine must resolve this name too")
      }
    } else {
      NetworkConverter.add(names: domain, in: &draft)
    }
    if apiPort == port {
      draft.same(listener, as: .string(port))
    } else {
      draft.set(SpecDraft.controlPlane["apiPort"], SpecDraft.scalar(apiPort), from: listener, .kept)
    }
  }
}
