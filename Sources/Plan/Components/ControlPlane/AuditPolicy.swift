// SPDX-License-Identifier: Apache-2.0

import Catalog
import Resources
package import Spec
import Values

/// The audit policy of the API server.
///
/// It records who did what, but neither the contents of secrets nor the constant requests of the
/// cluster's own components.
enum AuditPolicy {
  static func file(_ context: HostContext) throws -> Resource {
    _ = try context.userFiles.checkAuditPolicy(of: context.cluster)
    let own = try context.cluster.audit.policyFile.map(context.userFiles.bytes(of:))
    let text = own.map(UserText.string) ?? document(context).yaml
    let isSecret = context.userFiles.isEncrypted(context.cluster.audit.policyFile)
    return .file(
      File(
        path: Layout.auditPolicy,
        content: isSecret ? .secret(Sensitive(text)) : .open(Array(text.utf8)),
        mode: 0o600,
        reason: "Selects the requests to log; without a policy, nothing is logged (CIS 3.2.1)."
      )
    )
  }

  static func document(_ context: HostContext) -> JSONValue {
    [
      "apiVersion": .string(Catalog.standard.fact(.auditPolicyAPIVersion, at: context.minor)),
      "kind": "Policy",
      "omitStages": ["RequestReceived"],
      "rules": .array(quiet + detailed + [["level": "Metadata"]]),
    ]
  }

  /// Frequent requests of the cluster's own components.
  private static let quiet: [JSONValue] = [
    [
      "level": "None", "users": ["system:kube-proxy"], "verbs": ["watch"],
      "resources": [
        ["group": "", "resources": ["endpoints", "services", "services/status"]],
        ["group": "discovery.k8s.io", "resources": ["endpointslices"]],
      ],
    ],
    [
      "level": "None", "userGroups": ["system:nodes"], "verbs": ["get"],
      "resources": [["group": "", "resources": ["nodes", "nodes/status"]]],
    ],
    [
      "level": "None", "verbs": ["get", "update"],
      "users": ["system:kube-controller-manager", "system:kube-scheduler", "system:apiserver"],
      "resources": [
        ["group": "", "resources": ["endpoints"]],
        ["group": "coordination.k8s.io", "resources": ["leases"]],
      ],
    ],
    [
      "level": "None", "userGroups": ["system:nodes"], "verbs": ["get", "update"],
      "resources": [["group": "coordination.k8s.io", "resources": ["leases"]]],
    ],
    [
      "level": "None",
      "nonResourceURLs": [
        "/healthz*", "/livez*", "/readyz*", "/version", "/openapi*", "/swagger*",
      ],
    ],
    ["level": "None", "resources": [["group": "", "resources": ["events"]]]],
  ]

  /// Only access rules are logged with request bodies.
  ///
  /// Objects that may contain secrets come first, without bodies.
  private static let detailed: [JSONValue] = [
    [
      "level": "Metadata",
      "resources": [
        ["group": "", "resources": ["secrets", "configmaps", "serviceaccounts/token"]],
        ["group": "authentication.k8s.io", "resources": ["tokenreviews"]],
      ],
    ],
    [
      "level": "Request", "verbs": ["create", "update", "patch", "delete", "deletecollection"],
      "resources": [
        ["group": "rbac.authorization.k8s.io"], ["group": "policy"],
        ["group": "admissionregistration.k8s.io"],
      ],
    ],
  ]
}

extension UserFiles {
  /// Validates the spec's audit policy against its Kubernetes release, and returns the warnings.
  /// - Throws: `Failures` (`invalidInput`) with everything that the API server would refuse.
  package func checkAuditPolicy(of cluster: ClusterSpec) throws -> [String] {
    guard !cluster.isEKS, let path = cluster.audit.policyFile else { return [] }
    let minor = cluster.kubernetes.version.minor
    let text = UserText.string(try bytes(of: path))
    let found = AuditPolicyCheck(text, file: path, at: minor).diagnostics
      .map { isEncrypted(path) ? $0.withoutContent : $0 }
    let faults = found.filter { $0.severity == .error }.map {
      Failure(
        .invalidInput,
        "the API server of Kubernetes \(minor) would refuse the audit policy",
        why: "\($0.position): \($0.explanation)",
        remedy: "correct the file, or remove spec.audit.policyFile to get Kubewright's policy"
      )
    }
    guard faults.isEmpty else { throw Failures(faults) }
    return found.map { "\($0.position): \($0.explanation)" }
  }
}
