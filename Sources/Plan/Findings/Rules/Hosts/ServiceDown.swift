// SPDX-License-Identifier: Apache-2.0

/// One of the other services is stopped, crashes or hangs.
enum ServiceDown: HostRule {
  static let name = "service-down"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    // The kubelet comes after its runtime, and the network's daemons after their load balancer.
    let known = ["etcd", "kube-apiserver"]
    let last = ["kubelet", "flanneld", "kube-router"]
    return host.serviceFaults(in: evidence.cluster) { !(known + last).contains($0) }
      + host.serviceFaults(in: evidence.cluster, of: last.contains)
  }
}
