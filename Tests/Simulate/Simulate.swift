// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Simulation

/// `simulate COUNT [FIRST-SEED]` runs at least so many sequences on all cores, and prints those
/// that break an invariant.
///
/// Without a seed, it begins with a random one.
///
/// `simulate pool COUNT [FIRST-SEED]` runs only sequences with an open group.
///
/// `simulate year [SEED [DAYS [ARRIVALS]]]` runs an autoscaling group for a year.
///
/// `simulate script SEED` prints a sequence for `scripts/simulate-on-lab`.
@main
enum Simulate {
  static func main() async {
    let arguments = CommandLine.arguments.dropFirst().compactMap { UInt64($0) }
    if CommandLine.arguments.dropFirst().first == "script" {
      for line in await Simulation.labScript(seed: arguments.first ?? 1) { print(line) }
      return
    }
    if CommandLine.arguments.dropFirst().first == "year" { return await runYear(arguments) }
    let isPoolOnly = CommandLine.arguments.dropFirst().first == "pool"
    let wanted = arguments.first ?? 1000
    let first = arguments.dropFirst().first ?? .random(in: 1000..<1 << 40)
    print("first seed: \(first)")
    let start = ContinuousClock.now
    var count = 0
    var findings = 0
    var refusals: [String: Int] = [:]
    await withTaskGroup(of: Simulation.Outcome.self) { group in
      var next = first
      func add() {
        guard count < wanted else { return }
        group.addTask { [next] in
          var outcome = await Simulation.explorePool(seed: next)
          if !isPoolOnly { outcome.add(await Simulation.explore(seed: next)) }
          return outcome
        }
        next += 1
      }
      for _ in 0..<min(wanted / 30 + 1, UInt64(ProcessInfo.processInfo.activeProcessorCount)) {
        add()
      }
      while let outcome = await group.next() {
        count += outcome.count
        add()
        for error in outcome.refusals { refusals[String(error.prefix(160)), default: 0] += 1 }
        for finding in outcome.findings.prefix(max(0, 20 - findings)) { print(finding) }
        // A run that takes hours may be stopped.
        findings += outcome.findings.count
        if count % 1000 < outcome.count { print("\(count) sequences so far, \(findings) failed") }
        fflush(nil)
      }
    }
    print("errors that remained when all machines worked again:")
    for (error, count) in refusals.sorted(by: { $0.value > $1.value }).prefix(25) {
      print("  \(count)  \(error.split(separator: "\n").joined(separator: " | "))")
    }
    print("\(count) sequences in \(ContinuousClock.now - start)")
    print("\(count - findings) passed, \(findings) failed")
    if findings > 0 { exit(1) }
  }

  private static func runYear(_ arguments: [UInt64]) async {
    let seed: UInt64 = arguments.first ?? .random(in: 1000..<1 << 40)
    let days: Int = Int(clamping: arguments.dropFirst().first ?? 365)
    let arrivals: Int = arguments.dropFirst(2).first.map { Int(clamping: $0) } ?? days * 2000 / 365
    print("seed: \(seed)")
    let start: ContinuousClock.Instant = .now
    let (finding, tally) = await Simulation.runYear(seed: seed, days: days, arrivals: arrivals) {
      if $0.days.isMultiple(of: 30) { print("\($0.days) days so far, \($0.arrivals) arrivals") }
      fflush(nil)
    }
    let hasPassed: Bool = finding.result.violations.isEmpty
    if !hasPassed { print(finding) }
    print("\(tally)\n\(hasPassed ? "passed" : "failed") in \(ContinuousClock.now - start)")
    if !hasPassed { exit(1) }
  }
}
