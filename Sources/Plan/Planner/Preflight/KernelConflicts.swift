// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec

/// Finds kernel features that a worker lacks until its boot settings change, as on a Raspberry Pi.
struct KernelConflicts {
  let cluster: ClusterSpec
  let host: ProbedHost

  var conflicts: [Conflict] { host.isWorker ? [memoryCgroup, pageSize].compactMap(\.self) : [] }

  /// Source: raspberrypi/linux issue 6980.
  private var memoryCgroup: Conflict? {
    guard host.facts.system?.lacksMemoryCgroup == true else { return nil }
    return Conflict(
      .fatal,
      "its kernel runs without the memory cgroup",
      why: "the kubelet needs it to limit the memory of pods",
      remedy: "add `cgroup_enable=memory` to the line in /boot/firmware/cmdline.txt on a Raspberry "
        + "Pi, or remove `cgroup_disable=memory` from the kernel command line; then reboot"
    )
  }

  /// The conflict if the host needs gVisor, but its memory pages are not 4 KiB.
  ///
  /// The Raspberry Pi's own 4 KiB kernel does not help, because it has 39-bit addresses instead of
  /// 48-bit.
  ///
  /// Source: google/gvisor issues 8196 and 9618.
  private var pageSize: Conflict? {
    guard let size = host.facts.system?.pageKiB, size != 4,
      HandlerArchive.all(on: host.spec, in: cluster, facts: host.facts).contains(.gvisor)
    else { return nil }
    return Conflict(
      .fatal,
      "cannot run the gVisor that Kubewright installs",
      why: "it needs memory pages of 4 KiB, not \(size) KiB",
      remedy: "boot a kernel with 4 KiB pages and 48-bit addresses, or remove the handler"
    )
  }
}
