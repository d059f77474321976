// SPDX-License-Identifier: Apache-2.0

import Spec

/// Something has turned off a sysctl that pod traffic needs.
enum KernelSetting: HostRule {
  static let name = "kernel-setting"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let network = evidence.cluster.network
    guard host.runs("kubelet") == true else { return [] }
    var needed = network.byFamily.map {
      $0.isIPv6 ? "net.ipv6.conf.all.forwarding" : "net.ipv4.ip_forward"
    }
    if evidence.cluster.manages(.podNetwork) {
      needed += network.byFamily.map { "net.bridge.bridge-nf-call-ip\($0.isIPv6 ? "6" : "")tables" }
    }
    return needed.filter { sample.sysctls[$0] == 0 }.map {
      Finding(
        .broken,
        .machine(host.name, what: $0),
        "\($0) is 0, which breaks pod traffic",
        explains: [.pods(host.name)],
        repair: Remedies.up,
        remedies: ["if the value reverts to 0, look for it in /etc/sysctl.conf and /etc/sysctl.d"]
      )
    }
  }
}
