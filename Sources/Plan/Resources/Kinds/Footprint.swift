// SPDX-License-Identifier: Apache-2.0

package import Values

/// Things that running components leave on a host, such as network interfaces and mounts.
///
/// Kubewright only records them in the host's manifest, so that `reset` can remove them.
package struct Footprint: Sendable, Equatable {
  /// The component: `pods`, `kube-proxy`.
  package var name: String
  /// Names of network interfaces, or prefixes with `*`; a bridge's veth interfaces are included.
  package var interfaces: [String]
  /// Directories under which `reset` unmounts everything.
  package var mountsBelow: [String]
  /// Prefixes of iptables and ip6tables chains (`KUBE-`); rules that jump to them are included.
  ///
  /// Of those with `cniPrefix`, only the chains of pods are removed.
  package var chainPrefixes: [String]
  /// Prefixes of the ipsets that these chains use.
  package var ipsetPrefixes: [String] = []
  /// Prefixes of network namespaces in /run/netns (`cni-`); only those of pods are removed.
  package var networkNamespacePrefixes: [String]
  /// Whether CRI-O pins namespaces under UUIDs.
  package var pinnedNamespaces: Bool
  /// Whether to kill the containers of pods, which keep running without their runtime.
  package var containers: Bool
  /// Whether Docker has to remove the containers of pods.
  package var dockerContainers: Bool
  /// Names of nftables tables, for IPv4, IPv6 and ARP.
  package var nftTables: [String]
  /// Whether the pod network is the Amazon VPC CNI plugin; `VPCCNI` describes what it leaves.
  package var vpcCNI: Bool
  /// Files and directories that the pods of a pod network write to the host.
  package var networkPaths: [String] = []
  package var reason: String

  package init(
    name: String,
    interfaces: [String] = [],
    mountsBelow: [String] = [],
    chainPrefixes: [String] = [],
    networkNamespacePrefixes: [String] = [],
    pinnedNamespaces: Bool = false,
    containers: Bool = false,
    dockerContainers: Bool = false,
    nftTables: [String] = [],
    vpcCNI: Bool = false,
    reason: String
  ) {
    self.name = name
    self.interfaces = interfaces
    self.mountsBelow = mountsBelow
    self.chainPrefixes = chainPrefixes
    self.networkNamespacePrefixes = networkNamespacePrefixes
    self.pinnedNamespaces = pinnedNamespaces
    self.containers = containers
    self.dockerContainers = dockerContainers
    self.nftTables = nftTables
    self.vpcCNI = vpcCNI
    self.reason = reason
  }
}

extension Footprint: HostResource {
  package static let kind = "footprint"

  /// The prefix of the CNI plugins' chains, which other software uses too.
  package static let cniPrefix: String = "CNI-"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: name) }
  package var fingerprint: Digest { Digest(of: manifestFields.joined(separator: "\0")) }

  package var manifestFields: [String] {
    let chains = chainPrefixes + (vpcCNI ? VPCCNI.chainPrefixes : [])
    let lists: [(key: String, values: [String])] = [
      ("interface", interfaces), ("mounts", mountsBelow), ("chains", chains),
      ("ipsets", ipsetPrefixes), ("namespaces", networkNamespacePrefixes),
      ("pinned", pinnedNamespaces ? ["crio"] : []), ("containers", containers ? ["pods"] : []),
      ("containers", dockerContainers ? ["docker"] : []), ("nft", nftTables),
      ("cni", vpcCNI ? ["aws"] : []), ("path", networkPaths),
    ]
    return lists.flatMap { key, values in values.map { "\(key)=\($0)" } }
  }

  package func observe(as label: String, in script: inout ObservationScript) {}

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    context.entry == nil ? change(.create, "recorded for reset") : nil
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    // The script records the footprint in the manifest before its first step.
    "return 0\n"
  }

  package static func removal(of entry: ManifestEntry) -> String {
    // Containers first, because they use the rest.
    let containers = entry.values("containers")
    var calls = containers.contains("docker") ? ["remove_docker_pods"] : []
    calls += containers.contains("pods") ? ["kill_pods"] : []
    // These calls read the records of pods, which later calls delete.
    if hasNamespaces(entry) { calls.append("remove_pod_namespaces") }
    if hasCNI(entry) { calls += ["remove_pod_rules", "remove_pod_leases"] }
    let mounts = entry.values("mounts")
    // Other software has mounts in containerd's directory too.
    calls += mounts.filter { $0 != "/run/containerd" }
      .map { "unmount_below_if_there \(Shell.quote($0))" }
    if !entry.values("pinned").isEmpty { calls.append("remove_crio_state") }
    if containers.contains("pods") {
      calls += mounts.filter { $0 != "/run/containerd" || !containers.contains("docker") }
        .compactMap { podData[$0] }
      calls += ["close_localnet", "remove_shutdown_delay", "remove_pod_groups"]
      calls += mounts.compactMap { runtimeStates[$0] }
        .map { "remove_runtime_state \(Shell.command($0))" }
    }
    calls += entry.values("interface").map { "remove_interfaces \(Shell.quote($0))" }
    // Otherwise, pods of the next cluster on this host would get addresses from the stale subnet
    // file until flannel rewrites it.
    if hasFlannel(entry) { calls.append("rm -rf /run/flannel") }
    calls += ownPrefixes(entry).flatMap(chains).map { "remove_chains \(Shell.quote($0))" }
    calls += entry.values("ipsets").map { "remove_ipsets \(Shell.quote($0))" }
    calls += entry.values("nft").map { "remove_tables \(Shell.quote($0))" }
    calls += entry.values("path").map { "remove_network_path \(Shell.quote($0))" }
    if entry.values("cni").contains("aws") { calls.append("remove_vpc_cni") }
    return calls.map { $0 + " || return 1\n" }.joined() + "return 0\n"
  }

  /// Maps a mount directory to the call that deletes the data which its service keeps for pods.
  ///
  /// The directories with that data stay if the host had them before.
  private static let podData = [
    "/var/lib/kubelet": "remove_pod_files /var/lib/kubelet",
    "/run/containerd": "remove_containerd_pods", "/run/containers": "remove_crio_pods",
  ]

  /// Maps a runtime's mount directory to its state directory and the processes that use it.
  ///
  /// The state directory holds the containers' configurations, which contain secrets.
  private static let runtimeStates = [
    "/run/containerd": ["/run/containerd", "containerd|dockerd"],
    "/run/containerd/runsc": ["/run/containerd", "containerd|dockerd"],
    "/run/containers": ["/run/containers/storage", "conmon|crio|podman|buildah"],
  ]

  private static func hasNamespaces(_ entry: ManifestEntry) -> Bool {
    !entry.values("namespaces").isEmpty || !entry.values("pinned").isEmpty
  }

  private static func hasCNI(_ entry: ManifestEntry) -> Bool {
    entry.values("chains").contains(cniPrefix)
  }

  /// Returns the chain prefixes that no other software uses.
  private static func ownPrefixes(_ entry: ManifestEntry) -> [String] {
    entry.values("chains").filter { $0 != cniPrefix }
  }

  private static func hasFlannel(_ entry: ManifestEntry) -> Bool {
    entry.values("interface").contains { $0.hasPrefix("flannel") }
  }

  /// Returns the chain prefixes to remove for `prefix`, leaving out Kubewright's input chains.
  ///
  /// A host that stops being a node but stays in the cluster still needs the input chains. The unit
  /// that created them removes them.
  private static func chains(_ prefix: String) -> [String] {
    let names: [String] = ["FORWARD", "MASQ", "TUNNEL", "PODS", "SOURCES", "METADATA"]
    return prefix == "KUBEWRIGHT-" ? names.map { prefix + $0 } : [prefix]
  }

  /// Describes what `removal` removes, one line for each kind of item.
  package static func listing(of entry: ManifestEntry) -> [String] {
    func line(_ key: String, _ what: String, _ end: String = "") -> [String] {
      let all: [String] = key == "chains" ? ownPrefixes(entry) : entry.values(key)
      let values: [String] = all.map { TerminalText.escape($0) + end }
      return values.isEmpty ? [] : ["\(what) \(values.joined(separator: ", "))"]
    }
    let parts: [[String]] = [
      entry.values("containers").isEmpty ? [] : ["containers of pods, and their control groups"],
      line("mounts", "mounts below"),
      hasNamespaces(entry) ? ["network namespaces of pods"] : [],
      hasCNI(entry) ? ["addresses and hostPort rules of pods"] : [],
      entry.values("pinned").isEmpty ? [] : ["CRI-O's namespaces, hostPort rules, logs and state"],
      line("interface", "network interfaces"),
      hasFlannel(entry) ? ["/run/flannel"] : [],
      line("chains", "iptables chains and the rules that lead to them:", "*"),
      line("ipsets", "ipsets", "*"),
      line("nft", "nftables tables"),
      line("path", "the pod network's files (only a reboot clears its state in the kernel):"),
      entry.values("cni").contains("aws") ? VPCCNI.listing : [],
    ]
    return parts.flatMap(\.self)
  }

  package static let functions =
    Directory.functions + ContainerImage.dockerFunctions
    + [VPCCNI.functions, Unit.proxyRules, containerdUsers, podUIDs]
    + [
      PackageResources.footprints_sh, PackageResources.node_remains_sh,
      PackageResources.pod_data_sh, PackageResources.pod_networks_sh,
    ].map(Shell.library)

  /// The shell functions that find other users of containerd, and change nothing.
  package static let containerdUsers: String = Shell.library(PackageResources.containerd_users_sh)

  /// The shell function that prints the UIDs of the kubelet's pods.
  package static let podUIDs: String = Shell.library(PackageResources.pod_uids_sh)
}
