// SPDX-License-Identifier: Apache-2.0

import PKI
import Spec
import Values

/// EKS has a new CA that a worker does not trust; the worker fails when EKS signs with it.
enum EKSAuthorityOutdated: HostRule {
  static let name: String = "eks-ca-outdated"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let (trusted, published) = host.eksAuthorities, published.succeeds(trusted) else {
      return []
    }
    let eks: EKSSpec? = evidence.cluster.controlPlane.eks
    let update: String =
      "set controlPlane.eks.certificateAuthority to the output of `aws eks describe-cluster "
      + "--name \(eks?.cluster ?? "CLUSTER") --query cluster.certificateAuthority.data`, and "
    let isInSpec: Bool = eks?.certificateAuthority != nil
    let works: Bool = trusted.overlaps(published)
    return [
      Finding(
        works ? .advice : .broken,
        works ? .machine(host.name, what: "CA") : .node(host.name),
        "it does not trust the cluster's new CA",
        evidence: [
          works
            ? "the node cannot reach the cluster from the day on which EKS activates that CA"
            : "the cluster no longer has the CA that the node trusts"
        ],
        repair: isInSpec ? nil : Remedies.up,
        remedies: [isInSpec ? update + Remedies.up : nil]
      )
    ]
  }
}
