// SPDX-License-Identifier: Apache-2.0

/// The keys `spec.pki` and `spec.secretsEncryption`.
enum PKIModel {
  static let pki: Field<ClusterSpec> = .group(
    "pki",
    "Keys and certificates.",
    .defaulted(
      "algorithm",
      \.pki.algorithm,
      Choices.keyAlgorithm,
      change: .deferred(
        "Existing keys stay until `kubewright certs rotate-ca` and `kubewright tokens "
          + "rotate-key`."
      )
    ) { "The algorithm of new keys." },
    .defaulted(
      "authorityHours",
      \.pki.authorityHours,
      .amount(24...876_000, .hours, example: "10y"),
      change: .deferred("Existing CAs stay until `kubewright certs rotate-ca`.")
    ) {
      "How long certificate authorities are valid, in hours."
    },
    .defaulted(
      "leafHours",
      \.pki.leafHours,
      .amount(1...876_000, .hours, example: "90d"),
      change: .applied
    ) {
      "How long other certificates are valid, in hours. `up` renews them when a third of that "
        + "is left."
    },
    .optional(
      "hostHours",
      \.pki.hostHours,
      .amount(1...876_000, .hours, example: "90d"),
      absent: "five years; leafHours if that is set, or if the CAs last less",
      change: .applied
    ) {
      "How long the hosts' certificates are valid, in hours. A stolen one works as long, unless "
        + "you replace its CA. For shorter ones, let a timer run `kubewright certs renew --due`."
    },
    // Kubernetes clients reload a new certificate within five minutes, which must fit into a third
    // of the lifetime.
    .optional(
      "leafMinutes",
      \.pki.leafMinutes,
      .amount(20...60, .minutes, example: "30m"),
      absent: "leafHours counts",
      change: .applied
    ) {
      "The lifetime of both kinds in minutes instead of hours, to test unattended renewal."
    },
    .optional(
      "userAuthorities",
      \.pki.userAuthorities,
      .path("a directory", example: "authorities"),
      absent: "Kubewright generates the CAs",
      change: .limited(
        "Another CA; run `kubewright certs rotate-ca`.",
        otherwise: .deferred(
          "Without the directory, Kubewright cannot sign with your CAs: replace them with "
            + "`kubewright certs rotate-ca`.",
          .removal
        )
      )
    ) {
      "A directory with your own certificate authorities (`ca.crt`, `ca.key`, …), relative to "
        + "this file."
    },
    AccessModel.requestSigner
  )

  static let secretsEncryption: Field<ClusterSpec> = .group(
    "secretsEncryption",
    "Encryption of secrets in etcd.",
    .defaulted(
      "provider",
      \.secretsEncryption.provider,
      Choices.encryptionProvider,
      change: .deferred("Existing secrets stay as they are until `kubewright secrets rotate-key`.")
    ) {
      "How new secrets are encrypted."
    }
  )
}
