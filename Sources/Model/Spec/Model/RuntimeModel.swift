// SPDX-License-Identifier: Apache-2.0

/// The keys under `spec.hosts[…].runtime`.
enum RuntimeModel {
  static let runtime: Field<HostSpec> = .group(
    "runtime",
    "The container runtime.",
    .defaulted("engine", \.runtime.engine, Choices.runtimeEngine, change: .needsReset) {
      "The kind of container runtime."
    },
    .optional(
      "version",
      \.runtime.version,
      .minorVersion,
      absent: "the minor of Kubernetes",
      change: .deferred(
        "The installed CRI-O gets a newer minor only together with the kubelet, and any"
          + " other after `kubewright reset --host`."
      )
    ) {
      "The minor version of CRI-O."
    },
    .optional(
      "crio",
      \.runtime.crio,
      .record(start: CRIOSpec(), crio),
      absent: "the defaults of its keys",
      change: .ofKeys
    ) { "How CRI-O is installed and configured." },
    SettingsModel.containerd,
    handlers,
    .defaulted("crictl", \.runtime.hasCrictl, .bool, change: .applied) {
      "Whether a worker gets `crictl`, which lists and inspects its containers."
    }
  )

  private static let crio: [Field<CRIOSpec>] = [
    .defaulted(
      "source",
      \.source,
      Choices.crioSource,
      change: .limited(
        "`host` on a node whose CRI-O Kubewright has installed; run `kubewright reset "
          + "--host` first.",
        otherwise: .keptByPackages
      )
    ) { "Where CRI-O comes from." },
    .group(
      "repository",
      "The package repository, if `source` is `repository`.",
      .optional(
        "url",
        \.repository.url,
        .repositoryURL,
        absent: "the CRI-O project's own, from CRI-O 1.28 on",
        change: .keptByPackages
      ) {
        "The URL of the packages. `MINOR` stands for CRI-O's minor, such as `v1.37`. yum and dnf "
          + "replace `$basearch`."
      },
      .optional(
        "key",
        \.repository.key,
        .publicKey,
        absent: "the repository's own signing key; required for apt if `url` is set",
        change: .applied
      ) {
        "The public key that signs the packages. For an upgrade, concatenate several keys"
          + ": the CRI-O project signs with a different key from CRI-O 1.32 on."
      }
    ),
    .defaulted("packages", \.packages, .distinct(.packageName, minimum: 1), change: .applied) {
      "The packages of CRI-O."
    },
    .defaulted("storageDriver", \.storageDriver, Choices.storageDriver, change: .needsReset) {
      "How images and containers are stored."
    },
    .defaulted("registries", \.registries, .distinct(.registry), change: .applied) {
      "Registries to search for unqualified image names, in this order."
    },
  ]

  private static let handlers: Field<HostSpec> = .defaulted(
    "handlers",
    \.runtime.handlers,
    .list(of: .record(start: HandlerSpec(name: "", type: .kata), handler), identity: \.name),
    change: .applied
  ) { "Additional runtimes for pods, each with a RuntimeClass of the same name." }

  private static let handler: [Field<HandlerSpec>] = [
    .required("name", \.name, .handlerName, change: .applied) {
      "The name that pods use as `runtimeClassName`."
    },
    .required("type", \.type, Choices.handlerType, change: .keptByPods) { "The kind of runtime." },
    .optional(
      "runtime",
      \.runtime,
      .hostPath(example: "/usr/bin/containerd-shim-kata-v2"),
      absent: "the one in `packages`; without them, Kubewright installs kata and gvisor",
      change: .keptByPods
    ) { "The binary that runs the pods." },
    .optional(
      "configuration",
      \.configuration,
      .hostPath(example: "/etc/kata-containers/configuration.toml"),
      absent: "the runtime's default",
      change: .keptByPods
    ) { "The runtime's configuration file on the host." },
    .defaulted("packages", \.packages, .distinct(.packageName), change: .applied) {
      "Packages to install for the runtime."
    },
    .optional(
      "overhead",
      \.overhead,
      .record(start: OverheadSpec(), overhead),
      absent: "250m and 320Mi for kata, 250m and 160Mi for clear-containers",
      change: .keptByPods
    ) { "The resources that each pod needs in addition to its containers." },
    .defaulted("kernel", \.kernel, Choices.handlerKernel, change: .nextRun) {
      "The kernel of its pods. `verify` compares it with the host's."
    },
  ]

  private static let overhead: [Field<OverheadSpec>] = [
    .optional("cpu", \.cpu, .quantity(example: "250m"), absent: "nothing", change: .applied) {
      "CPU."
    },
    .optional("memory", \.memory, .quantity(example: "160Mi"), absent: "nothing", change: .applied)
    { "Memory." },
  ]
}
