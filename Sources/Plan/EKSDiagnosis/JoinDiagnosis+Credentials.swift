// SPDX-License-Identifier: Apache-2.0

import Values

/// Checks the credential command, and the responses of STS and the API to its token.
extension JoinDiagnosis {
  private var command: String { probe.credentialCommand.first ?? "" }

  /// Whether the API accepted the token, even if it refused the request.
  private var isAuthenticated: Bool {
    [evidence.node, evidence.whoami].contains { answer in
      answer.map { $0.exitCode == 0 && $0.status != 401 && (200..<500).contains($0.status) }
        ?? false
    }
  }

  var credential: Failure? {
    guard let run = evidence.credential else { return nil }
    if run.exitCode != 0 { return failed(run) }
    switch run.token {
    case .none:
      return finding(
        "the credential command returned no token: \(command)",
        why: run.message,
        remedy: "run it by hand: it must print an ExecCredential with status.token"
      )
    case .malformed:
      return finding(
        "the credential command returned a token that is not for EKS: \(command)",
        why: "there is no URL after k8s-aws-v1.",
        remedy: "use `kubewright eks token`, `aws eks get-token` or aws-iam-authenticator"
      )
    case .eks, .other: break
    }
    // The kubelet compares it with the host's clock.
    guard let end = run.expiration, let now = evidence.clock, end.seconds <= now, !isAuthenticated
    else { return nil }
    return finding(
      "the credential command returned a token that expired at \(end)",
      remedy: isClockOff
        ? "set the clock: a token lasts 15 minutes"
        : "make sure that tokens of \(command) are cached for 14 minutes at most"
    )
  }

  private func failed(_ run: JoinEvidence.Credential) -> Failure {
    if run.exitCode == 127 || run.exitCode == 126 {
      let state = run.exitCode == 127 ? "is not on the host" : "cannot be executed"
      return finding(
        "the credential command \(state): \(command)",
        why: run.message,
        remedy: "run `kubewright up` again to install it; check the command in the kubelet's"
          + " kubeconfig and the architecture of the binary"
      )
    }
    let how = run.timedOut ? "does not finish" : "fails with exit code \(run.exitCode)"
    let (reason, remedy) = metadataReason
    return finding(
      "the credential command \(how): \(command)",
      why: [run.message, reason].filter { !$0.isEmpty }.joined(separator: "\n"),
      remedy: remedy
    )
  }

  /// How instance metadata explains a credential command without a token.
  private var metadataReason: (reason: String, remedy: String) {
    if isHybrid { return ("", probe.usesSystemsManager ? agentRemedy : certificateRemedy) }
    guard let metadata = evidence.metadata else {
      return ("", "run it by hand as root, in the kubelet's environment")
    }
    switch (metadata.exitCode, metadata.status) {
    case (0, 200):
      return (
        "instance metadata has credentials for the role \(metadata.role)",
        "run it by hand as root, in the kubelet's environment: the role is there"
      )
    case (0, 404):
      return (
        "instance metadata has no role",
        "attach an instance profile with the node role: aws ec2 associate-iam-instance-profile"
          + " --instance-id ID --iam-instance-profile Name=PROFILE; or set credentials"
          + " in the command's environment"
      )
    case (0, 403):
      return (
        "the instance metadata service is switched off",
        "switch it on: aws ec2 modify-instance-metadata-options --instance-id ID --http-endpoint"
          + " enabled"
      )
    case (0, _):
      return (
        "instance metadata returned HTTP \(metadata.status)",
        "check for a proxy or firewall between this host and 169.254.169.254"
      )
    default:
      return (
        "instance metadata does not answer",
        "on EC2: allow the host to reach 169.254.169.254, and raise the hop limit for a container:"
          + " aws ec2 modify-instance-metadata-options --instance-id ID"
          + " --http-put-response-hop-limit 2; elsewhere: set credentials in the command's environment"
      )
    }
  }

  private var certificateRemedy: String {
    let file = probe.credentialEnvironment["AWS_CONFIG_FILE"] ?? "the AWS configuration"
    return "run the credential_process in \(file) as root, which says why AWS gives no credentials."
      + " The trust anchor must be the authority of the host's certificate. The profile must have the"
      + " role and accept custom role session names. The role's trust policy must allow"
      + " rolesanywhere.amazonaws.com, and the session name \(probe.nodeName)"
  }

  private var agentRemedy: String {
    let file = probe.credentialEnvironment["AWS_SHARED_CREDENTIALS_FILE"] ?? "~/.aws/credentials"
    return
      "run `systemctl restart amazon-ssm-agent` on the host, or `snap restart amazon-ssm-agent` on"
      + " Ubuntu: while this agent runs, it renews the credentials in \(file). If it does not, see"
      + " /var/log/amazon/ssm/amazon-ssm-agent.log"
  }

  /// Why a hybrid node does not reach the service that gives it credentials.
  var credentialService: Failure? {
    guard let url = probe.credentialService, let answer = evidence.credentialService,
      answer.exitCode != 0
    else { return nil }
    let (name, endpoint) =
      probe.usesSystemsManager
      ? ("AWS Systems Manager", "ssm") : ("IAM Roles Anywhere", "rolesanywhere")
    return finding(
      as: .unreachable,
      "the host does not reach \(name), which gives it AWS credentials: \(url)",
      why: answer.message,
      remedy:
        "allow TCP 443 from the host to this address; if the host reaches AWS only by a private"
        + " connection, create a VPC endpoint for \(endpoint), and resolve its name on the host"
    )
  }

  /// Why STS or the API refuses the token.
  var identity: Failure? {
    if isAuthenticated { return nil }
    if let identity = evidence.identity, !identity.code.isEmpty { return refused(identity) }
    guard evidence.node?.status == 401 else { return otherAnswer }
    if let otherSTS { return otherSTS }
    if let caller = evidence.identity?.arn { return unmapped(caller) }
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
        "try again; if the error stays, check the cluster's health: aws eks describe-cluster --name"
        + " \(Shell.quote(probe.cluster)) --query cluster.health"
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
          ? agentRemedy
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
        "check the policies of the organization and of VPC endpoints: one denies sts:GetCallerIdentity"
      )
    default:
      return (
        "AWS refuses the host's credentials",
        "run `aws sts get-caller-identity` on the host, which sends the same request"
      )
    }
  }
}
