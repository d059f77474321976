// SPDX-License-Identifier: Apache-2.0

/// A service other than etcd and the API server is stopped, crashes or hangs.
enum ServiceDown: HostRule {
  static let name = "service-down"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    // Report causes first: the runtime before the kubelet, and the load balancer before network
    // daemons.
    let known = ["etcd", "kube-apiserver"]
    let last = ["kubelet", "flanneld", "kube-router"]
    return host.serviceFaults(in: evidence.cluster) { !(known + last).contains($0) }
      + host.serviceFaults(in: evidence.cluster, of: last.contains)
  }
}
