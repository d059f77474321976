// SPDX-License-Identifier: Apache-2.0

import Crypto
import Essentials
package import Values
import _CryptoExtras

extension Sensitive {
  /// The work factor of `slowDigest`, which only the simulation lowers.
  @TaskLocal package static var digestWork: Int = AgeHeader.workFactor

  /// Returns a keyed digest, which reveals nothing without `key`.
  package func digest(key: Sensitive, salt: String) -> Values.Digest {
    let key = SymmetricKey(data: key.reveal())
    return Values.Digest(
      of: HMAC<SHA256>.authenticationCode(for: Array(salt.utf8) + reveal(), using: key)
    )
  }

  /// Returns a digest that is as expensive to brute-force as a backup's passphrase.
  package func slowDigest(salt: String) throws -> Values.Digest {
    try AgeHeader.wrappingKey(self, Data(salt.utf8), Self.digestWork)
      .withUnsafeBytes { Values.Digest(of: $0) }
  }
}
