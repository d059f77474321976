// SPDX-License-Identifier: Apache-2.0

import Values

/// A clock is so wrong that new certificates and tokens may be rejected.
enum ClockSkew: Rule {
  static let name = "clock-wrong"
  private static let limit = 60
  private static let remedy = "synchronize it with NTP, such as with chrony or systemd-timesyncd"

  private static func text(_ seconds: Int) -> String {
    "\(abs(seconds)) s \(seconds > 0 ? "ahead of" : "behind")"
  }

  /// Returns how far the reachable hosts' clocks are ahead of this machine's, if they all agree.
  private static func commonSkew(in evidence: Evidence) -> Int? {
    let skews: [Int] = evidence.hosts.compactMap { $0.sample?.clockSkew }
    guard let first = skews.first,
      skews.allSatisfy({ abs($0) > limit && abs($0 - first) <= limit })
    else { return nil }
    return first
  }

  static func findings(in evidence: Evidence) -> [Finding] {
    guard commonSkew(in: evidence) == nil else { return [] }
    return evidence.hosts.compactMap { host in
      guard let skew = host.sample?.clockSkew, abs(skew) > limit else { return nil }
      return Finding(
        .broken,
        .machine(host.name, what: "clock"),
        "its clock is \(text(skew)) this machine's",
        remedies: [remedy]
      )
    }
  }

  /// Returns the finding about this machine's clock, and the evidence that does not depend on it.
  ///
  /// With a wrong time, this machine rejects good certificates, and EKS rejects its tokens.
  static func ofOperator(in evidence: Evidence) -> (Finding, Evidence)? {
    guard let skew = commonSkew(in: evidence) else { return nil }
    var rest: Evidence = evidence
    var errors: [String] = []
    func forget<Value>(_ answer: inout Response<Value>) {
      guard case .failed(let failure) = answer,
        failure.kind == .unreachable || failure.kind == .unauthenticated
      else { return }
      errors.append(failure.why ?? failure.what)
      answer = .unasked
    }
    for index in rest.hosts.indices {
      forget(&rest.hosts[index].member)
      forget(&rest.hosts[index].server)
    }
    forget(&rest.api)
    if abs(skew) > 86_400 { rest.expiries = [] }
    let answering: [String] = evidence.hosts.filter { $0.sample != nil }.map(\.name)
    // With one host, it is unknown which of the two clocks is wrong.
    let only: String? = answering.count == 1 ? answering.first : nil
    var finding: Finding = Finding(
      errors.isEmpty ? .advice : .broken,
      only.map { .machine($0, what: "clock") } ?? .object(title: "clock"),
      only == nil
        ? "this machine's clock is \(text(-skew)) the clocks of all hosts"
        : "its clock is \(text(skew)) this machine's",
      evidence: errors.prefix(1).map { "so the state of the cluster is unknown: \($0)" },
      remedies: ["find out which clock is wrong, and \(remedy)"]
    )
    finding.rule = name
    return (finding, rest)
  }
}
