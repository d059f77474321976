// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// The policies that pods need if PodSecurityPolicy is enabled.
///
/// All pods may use the `baseline` level of the Pod Security Standards, and kube-system pods may
/// use the `privileged` level.
///
/// Only a RoleBinding in kube-system grants the privileged policy. The controllers that create all
/// pods are service accounts of kube-system: a cluster-wide binding would extend the policy to
/// everybody who can create a Deployment.
enum PodSecurityPolicies {
  static func objects(_ minor: Minor) -> [ClusterObject] {
    [
      policy(
        "kubewright-baseline",
        baseline,
        reason: "The policy for all pods: no privileges, and no access to the host (CIS 5.2)."
      ),
      policy(
        "kubewright-privileged",
        privileged,
        reason: "The policy for system pods: no restrictions."
      ),
      role("kubewright-baseline", minor),
      role("kubewright-privileged", minor),
      RBACObject(minor: minor, kind: "ClusterRoleBinding", name: "kubewright:psp-baseline").object(
        [
          ("roleRef", RBACObject.clusterRole("kubewright:psp:kubewright-baseline")),
          ("subjects", [RBACObject.subject("Group", "system:authenticated")]),
        ],
        reason: "Allows all pods to use the baseline policy."
      ),
      RBACObject(
        minor: minor,
        kind: "RoleBinding",
        name: "kubewright:psp-privileged",
        namespace: "kube-system"
      ).object(
        [
          ("roleRef", RBACObject.clusterRole("kubewright:psp:kubewright-privileged")),
          (
            "subjects",
            [
              RBACObject.subject("Group", "system:serviceaccounts:kube-system"),
              RBACObject.subject("Group", "system:nodes"),
            ]
          ),
        ],
        reason: "Allows the pods of kube-system to use the privileged policy."
      ),
    ]
  }

  private static func policy(
    _ name: String,
    _ spec: JSONValue,
    reason: String
  ) -> ClusterObject {
    let collection = "/apis/policy/v1beta1/podsecuritypolicies"
    let document: JSONValue = [
      "apiVersion": "policy/v1beta1", "kind": "PodSecurityPolicy",
      "metadata": [
        "name": .string(name),
        "annotations": ["seccomp.security.alpha.kubernetes.io/allowedProfileNames": "*"],
      ],
      "spec": spec,
    ]
    return ClusterObject(
      name: "podsecuritypolicy/\(name)",
      path: "\(collection)/\(name)",
      collection: collection,
      content: document,
      summary: "new",
      reason: reason
    )
  }

  private static func role(_ policy: String, _ minor: Minor) -> ClusterObject {
    let rule: JSONValue = [
      "apiGroups": ["policy"], "resources": ["podsecuritypolicies"], "verbs": ["use"],
      "resourceNames": [.string(policy)],
    ]
    return RBACObject(minor: minor, kind: "ClusterRole", name: "kubewright:psp:\(policy)").object(
      [("rules", [rule])],
      reason: "The permission to use the policy \(policy)."
    )
  }

  private static let baseline: JSONValue = [
    // Only volume types that every minor with PodSecurityPolicy knows: the API rejects unknown
    // ones.
    "volumes": [
      "configMap", "downwardAPI", "emptyDir", "persistentVolumeClaim", "projected", "secret",
    ],
    "runAsUser": ["rule": "RunAsAny"], "seLinux": ["rule": "RunAsAny"],
    "supplementalGroups": ["rule": "RunAsAny"], "fsGroup": ["rule": "RunAsAny"],
  ]

  private static let privileged: JSONValue = [
    "privileged": true, "allowedCapabilities": ["*"], "volumes": ["*"],
    "hostNetwork": true, "hostPID": true, "hostIPC": true,
    "hostPorts": [["min": 0, "max": 65535]],
    "runAsUser": ["rule": "RunAsAny"], "seLinux": ["rule": "RunAsAny"],
    "supplementalGroups": ["rule": "RunAsAny"], "fsGroup": ["rule": "RunAsAny"],
  ]
}
