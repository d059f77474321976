// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// The keys `spec.maintenance` and `spec.groups.NAME.join`.
enum MaintenanceModel {
  static let joinKey: String = "join"

  static let join: Codec<OpenGroup> = .record(start: OpenGroup(), joinFields)

  static let joinShape: FieldShape = Field<HostSpec>.layer(
    joinKey,
    join.shape,
    "Lets machines [join the group on their own](open-groups.md)."
  ).shape(HostModel.start)

  private static let joinFields: [Field<OpenGroup>] = [
    .required(
      "networks",
      \.networks,
      .list(of: .network(example: "10.0.1.0/24"), minimum: 1, identity: \.description),
      change: .nextRun
    ) { "The networks in which new machines must have their addresses." },
    .required("max", \.maximum, .integer(0...5000, example: 10), change: .applied) {
      "The maximum number of members; no further machines are admitted."
    },
    .defaulted(
      "removeAfter",
      \.removeAfter,
      .amount(1...43200, .minutes, example: "2h"),
      change: .nextRun
    ) {
      "Minutes without a heartbeat after which a member is removed."
    },
    .conditional(
      "authorizedKeys",
      \.authorizedKeys,
      .distinct(publicKey),
      none: [],
      absent: "the public key of `ssh.identityFile`",
      change: .nextRun
    ) { "The SSH keys that the user data authorizes, besides that of `maintenance.service`." },
    .optional(
      "providerID",
      \.providerID,
      .command(example: "echo metal://$(cat /etc/machine-id)"),
      absent: "that of `kubernetes.providerID` or `kubernetes.cloudProvider`",
      change: .nextRun
    ) { "Runs on each machine, and prints the provider ID for a cloud's controller." },
  ]

  static let publicKey: Codec<String> = .text(
    "a public SSH key",
    example: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
    pattern: "^[a-z0-9@.-]+[ \\t]+[A-Za-z0-9+/=]+([ \\t].*)?\\s*$",
    maximumLength: 4096
  ) { (text) throws(ParseError) in
    if case .key(let key)? = HostKeyRule(text) { return key }
    try SSHSyntax.explainKey(text)
    return nil
  }

  static let maintenance: Field<ClusterSpec> = .group(
    "maintenance",
    "The [unattended service](maintenance.md), `kubewright maintain`.",
    .optional(
      "patches",
      \.maintenance.patches,
      .record(start: PatchSpec(), patches),
      absent: "only `up` changes the release",
      change: .applied
    ) { "Installs new patch releases of the running minor, and reboots hosts that need it." },
    .optional(
      "service",
      \.maintenance.service,
      .record(start: MaintenanceServiceSpec(), service),
      absent: "you run the service on a machine of your choice",
      change: .applied
    ) { "Installs the service on a control plane, which then has the keys of the CAs." }
  )

  private static let window: Codec<WeeklyWindow> = .text(
    "days and hours in UTC, of at least 30 minutes",
    example: "Sat,Sun 02:00-06:00",
    pattern: "^[^0-9]+[0-9]"
  ) { (text) throws(ParseError) in try WeeklyWindow.parse(text) }

  private static let patches: [Field<PatchSpec>] = [
    .required("window", \.window, window, change: .applied) {
      "When an upgrade or a reboot may start. Days can also be `Mon-Fri` or `daily`. "
        + "`Sat 22:00-04:00` ends on Sunday."
    },
    .defaulted("minimumAge", \.minimumAge, .amount(0...365, .days, example: "7d"), change: .applied)
    {
      "Days from when the service first sees a release until it installs the release."
    },
    .defaulted("reboot", \.reboots, .bool, change: .applied) {
      "Whether to reboot hosts whose updates need it."
    },
  ]

  private static let service: [Field<MaintenanceServiceSpec>] = [
    .required("host", \.host, .nodeName, change: .applied) { "The name of a control plane." },
    .optional(
      "identityFile",
      \.identityFile,
      .path("a private key's file", example: "maintenance.key"),
      absent: "Kubewright makes a key, and authorizes it on all hosts",
      change: .applied
    ) { "An SSH key without a passphrase that all hosts accept. The host gets a copy." },
    .optional(
      "passphraseFile",
      \.passphraseFile,
      .path("a file", example: "passphrase"),
      absent: "`up` shares the state, and the host gets the state's key",
      change: .applied
    ) { "The passphrase of the shared state. The host gets a copy." },
  ]
}
