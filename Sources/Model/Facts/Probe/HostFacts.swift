// SPDX-License-Identifier: Apache-2.0

package import Values

/// The capabilities that the probe found on a host, independent of its distribution.
///
/// They are stored in the state directory, so that rendering and planning do not need the host.
package struct HostFacts: Sendable, Equatable, Codable {
  /// `uname -n`.
  package var hostname: String
  /// `ID` and `VERSION_ID` of os-release, for display only.
  package var osID: String
  package var osVersion: String
  /// `uname -r`.
  package var kernel: String
  /// The userland's architecture, from the ELF header of sh instead of `uname -m`.
  package var architecture: Architecture
  /// `systemd`, or the name of process 1.
  package var initSystem: String
  /// systemd's version; 0 if it is not the init system.
  package var systemdVersion: Int
  package var packageManager: PackageManager?
  package var cgroup: CgroupLayout
  /// Whether a process may lower its oom_score_adj; if not, containers need
  /// `restrict_oom_score_adj`.
  package var mayLowerOOMScore: Bool
  /// The absolute paths of the binaries in `Probe.tools` that are in PATH.
  package var tools: [String: String]
  /// The paths in `Probe.paths` that exist.
  package var paths: [String]
  /// Addresses of the host's interfaces, without link-local and loopback addresses.
  package var addresses: [IPAddress]
  /// The interface MTU for each address, if it is below Ethernet's 1500 bytes; nil if there is no
  /// such interface.
  package var smallMTUs: [String: Int]?
  /// Addresses that the host does not use as source addresses, such as those of a switch's loopback
  /// interface; nil if there are none.
  package var hiddenAddresses: [IPAddress]?
  /// The /64 networks in which the host has temporary IPv6 addresses; nil if there are none.
  package var temporarySubnets: [CIDR]?
  package var hasDefaultRoute: Bool
  /// The default route for IPv6; nil without one.
  package var ipv6Route: IPv6Route?
  /// Whether the host has a name server that its pods can reach; nil if this was not checked.
  package var hasNameServer: Bool?
  package var memoryMiB: Int
  package var cpus: Int
  /// Free space for /var/lib.
  package var freeMiB: Int
  /// Active swap devices and files.
  package var swaps: [String]
  /// TCP ports in use, with the process name if it is known.
  package var listening: [ListeningPort]
  /// The host's clock minus the operator's, in seconds.
  package var clockSkewSeconds: Int = 0
  package var machineID: String
  /// The systemd unit of the active time service.
  package var timeService: String?
  /// The systemd unit of an installed time service, active or not.
  package var idleTimeService: String?
  /// Whether a firewall drops incoming packets, through the INPUT chain's policy or rules.
  package var filtersInput: Bool
  /// Whether a firewall drops incoming IPv6 packets in the same way; nil if it does not.
  package var filtersIPv6Input: Bool?
  /// containerd's version, if it is installed.
  package var containerdVersion: String?
  /// The version that the package manager would install on a new host.
  package var offeredContainerd: String?
  /// The cluster's name in Kubewright's manifest on the host.
  package var manifestCluster: String?
  /// The digest of the cluster CA's certificate that the host trusts.
  package var clusterCA: Digest?
  /// The digest of the first CA of the cluster that owns the host; nil if no cluster does.
  package var owner: Digest?
  /// The machine's identity; nil until `up` has run for the machine, and in recorded facts.
  package var identity: MachineIdentity?
  /// The digest of the key with which the host's API server encrypts secrets.
  package var secretsKey: Digest?
  /// Whether the host's API server has an encryption configuration without any key; nil if not.
  package var lacksSecretsKey: Bool?
  /// The digest of the service account public key of the host's API server.
  package var tokenKey: Digest?
  /// The version of the operators' shared state that the host has; nil if it has none.
  package var sharedState: Int?
  /// Paths of files from another cluster: kubeadm, k0s, k3s or another Kubewright cluster.
  package var foreign: [String] = []
  /// The CPU's virtualization extension, `vmx` or `svm`; nil if it has none.
  package var virtualization: String?
  /// Whether the kernel is 64-bit; the userland may be 32-bit.
  package var kernelIs64Bit: Bool
  /// The type of the root file system, such as `ext4`, `overlay` or `tmpfs`.
  package var rootFileSystem: String
  /// /mnt/flash, where Arista EOS keeps all files that survive a reload.
  package var flash: FlashFacts?
  /// Whether scripts on a switch run in another network namespace than its services; nil if not.
  package var isInVRF: Bool?
  /// What the kernel lacks: modes of kube-proxy, the modules `br_netfilter`, `ip_set` and
  /// `wireguard`, and the catalog's kernel needs.
  package var lacksForProxy: [String] = []
  /// Docker's cgroup driver, if Kubewright did not write Docker's configuration file.
  package var foreignDockerDriver: String?
  /// The host's EC2 identity; nil if the host is not an instance or was not queried.
  package var instance: InstanceIdentity?
  /// The host's registration in AWS Systems Manager; nil if its cluster does not use it.
  package var managedInstance: ManagedInstance?
  /// firewalld, if it runs.
  package var firewalld: FirewalldFacts?
  /// The user's own nftables chains that drop or reject traffic; nil if there are none.
  package var filterChains: [FilterChain]?
  /// Image directories on file systems without d_type support (XFS with ftype=0), which overlayfs
  /// needs; nil if there are none.
  package var withoutFileTypes: [String]?
  /// The control plane components that kubeadm runs here as static pods; nil if there are none.
  package var staticPods: [String]?
  /// The data directory of an etcd service that another installer set up; nil if there is none.
  package var etcdData: String?
  /// The cgroup driver of an installed kubelet.
  package var kubeletDriver: String?
  /// The directories in `Probe.binaryDirectories` that are on read-only file systems; nil if there
  /// are none.
  package var readOnlyFolders: [String]?
  /// The file from which cloud-init writes /etc/hosts at each boot; nil if it does not.
  package var hostsTemplate: String?
  /// The subnets of `addresses`, excluding Docker's bridge and kube-proxy; nil if they are not
  /// known.
  package var subnets: [CIDR]?
  /// The cloud that the firmware names; nil if there is none, or if the host is a container.
  package var cloud: Cloud?
  /// The provider ID for the host's node; nil if the host was not asked, or has none.
  package var providerID: String?
  /// Whether processes can ask logind over D-Bus to delay a shutdown; nil if not.
  package var delaysShutdown: Bool?
  /// The units of etcd and the API server in the host's manifest; nil if it has neither.
  package var serverUnits: [String]?
  /// The ports that Kubewright's firewall rules close to outside clients, and on which a process
  /// accepts remote connections; nil if there are none.
  package var guardedPorts: [Int]?
  /// Configuration made by the host's owner and other software; nil in facts that an earlier
  /// version recorded.
  package var setup: HostSetup?
  /// System-wide settings; nil in facts that an earlier version recorded.
  package var system: SystemSettings?
  /// The kernel's random ID of this boot; nil if it is not known.
  package var bootID: String?
  /// Why the host needs a reboot; nil if it needs none.
  package var rebootReasons: [RebootReason]?
  /// nil if keepalived has no addresses here.
  package var keepalived: KeepalivedFacts?
  /// nil if the host has no etcd snapshot.
  package var newestSnapshot: HostSnapshot?
  /// The releases for which the host keeps a pre-upgrade snapshot; nil if there are none.
  package var upgradeSnapshots: [KubernetesVersion]?
  /// The mounts and links of the data directories; nil if there are none, or in earlier records.
  package var disks: DataDisks?
  /// The 32-bit x86 binaries that Kubewright has installed, by name; nil if there are none.
  package var binaries32Bit: [String: Linking]?

  package init(
    hostname: String,
    osID: String = "debian",
    osVersion: String = "12",
    kernel: String = "6.1.0",
    architecture: Architecture = .amd64,
    initSystem: String = "systemd",
    systemdVersion: Int = 252,
    packageManager: PackageManager? = .apt,
    cgroup: CgroupLayout = .v2,
    mayLowerOOMScore: Bool = true,
    tools: [String: String] = [:],
    paths: [String] = [],
    addresses: [IPAddress] = [],
    hasDefaultRoute: Bool = true,
    memoryMiB: Int = 4096,
    cpus: Int = 2,
    freeMiB: Int = 20480,
    swaps: [String] = [],
    listening: [ListeningPort] = [],
    machineID: String = "",
    timeService: String? = nil,
    filtersInput: Bool = false,
    containerdVersion: String? = nil,
    manifestCluster: String? = nil,
    virtualization: String? = nil,
    kernelIs64Bit: Bool = true,
    rootFileSystem: String = "ext4",
    flash: FlashFacts? = nil,
    instance: InstanceIdentity? = nil,
    firewalld: FirewalldFacts? = nil,
    filterChains: [FilterChain]? = nil,
    readOnlyFolders: [String]? = nil
  ) {
    self.hostname = hostname
    self.osID = osID
    self.osVersion = osVersion
    self.kernel = kernel
    self.architecture = architecture
    self.initSystem = initSystem
    self.systemdVersion = systemdVersion
    self.packageManager = packageManager
    self.cgroup = cgroup
    self.mayLowerOOMScore = mayLowerOOMScore
    self.tools = tools
    self.paths = paths
    self.addresses = addresses
    self.hasDefaultRoute = hasDefaultRoute
    self.memoryMiB = memoryMiB
    self.cpus = cpus
    self.freeMiB = freeMiB
    self.swaps = swaps
    self.listening = listening
    self.machineID = machineID
    self.timeService = timeService
    self.filtersInput = filtersInput
    self.containerdVersion = containerdVersion
    self.manifestCluster = manifestCluster
    self.virtualization = virtualization
    self.kernelIs64Bit = kernelIs64Bit
    self.rootFileSystem = rootFileSystem
    self.flash = flash
    self.instance = instance
    self.firewalld = firewalld
    self.filterChains = filterChains
    self.readOnlyFolders = readOnlyFolders
  }
}

package struct ListeningPort: Sendable, Hashable, Codable {
  package var port: Int
  package var binary: String

  private enum CodingKeys: String, CodingKey {
    case port
    case binary = "program"
  }

  package init(port: Int, binary: String) {
    self.port = port
    self.binary = binary
  }
}

package enum PackageManager: String, Sendable, Codable, CaseIterable {
  case apt
  case dnf
  case yum
  case zypper
}

package enum CgroupLayout: String, Sendable, Codable, CaseIterable {
  case v1
  case hybrid
  case v2
}
