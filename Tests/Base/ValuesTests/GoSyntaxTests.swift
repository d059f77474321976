// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

struct GoSyntaxTests {
  @Test(
    arguments: [
      ("100m", 0.1), ("1.5", 1.5), ("64Mi", 0x1p26), ("1e3", 1000), ("1E", 1e18), ("-1Ki", -1024),
      ("", nil), ("1K", nil), ("1.2.3", nil), ("nan", nil),
    ] as [(String, Double?)]
  )
  func quantities(_ text: String, _ number: Double?) {
    #expect(GoSyntax.quantity(text) == number)
  }
}
