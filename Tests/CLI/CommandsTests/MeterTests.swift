// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Commands

@Suite struct MeterTests {
  @Test(arguments: [
    (Meter(done: 0, total: 0), "[--------------------] 0 %"),
    (Meter(done: 48, total: 100), "[#########-----------] 48 %"),
    (Meter(done: 1, total: 4, elapsed: .seconds(1)), "[#####---------------] 25 %"),
    (Meter(done: 1, total: 4, elapsed: .seconds(10)), "[#####---------------] 25 %, 31 s left"),
    (Meter(done: 99, total: 100, elapsed: .seconds(10)), "[###################-] 99 %"),
    (Meter(done: 4, total: 4, elapsed: .seconds(10)), "[####################] 100 %"),
    (Meter(done: 5, total: 4), "[####################] 100 %"),
  ])
  func worksShowHowFarTheyAre(_ meter: Meter, _ text: String) {
    #expect("\(meter.bar) \(meter.text)" == text)
  }
}
