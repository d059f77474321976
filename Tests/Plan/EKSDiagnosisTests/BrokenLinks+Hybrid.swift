// SPDX-License-Identifier: Apache-2.0

import Values

@testable import EKSDiagnosis
@testable import Facts

extension JoinDiagnosisTests {
  private static let service = "https://rolesanywhere.us-west-2.amazonaws.com"

  /// Applies `change` to a machine outside AWS.
  private static func outside(_ change: @escaping BrokenLink.Change) -> BrokenLink.Change {
    { evidence, expected in
      expected.probe.credentialService = Self.service
      expected.probe.credentialEnvironment = ["AWS_CONFIG_FILE": "/etc/kubernetes/aws-config"]
      evidence.credentialService = .init(exitCode: 0, status: 0)
      change(&evidence, &expected)
    }
  }

  /// Applies `change` to a machine that is registered in AWS Systems Manager.
  private static func registered(_ change: @escaping BrokenLink.Change) -> BrokenLink.Change {
    outside { evidence, expected in
      expected.probe.usesSystemsManager = true
      expected.probe.credentialEnvironment = [
        "AWS_SHARED_CREDENTIALS_FILE": "/root/.aws/credentials"
      ]
      change(&evidence, &expected)
    }
  }

  /// What differs on hybrid nodes.
  static let hybrid: [BrokenLink] = [
    .init(
      "hybrid: no way to the credentials",
      "does not reach IAM Roles Anywhere, which gives it AWS credentials: \(service)",
      "(7) refused",
      "VPC endpoint",
      change: outside { evidence, expected in
        credential(1, "exit status 1")(&evidence, &expected)
        evidence.credentialService = .init(exitCode: 7, status: 0, message: "(7) refused")
      }
    ),
    .init(
      "hybrid: AWS does not accept the certificate",
      "the credential command fails with exit code 1",
      "credential_process in /etc/kubernetes/aws-config",
      "the session name \(name)",
      change: outside(credential(1, "exit status 1"))
    ),
    .init(
      "registered: no way to the credentials",
      "does not reach AWS Systems Manager, which gives it AWS credentials",
      "VPC endpoint for ssm,",
      change: registered { evidence, _ in
        evidence.credentialService = .init(exitCode: 7, status: 0, message: "(7) refused")
      }
    ),
    .init(
      "registered: no credentials",
      "the credential command fails with exit code 1",
      "systemctl restart amazon-ssm-agent",
      "credentials in /root/.aws/credentials",
      change: registered(credential(1, "exit status 1"))
    ),
    .init(
      "registered: the agent does not run",
      "the host's AWS credentials have expired",
      "systemctl restart amazon-ssm-agent",
      change: registered { evidence, expected in
        unauthorized()(&evidence, &expected)
        evidence.identity = .init(exitCode: 0, status: 403, code: "ExpiredToken")
      }
    ),
    .init(
      "hybrid: no mapping",
      "does not know the host's role: arn:aws:iam::123456789012:role/worker",
      "  username: system:node:{{SessionName}}\n",
      "--principal-arn arn:aws:iam::123456789012:role/worker --type HYBRID_LINUX",
      change: outside(unauthorized())
    ),
    .init(
      "hybrid: endpoint",
      "does not answer",
      "VPN or Direct Connect",
      change: outside(connection(28, "Connection timed out", connected: false))
    ),
    .init(
      "hybrid: no pod network",
      "pod network is not set up",
      "such as Cilium",
      "spec.nodeName=\(name)",
      change: outside { evidence, expected in
        notReady("NetworkReady=false reason:NetworkPluginNotReady")(&evidence, &expected)
        evidence.cniFiles = []
      }
    ),
  ]
}
