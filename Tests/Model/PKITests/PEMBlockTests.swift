// SPDX-License-Identifier: Apache-2.0

import PKI
import Testing

struct PEMBlockTests {
  @Test func onlyCompleteBlocksCountAndTheLastNeedsNoLineEnd() {
    let block: String = "-----BEGIN A-----\nx\n-----END A-----"
    #expect(PEMText.blocks("A", in: "# one\n\(block)\n\n\(block)") == [block + "\n", block + "\n"])
    #expect(PEMText.blocks("A", in: "\(block)\n-----BEGIN A-----\ny") == [block + "\n"])
  }
}
