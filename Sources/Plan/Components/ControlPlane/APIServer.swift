// SPDX-License-Identifier: Apache-2.0

import Catalog
import PKI
import Resources
import Spec
import Values

/// The API server, hardened according to the CIS benchmark for its version.
///
/// It serves only TLS, and clients need a certificate or token.
package enum APIServer: Component {
  package static let name = "kube-apiserver"
  /// The file with the keys that verify service account tokens.
  package static let tokenKeysPath = "\(Layout.pki)/sa.pub"

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isControlPlane else { return [] }
    let binary = try context.binary(name, reason: "The API server.")
    let credentials = try CertificateFiles.apiServer(context)
    let files =
      try CertificateFiles.trustedByAPIServer(context)
      + [AuditPolicy.file(context), SecretsEncryption.file(context)]
      + (try Authentication.files(context)) + PodSecurityDefaults.files(context)
    let unit = try unitFile(context)
    let base: [Resource] =
      CertificateFiles.directories(context) + [
        ProtectedData.auditLogs.resource,
        CertificateFiles.clusterCA(context),
      ]
    return base.staged(.prepare)
      + ([binary] + credentials.files + files + [.file(unit)]
      + AdoptionLeftovers.pod(of: name, context) + [
        .unit(
          Unit(
            name: "\(name).service",
            dependsOn: (credentials.read + files
              + [CertificateFiles.clusterCA(context), binary, .file(unit)]).dependencies,
            follows: credentials.followed.dependencies,
            startTimeout: 120,
            reason: "The API server runs, now and after a reboot."
          )
        )
      ]).staged(.controlPlane)
  }

  /// Returns the resources that a certificate renewal needs.
  ///
  /// The CA files are included only to detect an outdated state directory; they are not changed.
  package static func renewable(_ context: HostContext) throws -> [StagedResource] {
    guard context.isControlPlane else { return [] }
    return try [CertificateFiles.clusterCA(context)].staged(.prepare)
      + CertificateFiles.otherAuthorities(context).staged(.controlPlane)
      + CertificateFiles.apiServer(context).renewable(for: name, in: .controlPlane)
  }

  /// Returns the unit file.
  ///
  /// During an outage, an existing unit that lists all etcd members is kept, to avoid restarting an
  /// API server that the cluster may need.
  private static func unitFile(_ context: HostContext) throws -> File {
    func render(_ urls: [String]) throws -> File {
      try unit(context, etcd: urls).serverFile(
        context,
        reason: "Starts the API server; `kubewright explain` explains each flag."
      )
    }
    var file = try render(EtcdServers.urls(context))
    if context.hasOutage { file.previous = [try render(EtcdServers.all(context)).content] }
    return file
  }

  private static func unit(_ context: HostContext, etcd: [String]) throws -> UnitFile {
    let flags =
      addresses(context) + identity(context) + authority(context) + storage(context, etcd)
      + tokens(context) + logging(context) + services(context) + DualStack.flags(context)
    let user = UserSettings(context).flags(of: .apiServer)
    let arguments = try Arguments(.apiServer, at: context.minor, flags, user: user)
    return UnitFile(
      name: "\(name).service",
      description: "Kubernetes API server",
      after: ["network.target", "etcd.service"],
      command: ["\(Layout.binaries)/\(name)"] + arguments.words,
      service: [("Type", "notify")] + UnitFile.alwaysRestarted
        + [
          ("LimitNOFILE", "65536"), ("TimeoutStartSec", UnitFile.noLimit),
          // The API server stops listening at once, but then waits a minute for watches, which
          // never end.
          ("TimeoutStopSec", "5"),
        ] + UnitFile.confined
        + [("CapabilityBoundingSet", "CAP_NET_BIND_SERVICE")]
    )
  }

  private static func addresses(_ context: HostContext) -> [Flag] {
    [
      .set("advertise-address", context.host.nodeIP.description),
      .set("bind-address", context.cluster.network.hasIPv6 ? "::" : "0.0.0.0"),
      .set("secure-port", String(context.cluster.controlPlane.port)),
      .ifKnown("insecure-port", "0"),
      .set("endpoint-reconciler-type", "lease"),
      .set("request-timeout", "60s"),
      .set("profiling", "false"),
    ]
  }

  /// Certificates, and connections to kubelets and extension servers.
  private static func identity(_ context: HostContext) -> [Flag] {
    [
      .set("tls-cert-file", "\(Layout.pki)/apiserver.crt"),
      .set("tls-private-key-file", "\(Layout.pki)/apiserver.key"),
      .set("tls-min-version", TLSPolicy.minimumVersion),
      .set("tls-cipher-suites", TLSPolicy.cipherSuites.joined(separator: ",")),
      .ifKnown("kubelet-https", "true"),
      .set("kubelet-certificate-authority", "\(Layout.pki)/ca.crt"),
      .set("kubelet-client-certificate", "\(Layout.pki)/apiserver-kubelet-client.crt"),
      .set("kubelet-client-key", "\(Layout.pki)/apiserver-kubelet-client.key"),
      .set(
        "kubelet-preferred-address-types",
        (context.cluster.kubeletAddressTypes + ["Hostname"]).joined(separator: ",")
      ),
      .set("proxy-client-cert-file", "\(Layout.pki)/front-proxy-client.crt"),
      .set("proxy-client-key-file", "\(Layout.pki)/front-proxy-client.key"),
      .set("requestheader-client-ca-file", "\(Layout.pki)/front-proxy-ca.crt"),
      .set("requestheader-allowed-names", "front-proxy-client"),
      .set("requestheader-username-headers", "X-Remote-User"),
      .set("requestheader-group-headers", "X-Remote-Group"),
      .set("requestheader-extra-headers-prefix", "X-Remote-Extra-"),
      .set("enable-aggregator-routing", "true"),
    ]
  }

  /// Authentication, authorization and admission.
  private static func authority(_ context: HostContext) -> [Flag] {
    let disabled = Admission.disabled(context.cluster)
    let tokens: [Flag] =
      context.cluster.openGroups.isEmpty ? [] : [.set("enable-bootstrap-token-auth", "true")]
    return Authentication.flags(context) + tokens + [
      .set("client-ca-file", "\(Layout.pki)/ca.crt"),
      .set("authorization-mode", "Node,RBAC"),
      .set("enable-admission-plugins", Admission.plugins(context.cluster).joined(separator: ",")),
      .set("allow-privileged", "true"),
    ] + PodSecurityDefaults.flags(context)
      + (disabled.isEmpty
        ? [] : [.set("disable-admission-plugins", disabled.joined(separator: ","))])
  }

  private static func storage(_ context: HostContext, _ urls: [String]) -> [Flag] {
    [
      .set("etcd-servers", urls.joined(separator: ",")),
      .set("etcd-cafile", "\(Layout.pki)/etcd/ca.crt"),
      .set("etcd-certfile", "\(Layout.pki)/apiserver-etcd-client.crt"),
      .set("etcd-keyfile", "\(Layout.pki)/apiserver-etcd-client.key"),
      .set(Catalog.standard.fact(.encryptionFlag, at: context.minor), Layout.encryption),
    ]
  }

  private static func tokens(_ context: HostContext) -> [Flag] {
    let issuers: [Flag] = context.cluster.tokenIssuers.map {
      .repeated("service-account-issuer", $0)
    }
    let bound: [Flag] =
      issuers + [
        .set("service-account-signing-key-file", "\(Layout.pki)/sa.key"),
        .ifKnown("service-account-extend-token-expiration", "false"),
      ]
    let always: [Flag] = [
      .set("service-account-key-file", tokenKeysPath),
      .set("service-account-lookup", "true"),
    ]
    // The flags in `bound` are set only if `--api-audiences` exists. In 1.11 the issuer and signing
    // key flags need an alpha feature gate, and in 1.12 audiences do not default to the issuer.
    let hasAudiences = Catalog.standard.has(
      flag: "api-audiences",
      of: .apiServer,
      at: context.minor
    )
    return always + (hasAudiences ? bound : [])
  }

  private static func logging(_ context: HostContext) -> [Flag] {
    let audit = SwitchLimits.audit(context)
    return [
      .set("audit-policy-file", Layout.auditPolicy),
      .set("audit-log-path", "\(Layout.auditLogs)/audit.log"),
      .set("audit-log-maxage", String(audit.maxAge)),
      .set("audit-log-maxbackup", String(audit.maxBackup)),
      .set("audit-log-maxsize", String(audit.maxSize)),
    ]
  }

  private static func services(_ context: HostContext) -> [Flag] {
    let network = context.cluster.network
    return [
      .set("service-cluster-ip-range", network.serviceCIDRs.description),
      .set(
        "service-node-port-range",
        "\(network.nodePorts.lowerBound)-\(network.nodePorts.upperBound)"
      ),
    ]
  }
}
