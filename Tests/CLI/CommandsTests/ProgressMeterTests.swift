// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Commands

@Suite struct ProgressMeterTests {
  @Test(arguments: [
    (ProgressMeter(done: 0, total: 0), "[--------------------] 0 %"),
    (ProgressMeter(done: 48, total: 100), "[#########-----------] 48 %"),
    (ProgressMeter(done: 1, total: 4, elapsed: .seconds(1)), "[#####---------------] 25 %"),
    (
      ProgressMeter(done: 1, total: 4, elapsed: .seconds(10)),
      "[#####---------------] 25 %, 31 s left"
    ),
    (ProgressMeter(done: 99, total: 100, elapsed: .seconds(10)), "[###################-] 99 %"),
    (ProgressMeter(done: 4, total: 4, elapsed: .seconds(10)), "[####################] 100 %"),
    (ProgressMeter(done: 5, total: 4), "[####################] 100 %"),
  ])
  func worksShowHowFarTheyAre(_ meter: ProgressMeter, _ text: String) {
    #expect("\(meter.bar) \(meter.text)" == text)
  }
}
