// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources

/// The paths of files on a host, as users of kubeadm and kube-bench expect them.
enum Layout {
  static let binaries = "/usr/local/bin"
  static let kubernetes = "/etc/kubernetes"
  static let pki = "/etc/kubernetes/pki"
  /// etcd's keys have their own directory: CIS 1.1.19 requires root:root below /etc/kubernetes/pki,
  /// but etcd runs as its own user.
  static let etcdPKI = "/etc/etcd/pki"
  static let etcdData = "/var/lib/etcd"
  static let auditLogs = "/var/log/kubernetes/audit"
  static let auditPolicy = "/etc/kubernetes/audit-policy.yaml"
  static let encryption = "/etc/kubernetes/encryption-config.yaml"
  static let authentication = "/etc/kubernetes/authentication-config.yaml"
  static let admission = "/etc/kubernetes/admission-config.yaml"
  static let balancer = "/etc/kubernetes/haproxy.cfg"
  static let controllerManagerKubeconfig = "/etc/kubernetes/controller-manager.conf"
  static let schedulerKubeconfig = "/etc/kubernetes/scheduler.conf"
  static let schedulerConfig = "/etc/kubernetes/scheduler-config.yaml"
  static let kubeletKubeconfig = "/etc/kubernetes/kubelet.conf"
  static let proxyKubeconfig = "/etc/kubernetes/proxy.conf"
  static let kubelet = "/var/lib/kubelet"
  static let kubeletConfig = "/var/lib/kubelet/config.yaml"
  /// The file that records the cgroup driver for the probe.
  static let cgroupDriver = "/etc/kubernetes/cgroup-driver"
  static let kubeletPKI = "/var/lib/kubelet/pki"
  static let proxy = "/var/lib/kube-proxy"
  static let proxyConfig = "/var/lib/kube-proxy/config.yaml"
  static let cniPlugins = "/opt/cni/bin"
  static let cniConfigurations = "/etc/cni/net.d"
  static let images = "/var/lib/kubewright/images"
  static let networkScript = Probe.networkScript
  static let podRoutes = "/usr/local/libexec/kubewright-pod-routes"
  static let nodeList = "/usr/local/libexec/kubewright-nodes"
  static let containerdConfig = "/etc/containerd/config.toml"
  static let dockerConfig = "/etc/docker/daemon.json"
  static let containerdRegistries = "/etc/containerd/certs.d"
  static let crioAuthorities = "/etc/containers/certs.d"
  static let crioRegistries = "/etc/containers/registries.conf.d/60-kubewright-registries.conf"
  static let dockerAuthorities = "/etc/docker/certs.d"
  /// Registry credentials in Docker's format, where every kubelet looks for them.
  static let registryLogins = "/var/lib/kubelet/config.json"
  static let dockershim = "/var/lib/dockershim"
  static let criDockerSocket = "unix:///run/cri-dockerd.sock"
  static let conntrackOptions = "/etc/modprobe.d/kubewright-conntrack.conf"
  /// Our files that survive a reload of EOS.
  static let flash = FlashImage.mountPoint
  static let containerdSocket = "unix:///run/containerd/containerd.sock"
}
