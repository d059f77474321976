// SPDX-License-Identifier: Apache-2.0

/// How much of some work is done.
struct ProgressMeter: Sendable {
  var done: Int
  var total: Int
  /// The elapsed time; nil if the parts vary in duration, so that the remaining time cannot be
  /// estimated.
  var elapsed: Duration?
  /// The unit to count in, if a percentage would mislead: `steps`.
  var unit: String?

  private var share: Double { total > 0 ? min(1, Double(done) / Double(total)) : 0 }

  /// `48 %, 12 s left`, or `3 of 60 steps done`.
  var text: String {
    if let unit { return "\(done) of \(total) \(unit) done" }
    let percent = "\(Int(share * 100)) %"
    // Show no time estimate at the start, when it is unreliable, or near the end, when verification
    // and unpacking still follow.
    guard let elapsed, elapsed >= .seconds(2), share >= 0.02, share < 0.95 else { return percent }
    let left = elapsed * ((1 - share) / share)
    return "\(percent), \(left.components.seconds + 1) s left"
  }

  /// `[#########-----------]`.
  var bar: String {
    let width = 20
    let filled = Int(share * Double(width))
    return
      "[\(String(repeating: "#", count: filled))\(String(repeating: "-", count: width - filled))]"
  }
}
