// SPDX-License-Identifier: Apache-2.0

import Values

/// Compares the host's clock with the cluster's or the operator's clock.
struct ClockDiagnosis: LinkDiagnosis {
  let input: DiagnosisInput

  /// The tolerated clock difference in seconds.
  ///
  /// AWS refuses signatures that are five minutes off. The margin allows for slow requests.
  private static let clockTolerance: Int = 240

  /// The host's clock minus a reference clock, and whose clock the reference is.
  private var skew: (seconds: Int, witness: String)? {
    // Prefer the cluster's clock. Fall back to the operator's if the cluster is unreachable.
    if let skew = evidence.serverSkew { return (skew, "the cluster's") }
    guard let theirs = evidence.clock, let ours = expected.clock else { return nil }
    return (theirs &- ours, "this machine's")
  }

  var isClockOff: Bool { skew.map { $0.seconds.magnitude >= Self.clockTolerance } ?? false }

  var failure: Failure? {
    guard isClockOff, let skew else { return nil }
    let side = skew.seconds > 0 ? "ahead of" : "behind"
    return finding(
      "its clock is \(skew.seconds.magnitude) s \(side) \(skew.witness)",
      why: "AWS and the cluster refuse signatures that are more than 5 minutes off",
      remedy: "set the clock, and keep a time service running (chrony, ntpd, systemd-timesyncd);"
        + " in a VPC, use the NTP server 169.254.169.123"
    )
  }
}
