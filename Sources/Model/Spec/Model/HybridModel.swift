// SPDX-License-Identifier: Apache-2.0

/// The keys under `spec.controlPlane.eks.hybrid`.
enum HybridModel {
  private static let absent = "the host is registered in AWS Systems Manager"

  static let fields: [Field<HybridSpec>] = [
    .optional(
      "trustAnchorARN",
      \.trustAnchorARN,
      .rolesAnywhereARN(of: "trust-anchor"),
      absent: absent,
      change: .applied
    ) {
      "The trust anchor of IAM Roles Anywhere: the authority that signed the hosts' certificates."
    },
    .optional(
      "profileARN",
      \.profileARN,
      .rolesAnywhereARN(of: "profile"),
      absent: absent,
      change: .applied
    ) {
      "The profile of IAM Roles Anywhere. It must accept custom role session names."
    },
    .required("roleARN", \.roleARN, .roleARN, change: .applied) { "The IAM role of the nodes." },
    .optional(
      "certificates",
      \.certificates,
      .path("a directory", example: "certificates"),
      absent: absent,
      change: .applied
    ) {
      "A directory with the certificate and the key of each host, `NAME.crt` and `NAME.key`, "
        + "relative to this file."
    },
  ]
}

extension Codec where Value == String {
  /// The ARN of a resource of IAM Roles Anywhere; `kind` is as in its ARNs.
  fileprivate static func rolesAnywhereARN(of kind: String) -> Self {
    word(
      "the ARN of a \(kind.replacing("-", with: " "))",
      example: "arn:aws:rolesanywhere:eu-west-1:123456789012:\(kind)/0123",
      pattern: "^arn:aws[a-z-]*:rolesanywhere:[a-z0-9-]+:[0-9]{12}:\(kind)/[0-9a-f-]+$"
    )
  }

  fileprivate static var roleARN: Self {
    word(
      "the ARN of a role",
      example: "arn:aws:iam::123456789012:role/hybrid-nodes",
      pattern: "^arn:aws[a-z-]*:iam::[0-9]{12}:role/[A-Za-z0-9+=,.@_/-]+$",
      maximumLength: 2048
    )
  }
}
