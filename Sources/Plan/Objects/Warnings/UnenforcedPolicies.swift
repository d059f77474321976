// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Spec
import Values

/// Warns of NetworkPolicy objects that the spec's pod network does not enforce.
package enum UnenforcedPolicies {
  package static func warnings(among objects: [APIObject], in network: NetworkSpec) -> [String] {
    guard network.ignoresPolicies else { return [] }
    let kind: GroupKind = GroupKind("NetworkPolicy.networking.k8s.io")
    let titles: [String] = objects.filter { $0.groupKind == kind }.map(\.title)
    guard !titles.isEmpty else { return [] }
    return [
      "the pod network does not enforce \(NameList.of(titles)), so the checks after `up` fail: set "
        + "network.policy to kube-router, or remove these objects from the manifests or by the "
        + "charts' values"
    ]
  }
}
