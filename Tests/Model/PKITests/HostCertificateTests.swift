// SPDX-License-Identifier: Apache-2.0

import Essentials
import PKI
import TestSupport
import TestTraits
import Testing
import Values

/// Certificates that users made for their hosts, here with OpenSSL.
@Suite(.needsPackages) struct HostCertificateTests {
  let directory: Scratch

  /// Makes certificates for `rack-1` and `rack-2`, valid for 30 days.
  init() async throws {
    directory = try Scratch()
    for (host, key) in [("rack-1", ["ec", "ec_paramgen_curve:P-256"]), ("rack-2", ["rsa"])] {
      let path = "\(directory.path)/\(host)"
      let made = try await Command.run(
        ["openssl", "req", "-x509", "-nodes", "-days", "30", "-subj", "/CN=\(host)"]
          + ["-keyout", "\(path).key", "-out", "\(path).crt", "-newkey", key[0]]
          + key.dropFirst().flatMap { ["-pkeyopt", $0] }
      )
      try #require(made.exitCode == 0, "\(made.error)")
    }
  }

  private func read(_ host: String, days: Double = 0) throws -> HostCertificate {
    try HostCertificate(
      of: host,
      in: directory.path,
      now: Date().addingTimeInterval(60 + days * 86400)
    )
  }

  @Test(arguments: ["rack-1", "rack-2"])
  func aPairIsRead(_ host: String) throws {
    let found = try read(host)
    let text = try directory.text(of: "\(host).crt")
    #expect(found.credential.certificate == text)
    #expect(found.credential.key?.revealText().hasPrefix("-----BEGIN PRIVATE KEY-----\n") == true)
    #expect(found.warning == nil)
  }

  @Test func anOldCertificateCausesAWarningAndThenAnError() throws {
    let warning = try #require(try read("rack-1", days: 21).warning)
    #expect(warning.host == "rack-1" && warning.what.contains("rack-1.crt expires on "))
    for (days, says) in [(31.0, "expired on"), (-2.0, "is not valid before")] {
      let failure = try #require(throws: Failure.self) { try read("rack-1", days: days) }
      #expect(failure.kind == .invalidInput && failure.what.contains(says), "\(failure)")
    }
  }

  @Test func faultsAreNamedWithoutTheKey() throws {
    let certificate = try directory.text(of: "rack-1.crt")
    let key = try directory.text(of: "rack-1.key")
    let faults = [
      ("none", "", "", "none.crt is missing"), ("half", certificate, "", "half.key is missing"),
      ("chain", certificate + certificate, key, "chain.crt is not one certificate"),
      ("odd", certificate, certificate, "odd.key is not one unencrypted private key"),
      ("other", try directory.text(of: "rack-2.crt"), key, "other.crt belongs to another key"),
    ]
    for (name, certificate, key, says) in faults {
      if !certificate.isEmpty { try directory.write(certificate, to: "\(name).crt") }
      if !key.isEmpty { try directory.write(key, to: "\(name).key") }
      let failure = try #require(throws: Failure.self) { try read(name) }
      #expect(failure.what.contains(says), "\(failure)")
      #expect(!failure.description.contains("PRIVATE KEY") && failure.remedy != nil)
    }
  }
}
