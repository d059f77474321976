// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Reports the variables that have no key in the spec; kubespray's sample sets more than a hundred.
struct KubesprayUnusedVariables {
  let cluster: KubesprayCluster

  /// The kubespray values that match Kubewright's behavior.
  private static let ours: JSONValue = [
    "ansible_connection": "ssh", "ansible_become": true, "ansible_become_user": "root",
    "ansible_become_method": "sudo", "bin_dir": "/usr/local/bin", "etcd_data_dir": "/var/lib/etcd",
    "kube_config_dir": "/etc/kubernetes", "etcd_deployment_type": "host", "dns_mode": "coredns",
    "container_manager": "containerd", "k8s_image_pull_policy": "IfNotPresent",
    "kube_apiserver_insecure_port": 0, "kube_read_only_port": 0, "kubelet_deployment_type": "host",
    "loadbalancer_apiserver_localhost": true, "calico_pool_blocksize": 26,
    "calico_cni_name": "k8s-pod-network", "metallb_namespace": "metallb-system",
    "metallb_protocol": "layer2", "metallb_speaker_enabled": true, "kubeadm_patches": [],
    "kube_api_anonymous_auth": false, "kube_network_plugin_multus": false,
    "cilium_l2announcements": false, "enable_coredns_k8s_endpoint_pod_names": false,
    "volume_cross_zone_attachment": false, "no_proxy_exclude_workers": false,
    "auto_renew_certificates": false, "etcd_kubeadm_enabled": false, "deploy_netchecker": false,
    "enable_nodelocaldns_secondary": false, "kube_reserved": false, "system_reserved": false,
    "kubernetes_audit_webhook": false, "cilium_deploy_additionally": false,
    "kube_profiling": false, "ntp_enabled": true, "authorization_modes": ["Node", "RBAC"],
    "kube_apiserver_service_account_lookup": true, "kube_encryption_resources": ["secrets"],
    "kube_controller_manager_bind_address": "127.0.0.1", "kube_scheduler_bind_address": "127.0.0.1",
    "kubelet_authorization_mode_webhook": true, "kubelet_authentication_token_webhook": true,
    "kubelet_protect_kernel_defaults": true, "kubelet_make_iptables_util_chains": true,
  ]

  /// Boolean variables that take effect even if the feature that their prefix names is off.
  private static let independent = ["kubernetes_audit_webhook", "cilium_deploy_additionally"]

  /// Features that are off without `NAME_enabled`, and whose variables begin with `NAME_`.
  private static let features = [
    "argocd", "cephfs_provisioner", "cert_manager", "dashboard", "gateway_api", "helm",
    "ingress_alb", "ingress_ambassador", "ingress_nginx", "kata_containers", "krew", "kube_vip",
    "local_path_provisioner", "local_volume_provisioner", "metallb", "metrics_server",
    "node_feature_discovery", "ntp", "persistent_volumes", "podsecuritypolicy", "rbd_provisioner",
  ]

  /// Other Boolean variables that are off by default, with the prefixes of their dependent
  /// variables.
  private static let switches: [String: [String]] = [
    "kube_oidc_auth": ["kube_oidc_"], "kubernetes_audit": ["audit_log_", "audit_policy_"],
    "kube_webhook_token_auth": [], "dynamic_kubelet_configuration": [],
    "enable_coredns_k8s_external": ["coredns_k8s_external_"],
    "ingress_nginx_enabled": ["ingress_publish_"],
    "registry_enabled": ["registry_namespace", "registry_storage_", "registry_disk_"],
  ]

  private static let podNetworks = [
    "calico": ["calico_"], "cilium": ["cilium_"], "flannel": ["flannel_"], "weave": ["weave_"],
    "kube-ovn": ["kube_ovn_"], "kube-router": ["kube_router_"],
    "macvlan": ["macvlan_", "enable_nat_default_gateway"],
  ]

  /// Variables that only control how kubespray itself runs; one warning lists them all.
  private static let mechanics: Set<String> = [
    "allow_unsupported_distribution_setup", "ansible_python_interpreter", "credentials_dir",
    "default_kubelet_config_dir", "etcd_deployment_type", "etcd_member_name",
    "force_certificate_regeneration", "kube_api_pwd", "kube_apiserver_ip", "kube_cert_dir",
    "kube_cert_group", "kube_log_level", "kube_manifest_dir", "kube_owner", "kube_script_dir",
    "kube_token_dir", "kube_users_dir", "kubeadm_certificate_key", "kubeadm_control_plane",
    "kubeadm_patches_dir", "kubeconfig_localhost", "kubectl_localhost",
    "loadbalancer_apiserver_healthcheck_port", "loadbalancer_apiserver_port",
    "loadbalancer_apiserver_type", "local_release_dir", "ndots", "remove_anonymous_access",
    "resolvconf_mode", "retry_stagger", "skydns_server", "skydns_server_secondary",
    "unsafe_show_logs", "kubelet_rotate_certificates", "kubelet_rotate_server_certificates",
  ]

  /// Advice by variable prefix.
  private static let advice: KeyValuePairs<[String], String> = [
    ["etcd_access_", "etcd_events_"]: KubesprayHosts.separateEtcd,
    ["kube_api_anonymous_auth"]: "anonymous clients can read only the API's health endpoints",
    ["ingress_"]: "add its chart to spec.charts, or set spec.addons.ingress to get Traefik",
    ["argocd_", "cert_manager_", "dashboard_", "node_feature_", "local_volume_"]:
      "add its chart to spec.charts",
    ["calico_", "cilium_", "metallb_"]: "use the chart's values or manifests (docs/presets.md)",
    ["ansible_pass", "ansible_ssh_pass", "ansible_become_pass", "ansible_sudo_pass"]:
      "the spec holds no passwords",
    ["ansible_ssh_common_args", "ansible_ssh_extra_args"]: "set ssh.jump, or use ssh_config",
    ["ansible_connection"]: "the spec uses SSH; remove a host's key ssh if it is this machine",
    ["kubeadm_patches"]: "write them as flags, or as kubelet.config",
    ["auto_renew_"]: "`kubewright up` renews certificates from your machine",
    ["kube_image_repo", "registry_host", "files_repo", "docker_registry_mirrors"]: SpecDraft
      .mirrorAdvice,
  ]

  func report(_ draft: inout SpecDraft) {
    let cache = cluster["enable_nodelocaldns"]
    if cluster.isOn("enable_nodelocaldns", &draft, usually: true) {
      draft.sourceSettings.omit(
        cache ?? cluster.root,
        "pods query CoreDNS directly",
        subject: "kubespray's DNS cache on each node (nodelocaldns_*) "
      )
    }
    let idle = idlePrefixes(&draft)
    var named: Set<String> = []
    for variable in cluster.variables.all {
      let name = variable.name
      let source = variable.source
      if idle.contains(where: { name.hasPrefix($0) }), !Self.independent.contains(name) { continue }
      if let value = Self.ours[name] {
        if draft.same(source, as: value) && variable.unresolved.isEmpty { continue }
        if let flag = value.bool, source.ansibleBool == flag { continue }
      }
      if Self.mechanics.contains(name) {
        named.insert(name)
      } else {
        close(variable, &draft)
      }
    }
    guard !named.isEmpty else { return }
    let list = named.sorted().joined(separator: ", ")
    draft.remark(
      cluster.root,
      routine: "kubespray's own variables",
      "left out, because \(SpecDraft.ownWay): \(list)"
    )
  }

  private func close(_ variable: AnsibleVariables.Variable, _ draft: inout SpecDraft) {
    let name = variable.name
    let source = variable.source
    for place in variable.unresolved {
      draft.sourceSettings.omit(place, "only Ansible resolves templates and vault values")
    }
    draft.same(source, as: "", [], [:])
    if let known = Self.advice.first(where: { $0.key.contains { name.hasPrefix($0) } }) {
      draft.leaveOut(source, known.value)
    } else if let first = cluster[name], first.id != source.id,
      first.leaves.allSatisfy(draft.sourceSettings.isSettled),
      !draft.same(source, as: first.node.value)
    {
      draft.leaveOut(source, "the spec takes this variable from other hosts only")
    }
    draft.sourceSettings.close(source)
  }

  /// Returns the prefixes of the variables whose feature is off on every host.
  private func idlePrefixes(_ draft: inout SpecDraft) -> [String] {
    func sources(_ name: String) -> [Source] {
      cluster.variables.all.filter { $0.name == name }.map(\.source)
    }
    func isOff(_ name: String) -> Bool { sources(name).allSatisfy { $0.ansibleBool == false } }
    // The node-local DNS cache gets a separate warning.
    var idle = ["ip", "health_", "second", "bind_"].map { "nodelocaldns_\($0)" }
    for name in Self.features where isOff("\(name)_enabled") { idle.append("\(name)_") }
    for (name, prefixes) in Self.switches where isOff(name) { idle += [name] + prefixes }
    for (name, prefixes) in Self.podNetworks where name != cluster.podNetwork { idle += prefixes }
    if sources("container_manager").allSatisfy({ ["containerd", "crio"].contains($0.text ?? "") }) {
      idle += ["bin", "container", "daemon", "dns", "iptables", "log", "options", "rpm"].map {
        "docker_\($0)"
      }
    }
    if cluster.families(&draft).allSatisfy({ $0.suffix.isEmpty }) {
      idle += [
        "kube_pods_subnet_ipv6", "kube_service_addresses_ipv6", "kube_network_node_prefix_ipv6",
      ]
    }
    if draft.value(at: SpecDraft.network["proxy"]["mode"])?.string == "none" {
      idle.append("kube_proxy_")
    }
    if cluster["kubeadm_patches"]?["enabled"]?.ansibleBool == false {
      idle.append("kubeadm_patches")
    }
    // The sample's template only passes on a variable with a longer name, if that is set.
    let ports = "kube_proxy_nodeport_addresses"
    let template = "{%- if \(ports)_cidr is defined"
    if cluster["\(ports)_cidr"] == nil,
      cluster.hosts.allSatisfy({ host in
        guard let value = host.variables[ports] else { return true }
        return value.text?.hasPrefix(template) == true
      })
    {
      idle.append(ports)
    }
    return idle
  }
}
