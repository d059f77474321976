// SPDX-License-Identifier: Apache-2.0

import Conversion
import Facts
import Spec
import Values

/// Finds settings that a spec cannot express, or that would break the cluster if Kubewright adopted
/// it.
struct AdoptionBlockers {
  let cluster: ExistingCluster

  func all(_ spec: ClusterSpec) -> [Failure] {
    let groups: [[Failure]] = [
      ComponentBlockers(cluster: cluster).all, encryptionFaults,
      ControlPlaneBlockers(cluster: cluster).all(spec), NodeBlockers(cluster: cluster).all(spec),
      accessFaults(spec), NetworkBlockers(cluster: cluster).all(spec),
    ]
    return groups.flatMap(\.self)
  }

  private var encryptionFaults: [Failure] {
    let flag: String = "encryption-provider-config"
    if let path = cluster.apiServer[flag] ?? cluster.apiServer["experimental-\(flag)"],
      !path.isEmpty,
      cluster.first.files["encryption"] == nil
    {
      return [
        Failure.blocker(
          cluster.first,
          "its API server reads its Secret encryption keys from \(TerminalText.words([path])), which is missing or empty",
          "restore the file before the API server restarts: nothing else can decrypt the Secrets"
        )
      ]
    }
    guard !cluster.encryption.faults.isEmpty else { return [] }
    return [
      Failure.blocker(
        cluster.first,
        """
        its API server encrypts data that Kubewright's API server could not read: \
        \(TerminalText.words(cluster.encryption.faults))
        """,
        "keep the flag and all keys; put a key of 32 bytes with a unique name first for secrets, "
          + "and `identity` first for other resources; write all of them again, and only then "
          + "remove the previous entries"
      )
    ]
  }

  private func accessFaults(_ spec: ClusterSpec) -> [Failure] {
    var faults: [Failure] = []
    let modes = cluster.apiServer["authorization-mode"] ?? "Node,RBAC"
    if Set(modes.split(separator: ",")) != ["Node", "RBAC"] {
      faults.append(
        Failure.blocker(
          cluster.first,
          "its API server's authorization mode is \(TerminalText.escape(modes)), not Node,RBAC",
          "change --authorization-mode first, if the cluster does not need the other modes"
        )
      )
    }
    if cluster.apiServer["enable-admission-plugins"]?.contains("PodSecurityPolicy") == true {
      faults.append(
        Failure.blocker(
          cluster.first,
          "PodSecurityPolicy is on, and Kubewright's own policies would allow more than yours",
          "turn the plugin off first, or upgrade to Kubernetes 1.25 with kubeadm, which removes it"
        )
      )
    }
    if !spec.hosts.contains(where: { $0.roles.contains(.etcd) }) {
      faults.append(
        Failure.blocker(
          nil,
          "etcd runs outside of these hosts",
          "name the etcd hosts too"
        )
      )
    }
    return faults
  }
}

extension Failure {
  /// Returns an error that prevents an adoption; `host` is nil for the whole cluster.
  static func blocker(_ host: ExistingHost?, _ what: String, _ remedy: String) -> Failure {
    Failure(.preflight, host: host?.facts.hostname, what, remedy: remedy)
  }
}

extension TerminalText {
  static func words(_ words: [String]) -> String {
    words.map { escape($0) }.joined(separator: " ")
  }
}
