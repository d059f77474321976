// SPDX-License-Identifier: Apache-2.0

import Values

/// The keys under `spec.hosts[…].system`.
enum SystemModel {
  static let system: Field<HostSpec> = .group(
    "system",
    "What the host needs besides Kubernetes. Removing an entry undoes it, and so does `reset`.",
    .defaulted("packages", \.system.packages, .distinct(package), change: .applied) {
      "Packages of the distribution. Those that the host had before are never removed."
    },
    .defaulted(
      "kernelModules",
      \.system.kernelModules,
      .distinct(module),
      change: .deferred(
        "A module that you remove stays loaded until `kubewright reboot`.",
        .removal
      )
    ) {
      "Kernel modules to load, now and at boot."
    },
    .defaulted(
      "sysctls",
      \.system.sysctls,
      .map(keys: sysctlName, values: sysctlValue),
      change: .applied
    ) {
      "Kernel settings, now and at boot."
    },
    .defaulted(
      "files",
      \.system.files,
      .list(of: .record(start: HostFileSpec(path: ""), file), identity: \.path),
      change: .applied
    ) {
      "Root-owned files. A file that they replace is restored when you remove the entry."
    },
    .defaulted(
      "hostAliases",
      \.system.hostAliases,
      .list(of: .record(start: HostAlias(ip: .unspecified, hostnames: []), alias)),
      change: .applied
    ) { "Lines for the host's `/etc/hosts`." },
    .defaulted(
      "swap",
      \.system.swap,
      .choice(of: "a policy for swap") { (policy: SwapPolicy) in
        switch policy {
        case .disable: "Kubewright turns swap off, even after a reboot."
        case .keep: "Swap stays as the host has it, and the kubelet gets `failSwapOn: false`."
        }
      },
      change: .applied
    ) { "What happens to the swap of a host with the role worker." },
    .defaulted("kubectl", \.system.hasKubectl, .bool, change: .applied) {
      "Whether the host gets `kubectl` of the cluster's release, without a kubeconfig."
    }
  )

  private static let alias: [Field<HostAlias>] = [
    .required("ip", \.ip, .address, change: .applied) { "The address." },
    .required("hostnames", \.hostnames, .distinct(hostname, minimum: 1), change: .applied) {
      "Its names."
    },
  ]

  private static let hostname = Codec<String>.word(
    "a host's name",
    example: "registry.example.com",
    pattern: "^[A-Za-z0-9][A-Za-z0-9._-]*$"
  )

  private static let file: [Field<HostFileSpec>] = [
    .required("path", \.path, filePath, change: .applied) { "The file's path on the host." },
    .optional(
      "from",
      \.from,
      .path("a file", example: "example.conf"),
      absent: "`content`",
      change: .applied
    ) {
      "The file to copy, relative to this file."
    },
    .optional("content", \.content, content, absent: "`from`", change: .applied) {
      "The file's text."
    },
    .optional("mode", \.mode, mode, absent: "`0644`, or `0600` for a secret", change: .applied) {
      "The file's permissions, in quotes."
    },
    .defaulted("secret", \.isSecret, .bool, change: .applied) {
      "Whether plans hide the contents. They always hide a file that looks like a secret."
    },
    .conditional("decrypt", \.decrypts, .bool, none: true, absent: "`true`", change: .applied) {
      "Whether the host gets the clear text, as a secret, if `from` is encrypted with SOPS."
    },
  ]

  /// A package name; apt removes a package whose name ends with a dash.
  private static let package = Codec<String>.word(
    "a package's name without a version",
    example: "nfs-common",
    pattern: "^[A-Za-z0-9]([A-Za-z0-9.+_-]*[A-Za-z0-9+])?$",
    maximumLength: 128
  )

  private static let module = Codec<String>.word(
    "a kernel module's name",
    example: "nvme_tcp",
    pattern: "^[A-Za-z0-9][A-Za-z0-9_-]*$",
    maximumLength: 64
  )

  /// In an interface name, a slash replaces a dot and `*` is a wildcard, as in sysctl.d(5).
  private static let sysctlName = Codec<String>.word(
    "a sysctl's name",
    example: "vm.max_map_count",
    pattern: "^([a-z]+\\.[A-Za-z0-9_-]+([./][A-Za-z0-9_-]+)*"
      + "|net\\.ipv[46]\\.(conf|neigh)\\.[A-Za-z0-9_*-]+\\.[a-z0-9_]+)$",
    maximumLength: 128
  )

  private static let sysctlValue = Codec<String>.text(
    "a number or a line of text",
    example: "262144",
    pattern: "^[!-~]([ -~]*[!-~])?$",
    mayBeNumber: true
  ) { (text) throws(ParseError) in
    if ["true", "false"].contains(text.lowercased()) {
      throw ParseError("must be 1 or 0, not \(text)")
    }
    let words = text.split { $0 == " " || $0 == "\t" }.joined(separator: " ")
    return !words.isEmpty && words.utf8.allSatisfy { $0 >= 0x20 && $0 < 0x7F } ? words : nil
  }

  private static let filePath = Codec<String>.word(
    "the absolute path of a file, without `..`",
    example: "/etc/example.conf",
    pattern: "^(/\\.?[A-Za-z0-9_+@:=-][A-Za-z0-9._+@:=-]*)+$",
    maximumLength: 1024
  )

  private static let content = Codec<String>.text(
    "a text",
    example: "enabled=1",
    pattern: "^[^\\u0000]*$",
    maximumLength: Limit.smallFile.most
  ) { $0.utf8.contains(0) ? nil : $0 }

  private static let mode = Codec<FileMode>.text(
    "an octal mode",
    example: "0755",
    pattern: "^0?[0-7]{3}$"
  ) { text in
    (3...4).contains(text.count) ? FileMode(text).flatMap { $0.bits <= 0o777 ? $0 : nil } : nil
  }
}
