// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import PKI
import Resources
package import Spec
package import Values

/// etcd: one member on each host with the role `etcd`.
///
/// It runs as its own user, and every connection needs a client certificate.
package enum Etcd: Component {
  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isEtcd else { return [] }
    let authority = authority(context)
    let keys = try keys(context)
    let binary = try context.binary("etcd", reason: "Stores the state of the cluster.")
    let unit = try unit(context).serverFile(
      context,
      reason: "Starts the etcd member; its flags list all members and require certificates."
    )
    let base: [Resource] = [
      .user(SystemUser(name: "etcd", home: Layout.etcdData, reason: "Runs etcd (CIS 1.1.12).")),
      ProtectedData.etcd.resource,
      .directory(
        Directory(path: "/etc/etcd", ownsContents: true, reason: "Contains the member's keys.")
      ),
      .directory(
        Directory(path: Layout.etcdPKI, reason: "The member's certificates and keys.")
      ),
    ]
    // All members get new certificates before the first of them restarts: after the old ones have
    // expired, members find each other only with new certificates.
    return (base + [authority] + keys + EtcdGuard.resources(context)).staged(.prepare)
      + (AdoptionLeftovers.etcdData(context) + [
        binary, .file(unit),
      ] + AdoptionLeftovers.pod(of: "etcd", context) + [
        .unit(
          Unit(
            name: "etcd.service",
            dependsOn: [authority, binary, .file(unit)].dependencies,
            // etcd rereads the certificates at each handshake. Source: TLSInfo.baseConfig of etcd's
            // package transport.
            follows: keys.dependencies,
            startTimeout: 120,
            reason: "The etcd member runs, now and after a reboot."
          )
        )
      ]).staged(.etcd)
      + (hasBootstrapped(context)
        ? [StagedResource(bootstrappedStage(context), .file(bootstrapped))] : [])
  }

  package static func renewable(_ context: HostContext) throws -> [StagedResource] {
    guard context.isEtcd else { return [] }
    let credentials = Credentials(followed: try keys(context))
    return credentials.files.staged(.prepare)
      + [StagedResource(.etcd, .unit(credentials.unit("etcd.service")))]
  }

  /// Whether the host has the marker file that records that the member has data.
  ///
  /// An initial member that rejoins keeps the file. Otherwise the file would be removed in an
  /// earlier stage than the unit that needs it, and the host may reboot in between.
  private static func hasBootstrapped(_ context: HostContext) -> Bool {
    isGuarded(context) || context.facts.paths.contains(bootstrapped.path)
  }

  /// Returns the stage that writes the marker file for the member's data.
  ///
  /// Adopted and restored members already have data, so they get the file in the etcd stage. If a
  /// run were interrupted before it wrote the file, the next run would restart them without the
  /// startup check of `isGuarded`.
  private static func bootstrappedStage(_ context: HostContext) -> Stage {
    let hasData = context.facts.etcdData != nil || context.etcdInitialCluster?.isRestored == true
    return hasData ? .etcd : .controlPlane
  }

  /// Whether the member refuses to start if its data is gone.
  ///
  /// Initial members start a new etcd cluster if they find no data. After a boot without the disk
  /// of /var/lib/etcd, they would start empty and lose all API objects. Members that joined later
  /// need no check, because they contact the existing members instead. Initial members that predate
  /// this check are unchanged, because adding it would restart them.
  private static func isGuarded(_ context: HostContext) -> Bool {
    let paths = context.facts.paths
    let initial = context.etcdInitialCluster
    guard (initial?.state ?? .new) == .new else { return false }
    return initial?.isGuarded == true || initial?.isRestored == true
      || paths.contains(bootstrapped.path)
      || !paths.contains("\(Layout.etcdData)/member")
  }

  /// The marker file that records that the member has data, written once the cluster runs.
  private static let bootstrapped = File(
    path: "/etc/etcd/founded",
    text: "etcd has data on this host. Without the data it does not start.\n",
    mode: 0o600,
    owner: "etcd",
    group: "etcd",
    reason: "Keeps etcd from starting with an empty database if its disk is not mounted."
  )

  static func authority(_ context: HostContext) -> Resource {
    context.caCertificate(
      .etcd,
      at: "\(Layout.etcdPKI)/ca.crt",
      owner: "etcd",
      reason: "The CA of the clients and peers that the member accepts."
    )
  }

  static func keys(_ context: HostContext) throws -> [Resource] {
    let host = context.host.name
    return try context.files(
      of: .etcdServer(host: host),
      at: "\(Layout.etcdPKI)/server",
      owner: "etcd",
      reason: "The member's certificate for clients."
    )
      + context.files(
        of: .etcdPeer(host: host),
        at: "\(Layout.etcdPKI)/peer",
        owner: "etcd",
        reason: "The member's certificate for peers."
      )
  }

  /// Returns the etcd version: the one in the spec, or else the one that the Kubernetes minor is
  /// tested with.
  package static func version(for cluster: ClusterSpec) -> KubernetesVersion {
    cluster.etcd.version
      ?? Catalog.standard.release(.etcdVersion, at: cluster.kubernetes.version.minor)
  }

  /// Returns the peer URL of the member on `host`, which identifies it to the others.
  package static func peerURL(of host: HostSpec) -> String { "https://\(host.nodeIP.host):2380" }

  /// Whether a new member can join as a learner, so that it does not affect quorum while it catches
  /// up.
  package static func hasLearners(_ cluster: ClusterSpec) -> Bool {
    Catalog.standard.etcdHasLearners(at: version(for: cluster))
  }

  private static func unit(_ context: HostContext) throws -> UnitFile {
    let version = version(for: context.cluster)
    let unsupported = Catalog.standard.etcdUnsupportedArchitecture(
      context.facts.architecture,
      at: version
    )
    var service: [(key: String, value: String)] = [
      ("Type", "notify"), ("User", "etcd"), ("Group", "etcd"),
    ]
    if isGuarded(context) {
      let check = "[ -d \(Layout.etcdData)/member ] || [ ! -e \(bootstrapped.path) ]"
      service.append(("ExecStartPre", "/bin/sh -c '\(check)'"))
    }
    if OldSystemd.lacksDropIns(context) { service += EtcdGuard.commands }
    if context.isEOS, let group = context.facts.flash?.group {
      // Its binary, keys and data are on flash, which only that group can access.
      service.append(("SupplementaryGroups", String(group)))
    }
    if let unsupported { service.append(("Environment", "ETCD_UNSUPPORTED_ARCH=\(unsupported)")) }
    if hasHiddenPeers(context) {
      // Skips the check of peer addresses: any certificate from etcd's CA is accepted, as for
      // clients.
      let name = Catalog.standard.etcdPeerAddressSetting(at: version)
      service.append(("Environment", "\(name)=true"))
    }
    service += UnitFile.alwaysRestarted
    // The API server starts after etcd. Without a limit, it would never start beside a member that
    // is cut off, although it can use the other members.
    service += [("LimitNOFILE", "65536"), ("TimeoutStartSec", "300")]
    service += UnitFile.confined + [("CapabilityBoundingSet", "")]
    return UnitFile(
      name: "etcd.service",
      description: "etcd, the store of Kubernetes",
      after: ["network.target"],
      command: ["\(Layout.binaries)/etcd"] + (try arguments(context, version).words),
      service: service
    )
  }

  /// Whether the member has to accept peers from addresses that are not in their certificates.
  ///
  /// It is false if the cluster has always had one member, which avoids a needless restart.
  private static func hasHiddenPeers(_ context: HostContext) -> Bool {
    let members = [
      context.cluster.hosts(with: .etcd).count, context.etcdInitialCluster?.members.count ?? 1,
    ]
    return context.hasHiddenMember && members.contains { $0 > 1 }
  }

  private static func arguments(
    _ context: HostContext,
    _ version: KubernetesVersion
  ) throws -> Arguments {
    let address = context.host.nodeIP.host
    let initialCluster =
      context.etcdInitialCluster ?? .bootstrapping(context.cluster.hosts(with: .etcd))
    let peerURL = peerURL(of: context.host)
    let flags: [Flag] = [
      .set("name", context.host.name),
      .set("data-dir", Layout.etcdData),
      .set("listen-client-urls", "https://\(address):2379,https://127.0.0.1:2379"),
      .set("advertise-client-urls", "https://\(address):2379"),
      .set("listen-peer-urls", peerURL),
      .set("initial-advertise-peer-urls", peerURL),
      .set("initial-cluster", initialCluster.members.joined(separator: ",")),
      .set("initial-cluster-token", initialCluster.token ?? context.cluster.name),
      .set("initial-cluster-state", initialCluster.state.rawValue),
      .set("cert-file", "\(Layout.etcdPKI)/server.crt"),
      .set("key-file", "\(Layout.etcdPKI)/server.key"),
      .set("client-cert-auth", "true"),
      .set("trusted-ca-file", "\(Layout.etcdPKI)/ca.crt"),
      .set("peer-cert-file", "\(Layout.etcdPKI)/peer.crt"),
      .set("peer-key-file", "\(Layout.etcdPKI)/peer.key"),
      .set("peer-client-cert-auth", "true"),
      .set("peer-trusted-ca-file", "\(Layout.etcdPKI)/ca.crt"),
      .ifKnown("cipher-suites", TLSPolicy.etcdCipherSuites.joined(separator: ",")),
      .set("auto-compaction-retention", "8"),
      .set("quota-backend-bytes", String(sizeLimit(on: context.facts.architecture))),
    ]
    let metrics = Flag.set("listen-metrics-urls", "http://\(address):2381")
    return try Arguments(
      etcd: version,
      flags + (context.cluster.showsMetrics ? [metrics] : []),
      user: UserSettings(context).etcdFlags
    )
  }

  /// The size limit of the database in bytes, which the spec may set.
  package static func sizeLimit(of cluster: ClusterSpec, on architecture: Architecture) -> Int {
    guard let own = cluster.etcd.flags["quota-backend-bytes"]?.last.flatMap({ Int($0) }) else {
      return sizeLimit(on: architecture)
    }
    // etcd treats 0 as its default and a negative number as no limit.
    return own > 0 ? own : own == 0 ? 2 << 30 : .max
  }

  /// Returns the default size limit of the database in bytes.
  ///
  /// On 64-bit hosts it is above etcd's default of 2 GiB, which a cluster with many events fills.
  /// On 32-bit hosts it is below what a process can mmap.
  private static func sizeLimit(on architecture: Architecture) -> Int {
    switch architecture {
    case .amd64, .arm64: 4 << 30
    case .x86, .arm: 1 << 30
    }
  }
}
