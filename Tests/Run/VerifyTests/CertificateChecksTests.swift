// SPDX-License-Identifier: Apache-2.0

import Essentials
import Testing

@testable import Verify

@Suite struct CertificateChecksTests {
  private static let day = 86_400.0

  @Test(arguments: [
    (365 * day, 8 * day, false), (365 * day, 6 * day, true), (day, day / 4, false),
    (day, day / 8, true), (1200, 400, false), (1200, 100, true), (1200, -1, true),
  ])
  func failsOnlyWhenRenewalIsLate(lifetime: Double, left: Double, isEnding: Bool) {
    let end = Date(timeIntervalSince1970: 2e9)
    #expect(CertificateChecks.isEnding(from: end - lifetime, to: end, at: end - left) == isEnding)
  }
}
