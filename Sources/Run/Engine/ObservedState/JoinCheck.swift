// SPDX-License-Identifier: Apache-2.0

import Components
import EKSDiagnosis
import Essentials
import Facts
import Spec
import Transport
package import Values

/// The reasons why a host has not joined its EKS cluster, as diagnosed on the host.
package struct JoinCheck: Sendable, Equatable {
  /// Whether the cluster reports the node as Ready.
  package let isReady: Bool
  /// The problems, in the order of the join steps: the first problem may cause the others.
  package let findings: [Failure]
  /// Why the cluster does not accept the host's AWS credentials.
  let rejections: [Failure]

  /// Runs the check on a host; returns nil if the cluster is not on EKS.
  /// - Throws: `Failure` if the host does not answer, or its answer is incomplete.
  package init?(on member: Fleet.Member, _ clients: ClusterClients, nodeName: String) async throws {
    guard let membership = clients.eks?.membership else { return nil }
    let probe = JoinProbe(
      membership,
      nodeName: nodeName,
      runtimeUnit: member.spec.runtime.engine.unit
    )
    let output = try await member.output(
      of: probe.script,
      within: JoinProbe.longest + .seconds(10)
    )
    let evidence = try JoinEvidence.parse(output)
    isReady = evidence.isReady
    let expected = JoinExpectations(
      host: member.spec.name,
      probe: probe,
      region: membership.region,
      clock: Int(Date().timeIntervalSince1970)
    )
    findings = JoinDiagnosis.findings(evidence, expected)
    rejections = JoinDiagnosis.rejections(evidence, expected)
  }
}

extension JoinProbe {
  /// Uses the endpoint and credentials of the kubelet.
  init(_ membership: EKSMembership, nodeName: String, runtimeUnit: String) {
    let (command, arguments) = membership.authenticator.command(cluster: membership.cluster)
    self.init(
      cluster: membership.cluster,
      endpoint: membership.endpoint,
      authorityPath: EKSKubeconfig.authorityPath,
      credentialCommand: [command] + arguments,
      credentialEnvironment: EKSKubeconfig.environment(of: membership),
      credentialService: membership.hybrid?.credentialService(in: membership.region),
      usesSystemsManager: membership.hybrid?.usesSystemsManager == true,
      nodeName: nodeName,
      runtimeUnit: runtimeUnit
    )
  }
}
