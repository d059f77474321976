// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// The keys that pass settings to components, under the components' own setting names.
enum SettingsModel {
  static let featureGates: Field<ClusterSpec> = .defaulted(
    "featureGates",
    \.kubernetes.featureGates,
    .featureGates,
    change: .applied
  ) { "Feature gates for all Kubernetes components; with EKS, for the kubelets." }

  static let cloudProvider: Field<ClusterSpec> = .defaulted(
    "cloudProvider",
    \.kubernetes.cloudProvider,
    .choice(of: "a cloud provider") { (provider: CloudProvider) in
      switch provider {
      case .none: "No cloud provider."
      case .external: "New nodes wait for a cloud controller manager, which you install."
      case .aws: "Like `external`, and each node gets its EC2 provider ID from cloud-init."
      case .hetzner: "Like `external`, and each node gets its Hetzner provider ID from cloud-init."
      }
    },
    change: .deferred(
      "Existing nodes neither get nor lose the taint "
        + "`node.cloudprovider.kubernetes.io/uninitialized=true:NoSchedule`. Add it with "
        + "`kubectl taint` once the cloud's controller runs, so that it initializes them."
    )
  ) { "The cloud provider, which gives nodes the addresses and labels of their cloud." }

  static let providerID: Field<ClusterSpec> = .optional(
    "providerID",
    \.kubernetes.providerID,
    .command(example: "echo metal://$(cat /etc/machine-id)"),
    absent: "that of `cloudProvider`, if any",
    change: .deferred("A node that has a provider ID keeps it until `kubewright reset --host`.")
  ) {
    "Runs as root on each node, and prints its provider ID. A host's `kubelet.flags.provider-id` "
      + "and a group's `join.providerID` take precedence."
  }

  static let apiServer: Field<ClusterSpec> = .group(
    "apiServer",
    "Settings of kube-apiserver.",
    flags(
      \.controlPlane.apiServerFlags,
      of: .flags(.apiServer),
      example: ["event-ttl": "2h"],
      change: .applied
    )
  )

  static let controllerManager: Field<ClusterSpec> = .group(
    "controllerManager",
    "Settings of kube-controller-manager.",
    flags(
      \.controlPlane.controllerManagerFlags,
      of: .flags(.controllerManager),
      example: ["node-monitor-grace-period": "60s"],
      change: .applied
    )
  )

  static let scheduler: Field<ClusterSpec> = .group(
    "scheduler",
    "Settings of kube-scheduler.",
    flags(
      \.controlPlane.scheduler.flags,
      of: .flags(.scheduler),
      example: ["v": 2],
      change: .applied
    ),
    .defaulted(
      "config",
      \.controlPlane.scheduler.config,
      .configuration(
        "fields of KubeSchedulerConfiguration",
        of: .scheduler,
        example: ["parallelism": 8]
      ),
      change: .applied
    ) { "Its configuration, such as `profiles`, from Kubernetes 1.25 on." }
  )

  static let etcdFlags = flags(
    \ClusterSpec.etcd.flags,
    of: .etcdFlags,
    example: ["snapshot-count": 5000],
    change: .applied
  )

  static let auditPolicy: Field<ClusterSpec> = .optional(
    "policyFile",
    \.audit.policyFile,
    .path("a file", example: "audit.yaml"),
    absent: "who did what, without the contents of secrets",
    change: .applied
  ) { "The audit policy, which selects the requests to log: a file, relative to this file." }

  static let proxyConfig: Field<ClusterSpec> = .defaulted(
    "config",
    \.network.proxyConfig,
    .configuration(
      "fields of KubeProxyConfiguration",
      of: .kubeProxy,
      example: ["ipvs": ["strictARP": true]]
    ),
    change: .applied
  ) { "Additional configuration fields." }

  static let httpProxy: Field<ClusterSpec> = .optional(
    "httpProxy",
    \.network.httpProxy,
    .record(start: HTTPProxySpec(url: ""), httpProxyFields),
    absent: "the hosts' own settings",
    change: .applied
  ) { "The proxy through which hosts download packages and images." }

  private static let httpProxyFields: [Field<HTTPProxySpec>] = [
    .required("url", \.url, .proxyURL, change: .applied) { "The proxy, for HTTP and HTTPS." },
    .optional(
      "login",
      \.login,
      .record(start: RegistryCredentials(), proxyLogin),
      absent: "none",
      change: .applied
    ) {
      "How hosts log in to the proxy."
    },
    .defaulted("noProxy", \.noProxy, .distinct(.proxyException), change: .applied) {
      "Destinations that hosts reach directly, in addition to the cluster and their own subnet."
    },
  ]

  private static let proxyLogin: [Field<RegistryCredentials>] = [
    .required("username", \.username, .registryUser, change: .applied) { "The user." },
    .required(
      "passwordFile",
      \.passwordFile,
      .path("a file", example: "proxy.password"),
      change: .applied
    ) {
      "A file that holds only the password, relative to this file."
    },
  ]

  /// The settings that a kubelet reads only when it creates a pod, or its node.
  private static let keptKubeletFields: [String] = [
    "clusterDNS", "resolvConf", "podPidsLimit", "seccompDefault", "cpuCFSQuota",
    "cpuCFSQuotaPeriod", "singleProcessOOMKill", "providerID",
  ]
  private static let keptKubeletFlags: [String] = [
    "cluster-dns", "resolv-conf", "pod-max-pids", "seccomp-default", "cpu-cfs-quota",
    "cpu-cfs-quota-period", "provider-id",
  ]
  private static let keptByNodes: String =
    "Running pods keep their DNS settings, limits and seccomp profile until `kubewright reboot`, "
    + "and a node its provider ID until `kubewright reset --host`."

  static let kubelet: Field<HostSpec> = .group(
    "kubelet",
    "Settings of the kubelet.",
    .defaulted(
      "config",
      \.kubelet.config,
      .configuration(
        "fields of KubeletConfiguration",
        of: .kubelet,
        example: ["containerLogMaxSize": "50Mi"]
      ),
      change: .deferred(keptByNodes, .settings(keptKubeletFields))
    ) { "Additional configuration fields." },
    flags(
      \.kubelet.flags,
      of: .flags(.kubelet),
      example: ["v": 2],
      change: .deferred(keptByNodes, .settings(keptKubeletFlags))
    )
  )

  static let annotations: Field<HostSpec> = .defaulted(
    "annotations",
    \.annotations,
    .map(keys: .annotationKey, values: .annotationValue),
    change: .applied
  ) { "Annotations of the node. Annotations that others set are kept." }

  static let containerd: Field<HostSpec> = .group(
    "containerd",
    "Settings of containerd.",
    .defaulted(
      "source",
      \.runtime.containerd.source,
      Choices.containerdSource,
      change: .limited("Switching back to `distribution`; run `kubewright reset --host` first.")
    ) {
      "Where containerd and runc come from."
    },
    .optional(
      "root",
      \.runtime.containerd.root,
      .hostPath(example: "/data/containerd"),
      absent: "the host's, usually `/var/lib/containerd`",
      change: .limited(
        "Another directory on a node; run `kubewright reset --host` first.",
        otherwise: .deferred(
          "If you remove the key, the directory stays in use until `kubewright reset --host`.",
          .removal
        )
      )
    ) { "The directory for images and containers." },
    .defaulted(
      "config",
      \.runtime.containerd.config,
      .configuration("tables and keys of config.toml", example: ["debug": ["level": "warn"]]),
      change: .deferred(
        "Running pods keep their container settings until `kubewright reboot`.",
        .settings(["plugins"])
      )
    ) { "Additional containerd configuration, in config version 2." }
  )

  private static func flags<Root>(
    _ target: any WritableKeyPath<Root, FlagValues> & Sendable,
    of names: SettingNames,
    example: JSONValue,
    change: KeyChangeEffect
  ) -> Field<Root> {
    .defaulted("flags", target, .flags(of: names, example: example), change: change) {
      "More flags, without their dashes."
    }
  }
}

extension Codec where Value == String {
  private static let proxyPattern = Pattern(
    "^https?://([A-Za-z0-9._-]+|\\[[0-9A-Fa-f:]+\\])(:[0-9]{1,5})?/?$"
  )

  fileprivate static var proxyURL: Self {
    text("a proxy's URL", example: "http://proxy.example.com:3128", pattern: proxyPattern.text) {
      (text) throws(ParseError) in
      guard !text.contains("@") else {
        throw ParseError(
          "has a user or a password, and the spec must not contain secrets: set httpProxy.login"
        )
      }
      return proxyPattern.matches(text) ? text : nil
    }
  }

  fileprivate static var proxyException: Self {
    word(
      "one name, domain, address or network",
      example: ".example.com",
      pattern: "^[A-Za-z0-9.*_:/-]+$"
    )
  }

  fileprivate static var annotationKey: Self {
    text(
      "an annotation's key",
      example: "example.com/rack",
      pattern: "^(\(TextFormat.subdomainPattern)/)?\(TextFormat.qualifiedPattern)$",
      maximumLength: 317
    ) { (text) throws(ParseError) in
      guard !text.hasPrefix("kubewright/") else {
        throw ParseError("is Kubewright's own annotation")
      }
      return NameSyntax.isKey(text) ? text : nil
    }
  }

  fileprivate static var annotationValue: Self {
    text("text", example: "north", pattern: "", maximumLength: 65536) { $0 }
  }
}
