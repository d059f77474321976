// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec

/// Finds the spec key that controls the resource at a path.
enum SpecKeys {
  static func key(of resource: Resource, on host: HostSpec) -> String? {
    UserSystemResources.keys(of: resource, on: host).map(host.source(of:))
      ?? key(of: resource).map(host.source(ofKey:))
  }

  private static func key(of resource: Resource) -> String? {
    if case .link = resource, resource.id.name != FlashPlacement.hook {
      return "spec.hosts[].profile"
    }
    var path = resource.id.name
    if path.hasPrefix(FlashPlacement.home + "/") { path.removeFirst(FlashPlacement.home.count) }
    return (podNetworks + table).first { path == $0.path || path.hasPrefix($0.path + "/") }?.key
  }

  private static let podNetworks = CNIType.allCases.flatMap { type in
    let daemon = NetworkSpec(cni: type).podNetwork?.daemon
    return daemon.map { ["\(Layout.binaries)/\($0.binary)", type.kubeconfig] } ?? []
  }.map { (path: $0, key: "spec.network.cni.type") }

  private static let table: [(path: String, key: String)] = [
    (HybridNode.configuration, "spec.controlPlane.eks.hybrid"),
    ("\(HybridNode.certificate).crt", "spec.controlPlane.eks.hybrid.certificates"),
    ("\(HybridNode.certificate).key", "spec.controlPlane.eks.hybrid.certificates"),
    (PodTunnels.script, "spec.network.cni.type"),
    (FlashImage.path, "spec.hosts[].profile"),
    (FlashPlacement.hook, "spec.hosts[].profile"),
    ("/boot/restore", "spec.hosts[].profile"),
    ("\(Layout.binaries)/etcd", "spec.etcd.version"),
    ("\(Layout.binaries)/cri-dockerd", "spec.hosts[].runtime.engine"),
    ("\(Layout.binaries)/crictl", "spec.hosts[].runtime.crictl"),
    ("\(Layout.binaries)/kubectl", "spec.hosts[].system.kubectl"),
    ("\(Layout.binaries)/runsc", "spec.hosts[].runtime.handlers"),
    ("\(Layout.binaries)/ctr", "spec.hosts[].runtime.containerd.source"),
    ("\(UnitFile.directory)/containerd.service", "spec.hosts[].runtime.containerd.source"),
    (UpstreamContainerd.directory, "spec.hosts[].runtime.containerd.source"),
    ("\(Layout.binaries)/\(KubeRouter.name)", "spec.network.policy"),
    (KubeRouter.kubeconfig, "spec.network.policy"),
    (Layout.binaries, "spec.kubernetes.version"),
    ("\(Layout.cniConfigurations)", "spec.network.cni.type"),
    (Layout.cniPlugins, "spec.network.cni.type"),
    (Flannel.settings, "spec.network.cni.backend"),
    (Layout.containerdRegistries, "spec.registries"),
    (Layout.crioAuthorities, "spec.registries"),
    (Layout.crioRegistries, "spec.registries"),
    (Layout.dockerAuthorities, "spec.registries"),
    (Layout.registryLogins, "spec.registries"),
    (Layout.containerdConfig, "spec.hosts[].runtime.engine"),
    (Layout.dockerConfig, "spec.hosts[].runtime.engine"),
    (Layout.conntrackOptions, "spec.network.proxy.conntrackBuckets"),
    (Layout.auditPolicy, "spec.audit"),
    (Layout.admission, "spec.controlPlane.podSecurity"),
    (Layout.schedulerConfig, "spec.controlPlane.scheduler.config"),
    (Package.proxySettings, "spec.network.httpProxy"),
    (Layout.auditLogs, "spec.audit"),
    (Layout.encryption, "spec.secretsEncryption.provider"),
    (Layout.balancer, "spec.controlPlane.endpoint"),
    (Probe.keepalivedConfiguration, "spec.controlPlane.virtualIP"),
    (Layout.authentication, "spec.controlPlane.oidc"),
    (Layout.pki, "spec.pki"),
    (Layout.etcdPKI, "spec.pki"),
    (Layout.kubeletPKI, "spec.pki"),
    (Layout.etcdData, "spec.hosts[].roles"),
    (Layout.networkScript, "spec.network"),
    (Layout.podRoutes, "spec.hosts[].nodeIP, spec.network.podCIDR"),
    (Layout.nodeList, "spec.hosts[].nodeIP"),
    (Firewalld.directory, "spec.network"),
    ("/etc/hosts", "spec.hosts[].name, spec.hosts[].nodeIP"),
  ]
}
