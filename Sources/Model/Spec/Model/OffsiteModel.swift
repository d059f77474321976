// SPDX-License-Identifier: Apache-2.0

import Values

/// The key `spec.offsite`.
enum OffsiteModel {
  static let path = SpecPath("spec", "offsite")

  static let offsite: Field<ClusterSpec> = .optional(
    "offsite",
    \.offsite,
    .record(start: OffsiteSpec(), fields),
    absent: "hosts send no copies",
    change: .applied
  ) { "Hosts [send etcd's data, the keys and their volumes](offsite.md) to a repository." }

  private static let repository: Codec<Repository> = .text(
    "a place on S3 or on an SFTP server",
    example: "s3:https://s3.example.com/bucket",
    pattern: Repository.pattern,
    maximumLength: 1024
  ) { (text) throws(ParseError) in try Repository(text) }

  private static let fields: [Field<OffsiteSpec>] = [
    .required("repository", \.repository, repository, change: .applied) {
      "Where the copies go. SFTP is written `sftp:USER@SERVER:/PATH`. Each cluster needs its own."
    },
    .optional(
      "credentialsFile",
      \.credentialsFile,
      .path("a file", example: "offsite.env"),
      absent: "hosts use the role of their instance on AWS",
      change: .applied
    ) {
      "For S3, lines such as `AWS_ACCESS_KEY_ID=VALUE`; for SFTP, a private key without a "
        + "passphrase. Hosts get a copy."
    },
    .optional(
      "hostKey",
      \.hostKey,
      MaintenanceModel.publicKey,
      absent: "only S3 works",
      change: .applied
    ) { "The public key of the SFTP server." },
    .defaulted("hours", \.hours, .amount(1...720, .hours, example: "1d"), change: .applied) {
      "Hours from one copy to the next."
    },
    .defaulted("keepDays", \.keepDays, .amount(1...3650, .days, example: "90d"), change: .applied) {
      "Days after which a copy is deleted, if newer ones arrive."
    },
  ]
}
