// SPDX-License-Identifier: Apache-2.0

import Values

/// Collects facts about a host, with a script that changes nothing.
package enum Probe {
  /// The list of everything that Kubewright installed on the host.
  package static let manifestPath = "/var/lib/kubewright/manifest"

  /// The manifest's copy in flash, before EOS restores the root file system after a reload.
  package static let flashManifestPath = "/mnt/flash/kubernetes/var/lib/kubewright/manifest"

  /// The configuration of the keepalived that Kubewright runs.
  package static let keepalivedConfiguration = "/etc/kubernetes/keepalived.conf"
  package static let networkScript = "/usr/local/libexec/kubewright-network"

  /// The script's exit code if systemd does not respond.
  package static let silentSystemd: Int = 69

  /// Release files of Arista EOS.
  static let releaseFiles = ["/etc/Eos-release", "/etc/arista-release"]

  /// The binaries to look for; they decide how Kubewright prepares the host.
  static let tools = [
    "apt-get", "dnf", "yum", "zypper", "iptables", "ip6tables", "iptables-save", "nft", "conntrack",
    "ipset", "ipvsadm", "ip", "ss", "socat", "ethtool", "modprobe", "mount", "runc", "crun",
    "containerd", "ctr", "conmon", "crio", "docker", "dockerd", "kubelet", "etcd", "curl", "wget",
    "sudo", "useradd", "swapoff", "openssl", "journalctl", "systemctl", "firewall-cmd", "ufw",
    "FastCli", "mke2fs", "bridge", "groupadd", "aws", "containerd-shim-kata-v2", "pinns",
  ]

  /// The paths to look for; they show the type and capabilities of the host.
  static let paths =
    [
      "/dev/kmsg", "/dev/kvm", "/lib/modules", "/mnt/flash", "/proc/sys/net/bridge",
      "/proc/sys/net/netfilter/nf_conntrack_max", "/run/containerd/containerd.sock",
      "/run/systemd/netif/state", "/run/systemd/resolve/resolv.conf", "/sys/fs/selinux",
      "/sys/kernel/security/apparmor", "/etc/apparmor.d/usr.sbin.haproxy", "/etc/apparmor.d/curl",
      "/sys/module/nf_conntrack", "/sys/module/overlay",
      "/var/lib/cloud/scripts/per-boot/kubewright", "/var/lib/etcd/member", "/var/lib/etcd/aside",
      "/var/lib/etcd/restore-by-kubewright",
      "/etc/etcd/founded", "/var/lib/kubelet/pods",
      "/var/lib/kubewright", "/usr/local/libexec/kubewright-nodes",
      "/var/run/docker.sock", "/etc/Eos-release", "/etc/arista-release", mountedBinaries,
      crioRuntime, projectContainerd, fapolicyd,
    ] + kubeadmFiles + InterfaceManager.allCases.map(\.path)

  /// The marker file that the upstream containerd build leaves once it has started.
  package static let projectContainerd = "/var/lib/kubewright/stamps/project-containerd"

  /// Exists while fapolicyd decides which binaries may run.
  package static let fapolicyd: String = "/run/fapolicyd/fapolicyd.fifo"

  /// The file that makes runc the default runtime of CRI-O.
  package static let crioRuntime = "/etc/crio/crio.conf.d/15-kubewright-runc.conf"

  /// The start of the source of each tmpfs that Kubewright mounts; system.sh has it too.
  package static let memoryMountPrefix = "kubewright-"

  /// The directory that Kubewright mounts at /usr/local where /usr is read-only.
  package static let mountedBinaries = "/opt/kubewright-usr-local"

  /// Where kubeadm's packages put settings for kubelet.service.
  ///
  /// Source: kubernetes/release, cmd/krel/templates/latest/kubeadm.
  package static let kubeadmSettings = [
    "/etc/systemd/system/kubelet.service.d/10-kubeadm.conf",
    "/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf",
  ]

  /// The files that identify a kubeadm node; kubespray runs kubeadm without its packages.
  ///
  /// Source: KubeletEnvFileName in cmd/kubeadm/app/constants of Kubernetes.
  package static let kubeadmFiles = kubeadmSettings + ["/var/lib/kubelet/kubeadm-flags.env"]

  /// The static pods through which kubespray's workers reach the API servers.
  package static let localProxies: [String] = ["nginx-proxy", "haproxy"]

  /// The local proxies, and the control plane components that kubeadm runs as static pods.
  static let staticPods: [String] =
    ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"] + localProxies

  /// Files of clusters from other installers.
  static let foreignPaths = [
    "/etc/kubernetes/admin.conf", "/etc/kubernetes/kubelet.conf",
    "/etc/kubernetes/manifests/kube-apiserver.yaml", "/etc/kubernetes/manifests/etcd.yaml",
    "/etc/k0s", "/var/lib/k0s", "/etc/rancher/k3s", "/var/lib/rancher/k3s", "/etc/rancher/rke2",
    "/var/lib/rancher/rke2", "/var/snap/microk8s", "/var/lib/etcd/member",
  ]

  /// The directories for Kubewright's binaries and for packaged binaries.
  package static let binaryDirectories = ["/usr/local/bin", "/opt", "/usr"]

  /// systemd units of time services.
  static let timeServices = [
    "chronyd.service", "chrony.service", "ntpd.service", "ntp.service", "ntpsec.service",
    "openntpd.service", "systemd-timesyncd.service",
  ]

  /// The units that connect to etcd.
  static let serverUnits = ["etcd.service", "kube-apiserver.service"]

  /// systemd units of firewalls.
  static let filterServices = ["firewalld.service"]

  /// The directories in which runtimes store images.
  static let storageDirectories = [
    "/var/lib/containerd", "/var/lib/containers/storage", "/var/lib/docker",
  ]

  /// The functions that check whether overlays work in these directories.
  static let storageFunctions = Shell.library(PackageResources.storage_sh)

  /// Returns the script for the host's sh; `parse` reads its output.
  package static func script() -> String {
    let lists = [
      "tools": tools, "paths": paths, "foreign_paths": foreignPaths,
      "time_services": timeServices, "services": timeServices + filterServices,
      "storage_folders": storageDirectories, "manifests": [manifestPath, flashManifestPath],
      "static_pods": staticPods, "program_folders": binaryDirectories,
      "keepalived_configuration": [keepalivedConfiguration], "network_script": [networkScript],
      "snapshot_folder": [HostSnapshot.directory], "silent_systemd": [String(silentSystemd)],
      "data_directories": DataDisks.directories, "data_services": DataDisks.services,
      "accept_disks": [DataDisks.acceptance],
    ]
    let settings = lists.sorted { $0.key < $1.key }.map { name, words in
      "\(name)=\(Shell.quote(words.joined(separator: " ")))"
    }
    return """
      #!/bin/sh
      # kubewright: collects facts about this host, and changes nothing.
      # shellcheck disable=SC2317,SC2329 # each_row calls functions by name
      \(settings.joined(separator: "\n"))
      \(Shell.library(PackageResources.host_sh))
      \(Shell.library(PackageResources.filters_sh))
      \(storageFunctions)
      \(Shell.library(PackageResources.disks_sh))
      \(Shell.library(PackageResources.setup_sh))
      \(Shell.library(PackageResources.system_sh))
      \(Shell.library(PackageResources.reboot_sh))
      \(Shell.library(PackageResources.installed_binaries_sh))
      \(Shell.library(PackageResources.keepalived_sh))
      \(Shell.library(PackageResources.probe_sh))

      """
  }
}
