// SPDX-License-Identifier: Apache-2.0

/// A clock is so wrong that new certificates and tokens may be rejected.
enum ClockWrong: Rule {
  static let name = "clock-wrong"
  private static let limit = 60

  static func findings(in evidence: Evidence) -> [Finding] {
    let skews = evidence.hosts.compactMap { host in
      host.sample.map { (host: host.name, seconds: $0.clockSkew) }
    }
    let wrong = skews.filter { abs($0.seconds) > limit }
    guard let first = wrong.first else { return [] }
    func text(_ seconds: Int) -> String {
      "\(abs(seconds)) s \(seconds > 0 ? "ahead of" : "behind")"
    }
    let remedy = "set it with `chronyc makestep`, or with `timedatectl set-ntp true`"
    if skews.count > 1, wrong.count == skews.count,
      skews.allSatisfy({ abs($0.seconds - first.seconds) <= limit })
    {
      let what = "this machine's clock is \(text(-first.seconds)) those of all hosts"
      return [Finding(.advice, .object(title: "clock"), what, remedies: [remedy])]
    }
    return wrong.map {
      Finding(
        // With one host, nothing tells which of the two is wrong.
        skews.count > 1 ? .broken : .advice,
        .machine($0.host, what: "clock"),
        "its clock is \(text($0.seconds)) this machine's",
        remedies: [remedy]
      )
    }
  }
}
