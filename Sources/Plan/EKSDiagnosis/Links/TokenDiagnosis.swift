// SPDX-License-Identifier: Apache-2.0

import Values

/// Checks the responses of STS and the API server to the host's token.
struct TokenDiagnosis: LinkDiagnosis {
  let input: DiagnosisInput

  /// Why STS or the API refuses the token.
  var failure: Failure? {
    if evidence.isAuthenticated { return nil }
    if let identity = evidence.identity, !identity.code.isEmpty { return refused(identity) }
    guard evidence.node?.status == 401 else { return otherAnswer }
    if let otherSTS { return otherSTS }
    if let caller = evidence.identity?.arn {
      return MappingDiagnosis(input: input).unmapped(caller)
    }
    return finding(
      "the cluster does not accept the host's token",
      why: [
        "HTTP 401: \(evidence.node?.message ?? "")",
        evidence.identity.map { "\(evidence.stsHost): \($0.message)" } ?? "",
      ].filter { !$0.isEmpty }.joined(separator: "\n"),
      remedy:
        "run `aws sts get-caller-identity` on the host, and map that role in aws-auth or by an access"
        + " entry"
    )
  }

  /// Source: kubernetes-sigs/aws-iam-authenticator, pkg/token/token.go, verifySTSHostnameFormat.
  private var otherSTS: Failure? {
    guard probe.credentialEnvironment["AWS_ENDPOINT_URL_STS"] != nil, !evidence.stsHost.isEmpty,
      !["sts.", "sts-fips."].contains(where: evidence.stsHost.hasPrefix)
    else { return nil }
    return finding(
      "the host's token is signed for \(evidence.stsHost), which EKS does not accept",
      why: "HTTP 401: EKS accepts tokens only for the host names of STS itself",
      remedy: "remove spec.controlPlane.eks.endpoints.sts"
    )
  }

  private var otherAnswer: Failure? {
    guard let node = evidence.node, node.exitCode != 0 || node.status >= 500 else { return nil }
    return finding(
      as: .unreachable,
      "the cluster's API failed to return the host's node",
      why: node.exitCode == 0 ? "HTTP \(node.status): \(node.message)" : node.message,
      remedy:
        "try again; if the error persists, check the cluster's health: aws eks describe-cluster "
        + "--name \(Shell.quote(probe.cluster)) --query cluster.health"
    )
  }

  private func refused(_ identity: JoinEvidence.Identity) -> Failure {
    let (what, remedy) = refusal(
      identity,
      signed: evidence.signedRegion,
      region: expected.region
    )
    return finding(
      what,
      why: "\(evidence.stsHost): \(identity.code): \(identity.message)",
      remedy: remedy
    )
  }

  private func refusal(
    _ identity: JoinEvidence.Identity,
    signed: String,
    region: String?
  ) -> (what: String, remedy: String) {
    let says = { (words: String) in identity.message.contains(words) }
    switch identity.code {
    case "ExpiredToken", "ExpiredTokenException", "TokenRefreshRequired":
      return (
        "the host's AWS credentials have expired",
        probe.usesSystemsManager
          ? CredentialDiagnosis(input: input).agentRemedy
          : "renew the credentials that the command uses; on EC2 the instance's role renews itself, so"
            + " remove other keys from the environment and ~/.aws/credentials"
      )
    case "InvalidClientTokenId", "UnrecognizedClientException", "InvalidAccessKeyId":
      return (
        "AWS does not know the host's access key",
        "the key may be deleted or belong to another partition; regions that must be enabled reject"
          + " tokens of the global STS endpoint: set AWS_STS_REGIONAL_ENDPOINTS=regional"
      )
    case "RequestExpired", "RequestTimeTooSkewed", "RequestInTheFuture":
      return (
        "AWS rejects the host's signature as too old or too new",
        "set the host's clock, and keep a time service running"
      )
    case "SignatureDoesNotMatch", "InvalidSignatureException":
      if says("Signature expired") || says("not yet current") {
        return (
          "AWS rejects the host's signature as too old or too new",
          "set the host's clock, and keep a time service running"
        )
      }
      if says("valid region") || says("scoped to") || region.map({ $0 != signed }) == true {
        let wanted = region.map { ", and the cluster is in \($0)" } ?? ""
        return (
          "the host signs for the wrong region: \(signed)\(wanted)",
          "set AWS_REGION\(region.map { "=\($0)" } ?? "") in the credential command's environment, or"
            + " pass --region to it"
        )
      }
      return (
        "the host's signature is wrong",
        "the secret key does not belong to the access key, or the credential command signs for another"
          + " cluster's name"
      )
    case "AccessDenied", "AccessDeniedException":
      return (
        "AWS does not allow the host to identify itself",
        "check the organization and VPC endpoint policies: a policy denies sts:GetCallerIdentity"
      )
    default:
      return (
        "AWS refuses the host's credentials",
        "run `aws sts get-caller-identity` on the host, which sends the same request"
      )
    }
  }
}
