// SPDX-License-Identifier: Apache-2.0

import Values

/// Checks that the host gets AWS credentials, and that the credential command returns a token.
struct CredentialDiagnosis: LinkDiagnosis {
  let input: DiagnosisInput

  private var command: String { probe.credentialCommand.first ?? "" }

  var failure: Failure? {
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
    // The kubelet compares the token's expiry with the host's clock.
    guard let end = run.expiration, let now = evidence.clock, end.seconds <= now,
      !evidence.isAuthenticated
    else { return nil }
    return finding(
      "the credential command returned a token that expired at \(end)",
      remedy: ClockDiagnosis(input: input).isClockOff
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

  /// The reason and remedy, based on instance metadata, when the command returns no token.
  private var metadataReason: (reason: String, remedy: String) {
    if isHybrid { return ("", probe.usesSystemsManager ? agentRemedy : certificateRemedy) }
    guard let metadata = evidence.metadata else {
      return ("", "run it by hand as root, in the kubelet's environment")
    }
    switch (metadata.exitCode, metadata.status) {
    case (0, 200):
      return (
        "instance metadata has credentials for the role \(metadata.role)",
        "run it by hand as root, in the kubelet's environment: the role is attached"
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
      + " The trust anchor must be the CA of the host's certificate. The profile must have the"
      + " role and accept custom role session names. The role's trust policy must allow"
      + " rolesanywhere.amazonaws.com, and the session name \(probe.nodeName)"
  }

  var agentRemedy: String {
    let file = probe.credentialEnvironment["AWS_SHARED_CREDENTIALS_FILE"] ?? "~/.aws/credentials"
    return
      "run `systemctl restart amazon-ssm-agent` on the host, or `snap restart amazon-ssm-agent` on"
      + " Ubuntu: while this agent runs, it renews the credentials in \(file). If it does not, see"
      + " /var/log/amazon/ssm/amazon-ssm-agent.log"
  }

  /// Why a hybrid node does not reach the service that gives it credentials.
  var serviceFailure: Failure? {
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
}
