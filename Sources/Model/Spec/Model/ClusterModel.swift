// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values
import YAML

/// Every key of cluster.yaml.
enum ClusterModel {
  static let apiVersion = "kubewright/v1alpha1"
  static let kind = "Cluster"

  /// The initial value for decoding: the defaults, with empty values for required keys.
  static let start = ClusterSpec(
    name: "",
    kubernetes: KubernetesSpec(version: .unspecified),
    controlPlane: ControlPlaneSpec(),
    hosts: []
  )

  static let codec: Codec<ClusterSpec> = .record(start: start, fields)

  /// The keys of the whole file.
  static var shapes: [FieldShape] { fields.map { $0.shape(start) } }

  static let fields: [Field<ClusterSpec>] = [
    .constant("apiVersion", apiVersion, "The version of this format."),
    .constant("kind", kind, "What the file describes."),
    .layer(
      BaseSpecs.key,
      BaseSpecs.codec.shape,
      "[Base specs](environments.md) that this file changes, relative to this file. Later ones "
        + "override earlier ones."
    ) { node, path, context in
      context.error(path, at: node.position, "works only in a spec that is read from a file")
    },
    .group(
      "metadata",
      "The cluster's metadata.",
      .required("name", \.name, .label, change: .refused("Restore the name.")) {
        "The cluster's name. Its state is in `.kubewright/NAME` beside this file."
      }
    ),
    .group(
      "spec",
      "The desired cluster.",
      kubernetes,
      LifecycleModel.upgrade,
      MaintenanceModel.maintenance,
      controlPlane,
      NetworkModel.network,
      PKIModel.pki,
      PKIModel.secretsEncryption,
      audit,
      LifecycleModel.etcd,
      OffsiteModel.offsite,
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

  static let version = Codec<KubernetesVersion>.version(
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
      absent: "required; with EKS, the newest patch of the cluster's minor",
      change: .limited("An older minor; restore a backup.")
    ) { "The release to install, or to upgrade to." },
    SettingsModel.featureGates,
    SettingsModel.cloudProvider,
    SettingsModel.providerID
  )

  private static let controlPlane: Field<ClusterSpec> = .group(
    "controlPlane",
    "The control plane and how to reach it.",
    .optional(
      "endpoint",
      \.controlPlane.endpoint,
      .endpoint,
      absent: "nodes find the control planes by themselves",
      change: .limited("An endpoint that does not reach the API.", otherwise: .keptByKubeconfigs)
    ) {
      "The load balancer or virtual address of the API, for nodes and users. Its port is 6443 by "
        + "default."
    },
    .optional(
      "apiPort",
      \.controlPlane.apiPort,
      .integer(Ports.all, example: Endpoint.defaultPort),
      absent: "the port of the endpoint, or 6443",
      change: .limited(
        "A port that the load balancer does not forward to.",
        otherwise: .keptByKubeconfigs
      )
    ) { "The port on which the API servers listen." },
    AccessModel.virtualIP,
    AccessModel.oidc,
    .optional(
      "eks",
      \.controlPlane.eks,
      .record(start: EKSSpec(), EKSModel.fields),
      absent: "hosts of this file run the control plane",
      change: .refused("Run `kubewright reset` first.")
    ) {
      "The Amazon EKS cluster that the hosts join as workers. `{}` finds it by the instances' "
        + "tags."
    },
    .defaulted(
      "extraSANs",
      \.controlPlane.extraSANs,
      .distinct(.subjectAlternativeName),
      change: .deferred(
        "Certificates keep a name that you remove until `kubewright certs renew`.",
        .removal
      )
    ) {
      "Additional names and addresses in the API servers' certificates."
    },
    .defaulted(
      "admissionPlugins",
      \.controlPlane.admissionPlugins,
      .distinct(.admissionPlugin),
      change: .applied
    ) {
      "Admission plugins to enable in addition to the default ones."
    },
    .defaulted(
      "disabledAdmissionPlugins",
      \.controlPlane.disabledAdmissionPlugins,
      .distinct(.admissionPlugin),
      change: .applied
    ) {
      "Admission plugins to disable, also those that Kubewright enables itself, such as "
        + "DenyServiceExternalIPs from Kubernetes 1.25 on."
    },
    .optional(
      "podSecurity",
      \.controlPlane.podSecurity,
      Choices.podSecurity,
      absent: "`baseline`; see [existing clusters](settings.md#defaults-of-existing-clusters)",
      change: .deferred("Running pods are checked only when they are created again.")
    ) {
      "What pods may do, except those in `kube-system` and in namespaces with a label that allows "
        + "more."
    },
    .optional(
      "staticPodPath",
      \.controlPlane.staticPodPath,
      .hostPath(example: "/etc/kubernetes/manifests"),
      absent: "kubelets run no static pods",
      change: .applied
    ) { "A directory for manifests of static pods on control-plane hosts, such as kube-vip." },
    .conditional(
      "tokenIssuer",
      \.controlPlane.tokenIssuers,
      .oneOrList(of: Codec<String>.issuer),
      none: [],
      absent: "`https://kubernetes.default.svc.` and `network.dnsDomain`",
      change: .limited(
        "A value that lacks the current issuer; [list both](settings.md#another-issuer-of-tokens)."
      )
    ) {
      "The issuer in service account tokens. Further issuers in a list are accepted too."
    },
    SettingsModel.apiServer,
    SettingsModel.controllerManager,
    SettingsModel.scheduler
  )

  private static let audit: Field<ClusterSpec> = .group(
    "audit",
    "The API server's audit logs that each control-plane host keeps.",
    .defaulted("maxAge", \.audit.maxAge, .amount(0...3650, .days, example: "30d"), change: .applied)
    {
      "Days to keep old files; 0 keeps them forever."
    },
    .defaulted("maxBackup", \.audit.maxBackup, .integer(0...1000), change: .applied) {
      "Number of old files; 0 keeps all."
    },
    .defaulted(
      "maxSize",
      \.audit.maxSize,
      .amount(1...10240, .mebibytes, example: "1Gi"),
      change: .applied
    ) {
      "Size of a file in MiB."
    },
    SettingsModel.auditPolicy
  )

  private static let artifacts: Field<ClusterSpec> = .group(
    "artifacts",
    "The binaries that hosts need.",
    .defaulted(
      "sources",
      \.artifacts.sources,
      .list(of: .artifactSource, minimum: 1, identity: identity),
      change: .applied
    ) { "Where binaries come from, in the order in which they are tried." },
    PinModel.versions,
    PinModel.digests,
    .defaulted("delivery", \.artifacts.delivery, Choices.delivery, change: .nextRun) {
      "How binaries reach the hosts. If that fails, the next method in this list is tried."
    },
    .optional(
      "relayPort",
      \.artifacts.relayPort,
      .integer(1...65535),
      absent: "the first free one from 10222 to 10229",
      change: .nextRun
    ) {
      "The TCP port at which hosts copy binaries from each other."
    }
  )

  @Sendable private static func identity(_ source: ArtifactsSpec.Source) -> String {
    Codec<ArtifactsSpec.Source>.artifactSource.write(source).flow
  }

  /// Returns the correct location of a misplaced key, if there is only one.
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
