// SPDX-License-Identifier: Apache-2.0

import Catalog
import Essentials
import TestSupport
import TestTraits
import Testing
import Values

@testable import Engine
@testable import Findings

@Suite(.needsPackages) struct PresetAuthorityTests {
  @Test(arguments: [(600, nil), (720, false), (1000, true)] as [(Int64, Bool?)])
  func hubblesCAIsDueBeforeItsCronJobRefusesIt(age: Int64, isLate: Bool?) async throws {
    let pem = try await Command.run([
      "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
      "-subj", "/CN=a", "-days", "1095", "-keyout", "/dev/null",
    ]).output
    let expiry = ChartCertificates.expiry(
      of: try #require(Preset.cilium.signer),
      in: "kube-system",
      ["data": ["ca.crt": .string(Data(pem.utf8).base64EncodedString())]],
      at: Timestamp.now().advanced(bySeconds: age * 86_400)
    )
    #expect(expiry?.isLate == isLate)
  }
}
