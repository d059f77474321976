// SPDX-License-Identifier: Apache-2.0

import Catalog
import Resources
import Spec
import Values

/// The default Pod Security Standards level for all pods, if the spec sets one.
///
/// kube-system is exempt, as is any namespace with the label
/// `pod-security.kubernetes.io/enforce: privileged`. Before Kubernetes 1.23, `PodSecurityPolicies`
/// do the same.
enum PodSecurityDefaults {
  static func areSet(_ cluster: ClusterSpec) -> Bool {
    [.baseline, .restricted].contains(cluster.controlPlane.podSecurity) && !version(cluster).isEmpty
  }

  static func flags(_ context: HostContext) -> [Flag] {
    areSet(context.cluster) ? [.set("admission-control-config-file", Layout.admission)] : []
  }

  static func files(_ context: HostContext) -> [Resource] {
    guard areSet(context.cluster), let level = context.cluster.controlPlane.podSecurity?.rawValue
    else { return [] }
    let document: JSONValue = [
      "apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration",
      "plugins": [
        [
          "name": "PodSecurity",
          "configuration": [
            "apiVersion": .string(version(context.cluster)), "kind": "PodSecurityConfiguration",
            // `enforce` rejects only pods, so users who create a Deployment need `warn` to see the
            // problem.
            "defaults": ["enforce": .string(level), "warn": .string(level)],
            "exemptions": ["namespaces": ["kube-system"]],
          ],
        ]
      ],
    ]
    return [
      .file(
        File(
          path: Layout.admission,
          text: document.yaml,
          mode: 0o600,
          reason: "Pods get no privileges and no access to the node, except in kube-system."
        )
      )
    ]
  }

  private static func version(_ cluster: ClusterSpec) -> String {
    Catalog.standard.fact(.podSecurityAPIVersion, at: cluster.kubernetes.version.minor)
  }
}
