// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values
import YAML

/// Every key of cluster.yaml.
enum ClusterModel {
  static let apiVersion = "kubewright/v1alpha1"
  static let kind = "Cluster"

  /// What a file is read over: the defaults, and nothing where a file must say it.
  static let start = ClusterSpec(
    name: "",
    kubernetes: KubernetesSpec(version: .unspecified),
    controlPlane: ControlPlaneSpec(),
    hosts: []
  )

  static let form: Form<ClusterSpec> = .record(start: start, fields)

  /// The keys of the whole file.
  static var shapes: [FieldShape] { fields.map { $0.shape(start) } }

  static let fields: [Field<ClusterSpec>] = [
    .constant("apiVersion", apiVersion, "The version of this format."),
    .constant("kind", kind, "What the file describes."),
    .group(
      "metadata",
      "The cluster's metadata.",
      .required("name", \.name, .label) {
        "The cluster's name. Its state is in `.kubewright/NAME` beside this file."
      }
    ),
    .group(
      "spec",
      "The desired cluster.",
      kubernetes,
      LifecycleModel.upgrade,
      controlPlane,
      NetworkModel.network,
      pki,
      secretsEncryption,
      audit,
      LifecycleModel.etcd,
      artifacts,
      RegistryModel.registries,
      AddonsModel.addons,
      AddonsModel.manifests,
      ChartModel.charts,
      HostModel.defaults,
      HostModel.groups,
      HostModel.hosts,
      HostModel.hostsFrom
    ),
  ]

  static let version = Form<KubernetesVersion>.version(
    of: "Kubernetes",
    example: Catalog.standard.proven.description
  )

  private static let kubernetes: Field<ClusterSpec> = .group(
    "kubernetes",
    "The Kubernetes release.",
    .conditional(
      "version",
      \.kubernetes.version,
      version,
      none: .unspecified,
      absent: "required; with EKS, the newest patch of the cluster's minor"
    ) { "The release to install, or to upgrade to." },
    SettingsModel.featureGates,
    SettingsModel.cloudProvider
  )

  private static let controlPlane: Field<ClusterSpec> = .group(
    "controlPlane",
    "The control plane and how to reach it.",
    .optional(
      "endpoint",
      \.controlPlane.endpoint,
      .endpoint,
      absent: "nodes find the control planes by themselves"
    ) {
      "The load balancer or virtual address of the API, for nodes and users. Its port is 6443 by "
        + "default."
    },
    .optional(
      "apiPort",
      \.controlPlane.apiPort,
      .integer(Ports.all, example: Endpoint.defaultPort),
      absent: "the port of the endpoint, or 6443"
    ) { "The port on which the API servers listen." },
    AccessModel.virtualIP,
    AccessModel.oidc,
    .optional(
      "eks",
      \.controlPlane.eks,
      .record(start: EKSSpec(), EKSModel.fields),
      absent: "hosts of this file run the control plane"
    ) {
      "The Amazon EKS cluster that the hosts join as workers. `{}` finds it by the instances' "
        + "tags."
    },
    .defaulted("extraSANs", \.controlPlane.extraSANs, .distinct(.subjectAlternativeName)) {
      "Additional names and addresses in the API servers' certificates."
    },
    .defaulted("admissionPlugins", \.controlPlane.admissionPlugins, .distinct(.admissionPlugin)) {
      "Admission plugins to enable in addition to the default ones."
    },
    .defaulted(
      "disabledAdmissionPlugins",
      \.controlPlane.disabledAdmissionPlugins,
      .distinct(.admissionPlugin)
    ) {
      "Admission plugins to disable, also those that Kubewright enables itself, such as "
        + "DenyServiceExternalIPs from Kubernetes 1.25 on."
    },
    .optional(
      "podSecurity",
      \.controlPlane.podSecurity,
      Choices.podSecurity,
      absent: "`baseline` before Kubernetes 1.22, `privileged` from then on"
    ) {
      "What pods may do, except those in `kube-system` and in namespaces with a label that allows "
        + "more."
    },
    .optional(
      "staticPodPath",
      \.controlPlane.staticPodPath,
      .hostPath(example: "/etc/kubernetes/manifests"),
      absent: "kubelets run no static pods"
    ) { "A folder for manifests of static pods on control-plane hosts, such as kube-vip." },
    .optional(
      "tokenIssuer",
      \.controlPlane.tokenIssuer,
      .issuer,
      absent: "`https://kubernetes.default.svc.` and `network.dnsDomain`"
    ) {
      "The issuer in the tokens of service accounts. If it changes, pods lose access to the API "
        + "until they get new tokens, within an hour."
    },
    SettingsModel.apiServer,
    SettingsModel.controllerManager,
    SettingsModel.scheduler
  )

  private static let pki: Field<ClusterSpec> = .group(
    "pki",
    "Keys and certificates.",
    .defaulted("algorithm", \.pki.algorithm, Choices.keyAlgorithm) { "The algorithm of all keys." },
    .defaulted("authorityHours", \.pki.authorityHours, .integer(24...876_000)) {
      "How long certificate authorities are valid, in hours."
    },
    .defaulted("leafHours", \.pki.leafHours, .integer(1...876_000)) {
      "How long other certificates are valid, in hours. `up` renews them when a third of that "
        + "is left."
    },
    .optional("hostHours", \.pki.hostHours, .integer(1...876_000), absent: "leafHours counts") {
      SpecExample.hostHoursNote
    },
    // Clients of Kubernetes read a new certificate within five minutes, which must fit into a third.
    .optional("leafMinutes", \.pki.leafMinutes, .integer(20...60), absent: "leafHours counts") {
      "How long both kinds are valid in minutes instead, to try unattended renewal."
    },
    .optional(
      "userAuthorities",
      \.pki.userAuthorities,
      .path("a folder", example: "authorities"),
      absent: "Kubewright makes them"
    ) {
      "A folder with your own certificate authorities (`ca.crt`, `ca.key`, …), relative to "
        + "this file."
    },
    AccessModel.requestSigner
  )

  private static let secretsEncryption: Field<ClusterSpec> = .group(
    "secretsEncryption",
    "Encryption of secrets in etcd.",
    .defaulted("provider", \.secretsEncryption.provider, Choices.encryptionProvider) {
      "How new secrets are encrypted."
    }
  )

  private static let audit: Field<ClusterSpec> = .group(
    "audit",
    "The API server's audit logs that each control-plane host keeps.",
    .defaulted("maxAge", \.audit.maxAge, .integer(0...3650)) {
      "Days to keep old files; 0 keeps them forever."
    },
    .defaulted("maxBackup", \.audit.maxBackup, .integer(0...1000)) {
      "Number of old files; 0 keeps all."
    },
    .defaulted("maxSize", \.audit.maxSize, .integer(1...10240)) { "Size of a file in MiB." },
    SettingsModel.auditPolicy
  )

  private static let artifacts: Field<ClusterSpec> = .group(
    "artifacts",
    "The binaries that hosts need.",
    .defaulted(
      "sources",
      \.artifacts.sources,
      .list(of: .artifactSource, minimum: 1, identity: identity)
    ) { "Where binaries come from, in the order in which they are tried." },
    PinModel.versions,
    PinModel.digests,
    .defaulted("delivery", \.artifacts.delivery, Choices.delivery) {
      "How binaries reach the hosts. If that fails, the next way of this list is tried."
    },
    .optional(
      "relayPort",
      \.artifacts.relayPort,
      .integer(1...65535),
      absent: "the first free one from 10222 to 10229"
    ) {
      "The TCP port at which hosts copy binaries from each other."
    }
  )

  @Sendable private static func identity(_ source: ArtifactsSpec.Source) -> String {
    Form<ArtifactsSpec.Source>.artifactSource.write(source).flow
  }

  /// Where a key belongs that stands elsewhere, if it has one home only.
  static func home(of key: String) -> String? {
    var homes: [String] = []
    func search(_ fields: [FieldShape], in path: String) {
      if !path.isEmpty, fields.contains(where: { $0.key == key }) { homes.append(path) }
      // A stray `file` or `groups` is seldom meant for `hostsFrom`.
      for field in fields where field.key != HostModel.hostsFrom.key {
        let inner = path.isEmpty ? field.key : "\(path).\(field.key)"
        switch field.shape {
        case .record(let fields), .oneOrList(.record(let fields)): search(fields, in: inner)
        case .list(.record(let fields), _): search(fields, in: "\(inner)[…]")
        default: break
        }
      }
    }
    search(shapes, in: "")
    return homes.count == 1 ? homes.first : nil
  }
}
