// SPDX-License-Identifier: Apache-2.0

import Values

/// The server of a pod's volume does not answer, so the kubelet cannot end the pod.
enum MountHung: HostRule {
  static let name: String = "mount-hung"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let mounts: [HostProbes.Mount] = sample.probes.mounts.sorted { $0.point < $1.point }
    guard !mounts.isEmpty else { return [] }
    let sources: String = mounts.map(\.source).distinct.brief
    let unmount: String = Shell.command(["umount", "-f", "-l"] + mounts.map(\.point))
    // Until it keeps a pod from ending, the fault concerns only one application.
    return [
      Finding(
        evidence.hasLatePods(on: host) ? .broken : .advice,
        .machine(host.name, what: name),
        "a pod's volume from \(sources) does not answer",
        evidence: mounts.prefix(3).map {
          "\($0.point) (\($0.type) from \($0.source)): \($0.error)"
        },
        explains: [.machine(host.name, what: PodsNotEnding.name)],
        remedies: [
          "start the server of that volume, or repair the network to it",
          "to give up the writes that the server lacks, run `\(unmount)` on the host",
          "run `kubewright reboot \(host.name)`",
        ]
      )
    ]
  }
}
