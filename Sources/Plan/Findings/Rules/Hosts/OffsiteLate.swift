// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec

/// A host's last copy to the repository has failed, or it has missed two.
enum OffsiteLate: HostRule {
  static let name: String = "offsite-late"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let spec = evidence.cluster.offsite, let last = sample.offsite else { return [] }
    let age: Int = max(0, sample.time - last.time)
    // After a boot, the timer waits for half an hour.
    guard !last.error.isEmpty || age > spec.hours * 2 * 3600 + 1800 else { return [] }
    return [
      Finding(
        .unsafe,
        .machine(host.name, what: Offsite.service),
        !last.error.isEmpty
          ? "its last copy to the repository has failed"
          : "has sent no complete copy to the repository for \(HostSnapshot.age(age))",
        evidence: [last.error],
        remedies: [
          "fix the cause; then, \(Remedies.restart(Offsite.service))",
          Remedies.log(of: Offsite.service, on: host.name),
        ]
      )
    ]
  }
}
