// SPDX-License-Identifier: Apache-2.0

package import Values

/// A valid cluster.yaml.
///
/// The reader returns it only after validation, so other code does not check it again.
package struct ClusterSpec: Sendable, Equatable {
  package var name: String
  package var kubernetes: KubernetesSpec
  @Boxed package var upgrade: UpgradeSpec = UpgradeSpec()
  @Boxed package var controlPlane: ControlPlaneSpec
  @Boxed package var network: NetworkSpec
  @Boxed package var pki: PKISpec
  package var secretsEncryption: SecretsEncryptionSpec
  @Boxed package var audit: AuditSpec
  @Boxed package var etcd: EtcdSpec
  @Boxed package var artifacts: ArtifactsSpec
  package var registries: [RegistrySpec]
  @Boxed package var addons: AddonsSpec
  /// Objects to apply, in this order.
  package var manifests: [ManifestSource] = []
  /// The chart entries as written; `allCharts` has the charts to install.
  package var charts: [ChartSpec] = []
  /// False for an operation that must work without any chart, including preset charts.
  package var usesCharts = true
  /// The hosts, in file order; a session adds the members of open groups.
  package var hosts: [HostSpec] { didSet { hostIndex = HostIndex() } }
  private(set) var hostIndex = HostIndex()
  package var openGroups: [OpenGroup] = []
  @Boxed package var maintenance: MaintenanceSpec = MaintenanceSpec()
  @Boxed package var offsite: OffsiteSpec? = nil
  @Boxed var postponed = PostponedChecks()
  var places: KeyLocations = KeyLocations()
  var omitted = OmittedKeys()

  package init(
    name: String,
    kubernetes: KubernetesSpec,
    controlPlane: ControlPlaneSpec,
    network: NetworkSpec = NetworkSpec(),
    pki: PKISpec = PKISpec(),
    secretsEncryption: SecretsEncryptionSpec = SecretsEncryptionSpec(),
    audit: AuditSpec = AuditSpec(),
    etcd: EtcdSpec = EtcdSpec(),
    artifacts: ArtifactsSpec = ArtifactsSpec(),
    registries: [RegistrySpec] = [],
    addons: AddonsSpec = AddonsSpec(),
    hosts: [HostSpec]
  ) {
    self.name = name
    self.kubernetes = kubernetes
    self.controlPlane = controlPlane
    self.network = network
    self.pki = pki
    self.secretsEncryption = secretsEncryption
    self.audit = audit
    self.etcd = etcd
    self.artifacts = artifacts
    self.registries = registries
    self.addons = addons
    self.hosts = hosts
  }

  package var isEKS: Bool { controlPlane.eks != nil }

  /// The issuer of service account tokens.
  package var tokenIssuer: String {
    controlPlane.tokenIssuer ?? "https://kubernetes.default.svc.\(network.dnsDomain)"
  }

  /// The issuers whose tokens are valid; new tokens use the first.
  package var tokenIssuers: [String] {
    ([tokenIssuer] + controlPlane.previousTokenIssuers).distinct
  }

  /// Whether the hosts are machines outside AWS that join an EKS cluster.
  package var isHybrid: Bool { controlPlane.eks?.hybrid != nil }

  /// Whether the pod network runs in pods: a preset's pods, or the user's own.
  package var needsPodNetwork: Bool { (!isEKS || isHybrid) && network.podNetwork == nil }

  /// The address of the API for clients outside the cluster: the endpoint, or else the first
  /// control-plane host.
  package var apiAddress: Endpoint {
    if let endpoint = controlPlane.endpoint { return endpoint }
    let first = hosts(with: .controlPlane).first { $0.nodeIP != .unspecified }?.nodeIP.description
    return Endpoint(host: first ?? "127.0.0.1", port: controlPlane.port)
  }

  /// Whether nodes without an API server run a local load balancer in front of the API servers.
  package var balancesLocally: Bool {
    !isEKS && controlPlane.endpoint == nil && hosts(with: .controlPlane).count > 1
  }

  /// The DNS name that all etcd members share; nil with a single member, or with user-provided CAs.
  ///
  /// The user's CAs may forbid the name, or need a person to sign each certificate again.
  package var etcdName: String? {
    pki.userAuthorities == nil && hosts(with: .etcd).count > 1 ? "etcd.kubewright.internal" : nil
  }

  /// Returns the hosts with `role`, in the order of the file.
  package func hosts(with role: Role) -> [HostSpec] {
    hostIndex.summary(of: hosts).byRole[role] ?? []
  }
}

package struct KubernetesSpec: Sendable, Equatable {
  package var version: KubernetesVersion
  package var featureGates: [String: Bool] = [:]
  package var cloudProvider = CloudProvider.none
  /// A shell command that prints the provider ID of a machine.
  package var providerID: String?

  package init(version: KubernetesVersion) {
    self.version = version
  }
}

/// The control plane and its endpoint.
package struct ControlPlaneSpec: Sendable, Equatable {
  /// A load balancer or virtual address in front of the API servers; nil: nodes need none.
  package var endpoint: Endpoint?
  /// nil: API servers listen on the port of the endpoint.
  package var apiPort: Int?
  /// The Amazon EKS cluster that the hosts join; nil: the hosts run the control plane.
  @Boxed package var eks: EKSSpec?
  /// Further names and addresses for the API server's certificate.
  package var extraSANs: [String]
  /// Admission plugins to enable in addition to the default ones.
  package var admissionPlugins: [String]
  /// Admission plugins that stay off, even if they are on by default.
  package var disabledAdmissionPlugins: [String]
  /// The Pod Security level outside kube-system; nil restricts pods only before Kubernetes 1.22.
  package var podSecurity: PodSecurity?
  /// The directory of static pods on control-plane hosts; nil: none.
  package var staticPodPath: String?
  /// The service account token issuer; nil for the API's service name.
  package var tokenIssuer: String?
  /// Other issuers whose tokens stay valid.
  package var previousTokenIssuers: [String] = []
  package var apiServerFlags: FlagValues = [:]
  package var controllerManagerFlags: FlagValues = [:]
  package var scheduler = ComponentSettings()
  /// The virtual IP that keepalived assigns to a host with a ready API server; nil if there is
  /// none.
  package var virtualIP: IPAddress?
  /// The providers with which users and automation log in.
  package var oidc: [OIDCSpec] = []

  package init(
    endpoint: Endpoint? = nil,
    eks: EKSSpec? = nil,
    extraSANs: [String] = [],
    admissionPlugins: [String] = [],
    disabledAdmissionPlugins: [String] = [],
    podSecurity: PodSecurity? = nil
  ) {
    self.endpoint = endpoint
    self.eks = eks
    self.extraSANs = extraSANs
    self.admissionPlugins = admissionPlugins
    self.disabledAdmissionPlugins = disabledAdmissionPlugins
    self.podSecurity = podSecurity
  }

  /// The current and previous token issuers, as the file lists them.
  var tokenIssuers: [String] {
    get { (tokenIssuer.map { [$0] } ?? []) + previousTokenIssuers }
    set {
      tokenIssuer = newValue.first
      previousTokenIssuers = Array(newValue.dropFirst())
    }
  }

  /// The port that API servers listen on.
  package var port: Int { apiPort ?? endpoint?.port ?? Endpoint.defaultPort }
}

/// A level of Kubernetes' Pod Security Standards.
package enum PodSecurity: String, Sendable, CaseIterable {
  case restricted
  case baseline
  case privileged
}

/// A host name or address with a port: `1.1.1.1:6443`, `[fd00::1]:6443`.
package struct Endpoint: Sendable, Hashable, CustomStringConvertible {
  package var host: String
  package var port: Int
  package static let defaultPort = 6443
  package init(host: String, port: Int = defaultPort) {
    self.host = host
    self.port = port
  }
  package var description: String { "\(address?.host ?? host):\(port)" }
  package var url: String { "https://\(self)" }
  /// The host as an address; nil for a name.
  package var address: IPAddress? { IPAddress(host) }
}

package struct PKISpec: Sendable, Equatable {
  /// Five years: an unattended cluster keeps running.
  static let defaultHostHours: Int = 43_800

  package var algorithm: KeyAlgorithm
  /// The validity of CAs in hours.
  package var authorityHours: Int
  /// The validity of all other certificates in hours.
  package var leafHours: Int
  /// The validity of the hosts' certificates, if it differs from that of user certificates.
  package var hostHours: Int?
  /// A shorter lifetime, to test renewals.
  package var leafMinutes: Int?
  /// A directory with the user's own CAs (ca.crt, ca.key, …), absolute or relative to the spec.
  package var userAuthorities: String?
  package var requestSigner = RequestSigner.operator

  package init(
    algorithm: KeyAlgorithm = .ecdsaP256,
    authorityHours: Int = 87600,
    leafHours: Int = 8760,
    userAuthorities: String? = nil
  ) {
    self.algorithm = algorithm
    self.authorityHours = authorityHours
    self.leafHours = leafHours
    self.userAuthorities = userAuthorities
  }
}

package enum KeyAlgorithm: String, Sendable, CaseIterable, Codable {
  case rsa2048
  case rsa3072
  case rsa4096
  case ecdsaP256
  case ecdsaP384
}

/// How secrets are encrypted in etcd.
package struct SecretsEncryptionSpec: Sendable, Equatable {
  package var provider: EncryptionProvider
  package init(provider: EncryptionProvider = .secretbox) {
    self.provider = provider
  }
}

package enum EncryptionProvider: String, Sendable, CaseIterable, Codable {
  case aescbc
  case aesgcm
  case secretbox
  case identity
}

/// Limits of the API server's audit log.
package struct AuditSpec: Sendable, Equatable {
  /// The number of days to keep log files.
  package var maxAge: Int
  /// The number of log files to keep.
  package var maxBackup: Int
  /// The maximum size of a log file in MiB.
  package var maxSize: Int
  /// The user's policy, absolute or relative to the spec; nil: Kubewright's.
  package var policyFile: String?

  package init(maxAge: Int = 30, maxBackup: Int = 10, maxSize: Int = 100) {
    self.maxAge = maxAge
    self.maxBackup = maxBackup
    self.maxSize = maxSize
  }
}

package struct EtcdSpec: Sendable, Equatable {
  /// nil: the default of the Kubernetes minor.
  package var version: KubernetesVersion?
  package var snapshots: SnapshotSpec = SnapshotSpec()
  package var flags: FlagValues = [:]
}

/// The automatic snapshots of each etcd member.
package struct SnapshotSpec: Sendable, Equatable {
  /// The interval between snapshots, in hours.
  package var hours: Int = 12
  /// The number of snapshots to keep; with 0, only upgrades take a snapshot.
  package var keep: Int = 14
  /// A shell command that copies the snapshot `$1`.
  package var copy: String?
  /// Whether `copy` also runs for the shared state.
  package var copiesState: Bool = false
}

/// The sources of binaries, in the order in which they are tried.
package struct ArtifactsSpec: Sendable, Equatable {
  package enum Source: Sendable, Equatable {
    /// The projects' own download sites; files must match their published digests.
    case published
    /// A mirror with the same layout.
    case mirror(String)
    /// A directory of binaries, `ARCH/NAME` or `NAME`, and of image archives in `ARCH/images` or
    /// `images`.
    case directory(String)
    /// A file that `kubewright artifacts bundle` wrote, with binaries and images.
    case bundle(String)
    /// Builds from the distribution's source package on the operator's machine.
    case build
  }
  package var sources: [Source]
  /// The preferred method of delivering binaries to hosts; later cases are its fallbacks.
  package enum Delivery: String, Sendable, CaseIterable, Codable {
    case download
    case copy
    case upload
  }
  package var delivery = Delivery.download
  /// The port on which hosts copy binaries from each other; nil for the first free default port.
  package var relayPort: Int?
  /// See `Pins`.
  package var versions: [String: String]
  package var digests: [String: String]

  package init(
    sources: [Source] = [.published, .build],
    versions: [String: String] = [:],
    digests: [String: String] = [:]
  ) {
    self.sources = sources
    self.versions = versions
    self.digests = digests
  }
}

extension ClusterSpec {
  /// Converts a path in a spec to an absolute path.
  ///
  /// Relative paths start at the directory of the spec, `file`, not at the working directory. A
  /// leading `~/` stands for `home`.
  package static func resolved(_ path: String, besideSpec file: String, home: String) -> String {
    if path.hasPrefix("/") { return path }
    if path.hasPrefix("~/") { return home + path.dropFirst(1) }
    return file[...(file.lastIndex(of: "/") ?? file.startIndex)] + path
  }

  /// Returns the spec with absolute paths.
  package func resolvingPaths(besideSpec file: String, home: String) -> Self {
    resolvingPaths { Self.resolved($0, besideSpec: file, home: home) }
  }

  /// Returns the spec with each local path replaced.
  package func resolvingPaths(_ resolved: (String) -> String) -> Self {
    var spec = self
    if let service = maintenance.service {
      spec.maintenance.service?.identityFile = service.identityFile.map(resolved)
      spec.maintenance.service?.passphraseFile = service.passphraseFile.map(resolved)
    }
    spec.pki.userAuthorities = pki.userAuthorities.map(resolved)
    spec.offsite?.credentialsFile = offsite?.credentialsFile.map(resolved)
    spec.audit.policyFile = audit.policyFile.map(resolved)
    if let login = network.httpProxy?.login {
      spec.network.httpProxy?.login?.passwordFile = resolved(login.passwordFile)
    }
    for (index, provider) in controlPlane.oidc.enumerated() {
      spec.controlPlane.oidc[index].caFile = provider.caFile.map(resolved)
    }
    spec.controlPlane.eks?.hybrid?.certificates =
      controlPlane.eks?.hybrid?.certificates.map(resolved)
    spec.artifacts.sources = artifacts.sources.map { source in
      switch source {
      case .directory(let path): .directory(resolved(path))
      case .bundle(let path): .bundle(resolved(path))
      case .published, .mirror, .build: source
      }
    }
    spec.manifests = manifests.map { source in
      if case .path(let path) = source { .path(resolved(path)) } else { source }
    }
    spec.charts = charts.map { $0.resolvingPaths(resolved) }
    for index in registries.indices {
      spec.registries[index].caFile = registries[index].caFile.map(resolved)
      if let login = registries[index].login {
        spec.registries[index].login?.passwordFile = resolved(login.passwordFile)
      }
    }
    spec.hosts = hosts.map { $0.resolvingPaths(resolved) }
    for (index, group) in openGroups.enumerated() {
      spec.openGroups[index].template = group.template.resolvingPaths(resolved)
    }
    return spec
  }
}

extension HostSpec {
  fileprivate func resolvingPaths(_ resolved: (String) -> String) -> Self {
    var host: Self = self
    host.ssh?.identityFile = ssh?.identityFile.map(resolved)
    for (index, file) in system.files.enumerated() {
      host.system.files[index].from = file.from.map(resolved)
    }
    return host
  }
}
