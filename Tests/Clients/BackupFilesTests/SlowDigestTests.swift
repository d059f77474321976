// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Testing
import Values

@Suite struct SlowDigestTests {
  /// Plans and clusters store such digests; this one is from Python's `hashlib`, with 2^17 rounds.
  @Test func itHasTheFullWorkFactor() throws {
    let digest = try Sensitive("secret").slowDigest(salt: "demo")
    #expect(digest.hex == "0d9e40441676985888010d9b369e07e4cff18d6265673db403d04e5f3dcf2465")
  }
}
