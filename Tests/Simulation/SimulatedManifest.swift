// SPDX-License-Identifier: Apache-2.0

/// A file in `spec.manifests`.
package enum SimulatedManifest: Sendable, CaseIterable {
  /// Its name changes with the third revision.
  case secret
  /// A claim in a namespace of its own.
  case claim
  /// Its claim is deleted with it.
  case statefulSet
  case job

  func text(revision: Int) -> String {
    switch self {
    case .secret:
      """
      apiVersion: v1
      kind: Secret
      metadata: {name: login-\(revision / 3), namespace: default}
      stringData: {password: secret-\(revision)}
      """
    case .claim:
      """
      apiVersion: v1
      kind: Namespace
      metadata: {name: shop}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: orders, namespace: shop, labels: {revision-\(revision): a}}
      spec: {accessModes: [ReadWriteOnce]}
      """
    case .statefulSet:
      """
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: queue, namespace: default}
      spec:
        persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
        volumeClaimTemplates: [{metadata: {name: data}}]
        template: {spec: {containers: [{name: a, image: "queue:\(revision)"}]}}
      """
    case .job:
      """
      apiVersion: batch/v1
      kind: Job
      metadata: {name: import, namespace: default}
      spec: {template: {spec: {containers: [{name: a, image: "import:\(revision)"}]}}}
      """
    }
  }
}
