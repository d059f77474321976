// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// The keys under `spec.hosts`, `spec.hostDefaults` and `spec.groups`.
enum HostModel {
  static let start = HostSpec(name: "", ssh: nil, nodeIP: .unspecified, roles: [])

  static let hosts = Field<ClusterSpec>.required(
    "hosts",
    \.hosts,
    .list(of: .record(start: start, own + shared), minimum: 1),
    change: .applied
  ) { "The hosts and their roles." }
  .supplied(absent: "required without `hostsFrom`")

  static let hostsFrom = Field<ClusterSpec>.layer(
    "hostsFrom",
    HostsFrom.codec.shape,
    "A file with hosts, in addition to those in `hosts`."
  )

  static let defaults = Field<ClusterSpec>.layer(
    "hostDefaults",
    .hostKeys(sharedFields.map { $0.shape(start) }),
    "Keys that every host gets, unless its group or the host has them too."
  )

  static let groups = Field<ClusterSpec>.layer(
    "groups",
    .map(
      keys: groupName.shape,
      values: .hostKeys(sharedFields.map { $0.shape(start) } + [MaintenanceModel.joinShape])
    ),
    "Keys that several hosts share, by the name of their group. Mappings merge, lists replace, "
      + "and `null` removes what a host would inherit. A group of workers can also have "
      + "[`join`](#specgroupsnamejoin)."
  )

  static let groupName = Codec<String>.word(
    "a group's name",
    example: "storage",
    pattern: "^[A-Za-z0-9][A-Za-z0-9_-]*$",
    maximumLength: 63
  )

  /// The keys that are unique to each host, besides `ssh.address`.
  static let ownKeys = ["name", "nodeIP"]

  /// The keys of `hostDefaults` and of a group.
  static let sharedFields = [ssh(with: login)] + shared

  private static let own: [Field<HostSpec>] = [
    .required("name", \.name, .nodeName, change: .needsReset) {
      "The node's name. EC2 instances that join EKS have their private DNS name instead."
    },
    .layer("group", groupName.shape, "The group in `spec.groups` whose keys the host gets.") {
      _ = groupName.read($0, $1, &$2)
    },
    SSHShorthand.allowed(in: ssh(with: [address] + login)),
    .conditional(
      "nodeIP",
      \.nodeIPs,
      .perFamily(.address),
      none: PerFamily(.unspecified),
      absent: "[chosen once](hosts.md#addresses); on EC2 instances that join EKS, the address in "
        + "their metadata",
      change: .limited("Other IP families, or new addresses for all etcd members at once.")
    ) {
      "The address that the other hosts use. One of the host's interfaces must have it. "
        + "With a pair, the cluster has IPv4 and IPv6."
    },
  ]

  private static let shared = inherited.map(\.removable)

  private static let inherited: [Field<HostSpec>] = [
    .conditional(
      "roles",
      \.roles,
      Codec.list(of: Choices.role, minimum: 1, identity: \.rawValue).converted(
        to: { Set($0) },
        from: { roles in Role.allCases.filter(roles.contains) }
      ),
      none: [],
      absent: "required; with EKS, `[worker]`",
      change: .applied
    ) { "The roles of the host." },
    .optional(
      "nodeInterface",
      \.nodeInterface,
      Codec<String>.word(
        "a network interface's name",
        example: "eth1",
        pattern: "^[A-Za-z0-9_][A-Za-z0-9_.-]*$",
        maximumLength: 15
      ),
      absent: "any",
      change: .applied
    ) { "The network interface whose address the host gets if it has no `nodeIP`." },
    .optional("profile", \.profile, Choices.profile, absent: "detected", change: .needsReset) {
      "Where files are on the host."
    },
    RuntimeModel.runtime,
    SettingsModel.kubelet,
    .defaulted("labels", \.labels, .labels, change: .applied) { "Labels of the node." },
    SettingsModel.annotations,
    .defaulted(
      "taints",
      \.taints,
      .list(of: .taint, identity: { "\($0.key):\($0.effect.rawValue)" }),
      change: .applied
    ) { "Taints of the node, as `key=value:Effect`. Taints that others set are kept." },
    SystemModel.system,
  ]

  private static func ssh(with fields: [Field<SSHSpec>]) -> Field<HostSpec> {
    Field.optional(
      "ssh",
      \.ssh,
      .record(start: SSHSpec(address: ""), fields),
      absent: "the host is this machine",
      change: .nextRun
    ) {
      "How to connect to the host. In a host, `[USER@]ADDRESS[:PORT]` is short for these three keys."
    }
    .removable
  }

  private static let address = Field<SSHSpec>.required(
    "address",
    \.address,
    .sshAddress,
    change: .nextRun
  ) {
    "The host's address, or its name in ssh_config."
  }

  private static let login: [Field<SSHSpec>] = [
    .optional(
      "port",
      \.port,
      .integer(Ports.all, example: 22),
      absent: "from ssh_config, or 22",
      change: .nextRun
    ) {
      "The SSH port."
    },
    .optional("user", \.user, .sshUser, absent: "from ssh_config", change: .nextRun) {
      "The user to log in as: root, or a user with sudo access."
    },
    .optional(
      "identityFile",
      \.identityFile,
      .path("a private key's file", example: "~/.ssh/id_ed25519"),
      absent: "the agent and ssh_config",
      change: .nextRun
    ) { "The private key: a file, relative to this file." },
    .optional("hostKey", \.hostKey, .hostKey, absent: "known_hosts", change: .nextRun) {
      "[The host keys to accept](hosts.md#ssh-host-keys). The operator's known_hosts then has no "
        + "effect."
    },
    .optional("jump", \.jump, .jump, absent: "no jump", change: .nextRun) {
      "Jump hosts, as for ssh -J."
    },
  ]
}

extension Field {
  /// A key that is resolved before decoding: the spec's types hold only fully merged hosts.
  static func layer(
    _ key: String,
    _ shape: Shape,
    _ doc: String,
    check: @escaping @Sendable (YAMLNode, SpecPath, inout DecodingContext) -> Void = { _, _, _ in }
  ) -> Self {
    Self(
      key: key,
      isRequired: false,
      shape: { _ in
        FieldShape(key: key, doc: doc, presence: .optional("none"), shape: shape, change: .ofKeys)
      },
      read: { node, path, _, context in check(node, path, &context) },
      write: { _ in nil }
    )
  }

  /// The same key, which a file may lack because the reader can add it before decoding.
  fileprivate func supplied(absent: String) -> Self {
    Self(
      key: key,
      isRequired: isRequired,
      shape: { start in
        let field = shape(start)
        return FieldShape(
          key: key,
          doc: field.doc,
          presence: .optional(absent),
          shape: field.shape,
          change: field.change
        )
      },
      read: read,
      write: write
    )
  }

  /// The same key, for which a schema allows `null`.
  fileprivate var removable: Self {
    Self(
      key: key,
      isRequired: isRequired,
      shape: { start in
        var field = shape(start)
        field.isRemovable = true
        return field
      },
      read: read,
      write: write
    )
  }
}
