// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Values

/// The leftovers on a host that `kubewright adopt` took over.
enum AdoptionLeftovers {
  /// Returns the static pod that must stop before the component's service starts; none on hosts
  /// that were not adopted.
  static func pod(of binary: String, _ context: HostContext) -> [Resource] {
    guard context.facts.staticPods?.contains(binary) == true else { return [] }
    return [
      .staticPod(
        StaticPod(
          binary: binary,
          reason: "The host runs \(binary) in a pod, and only one of them can use its port."
        )
      )
    ]
  }

  /// Returns the data of an etcd service that somebody else set up; none on other hosts.
  static func etcdData(_ context: HostContext) -> [Resource] {
    context.facts.etcdData.map {
      [.etcdData(EtcdData(directory: $0, reason: "The cluster keeps what is stored in etcd."))]
    } ?? []
  }

  /// Returns an empty file instead of kubeadm's settings of kubelet.service; none on other hosts.
  static func kubeletSettings(_ context: HostContext) -> [Resource] {
    guard context.facts.paths.contains(where: Probe.kubeadmSettings.contains) else { return [] }
    return [
      .file(
        File(
          path: Probe.kubeadmSettings[0],
          text: "# Written by kubewright: kubeadm's settings do not apply any more.\n",
          mode: 0o600,
          reason: "kubeadm's settings would replace the flags of the kubelet."
        )
      )
    ]
  }

  /// Returns the file that records the kubelet's cgroup driver; none if it uses the default driver.
  static func cgroupDriver(_ context: HostContext) -> [Resource] {
    let driver = CgroupDriver(context.facts)
    guard driver != CgroupDriver.usual(context.facts),
      !context.facts.paths.contains(where: Probe.kubeadmSettings.contains)
    else { return [] }
    return [
      .file(
        File(
          path: Layout.cgroupDriver,
          text: "\(driver.rawValue)\n",
          reason: "The kubelet had this cgroup driver before, and another one would end its pods."
        )
      )
    ]
  }
}
