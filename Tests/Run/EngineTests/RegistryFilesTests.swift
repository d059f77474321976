// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import TestSupport
import TestTraits
import Testing
import Values

@testable import Spec

/// Certificate authorities and passwords in files beside the spec.
@Suite(.needsPackages) struct RegistryFilesTests {
  private static func read(_ directory: Scratch, ca: String?, password: String?) throws
    -> RegistryFiles
  {
    try RegistryFiles(
      readFor: [
        RegistrySpec(
          name: "r.example",
          caFile: ca.map { "\(directory.path)/\($0)" },
          login: password.map {
            RegistryCredentials(username: "u", passwordFile: "\(directory.path)/\($0)")
          }
        )
      ]
    )
  }

  /// A directory with a certificate, its key, and both in one file.
  private static func directory() async throws -> Scratch {
    let directory = try Scratch()
    let made = try await Command.run([
      "sh", "-euc",
      """
      cd "$1"
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -keyout ca.key \
        -out ca.crt -subj /CN=x 2>/dev/null
      openssl x509 -in ca.crt -outform der -out ca.der
      cat ca.crt ca.key >both
      { echo 'Our registry'; cat ca.crt; echo; cat ca.crt; } >two
      """, "make", directory.path,
    ])
    #expect(made.exitCode == 0, "\(made.error)")
    return directory
  }

  @Test func textBetweenCertificatesIsDropped() async throws {
    let directory = try await Self.directory()
    defer { directory.remove() }
    let one = try Self.read(directory, ca: "ca.crt", password: nil).authorities["r.example"]
    let two = try Self.read(directory, ca: "two", password: nil).authorities["r.example"]
    let certificate = try #require(one)
    #expect(certificate.hasPrefix("-----BEGIN CERTIFICATE-----\n") && certificate.hasSuffix("-\n"))
    #expect(two == certificate + certificate)
  }

  @Test(arguments: [
    ("ca.key", "it contains a "), ("both", "it contains a "),
    ("ca.der", "openssl x509 -inform der"),
    ("none", "cannot read the certificate authority of the registry r.example"),
  ])
  func otherFilesAreRejected(_ name: String, _ says: String) async throws {
    let directory = try await Self.directory()
    defer { directory.remove() }
    let failures = try #require(throws: Failures.self) {
      try Self.read(directory, ca: name, password: nil)
    }
    #expect(failures.failures.map(\.kind) == [.invalidInput])
    #expect(failures.description.contains(says), "\(failures)")
  }

  @Test(arguments: [
    ("secret\n", "secret"), ("secret", "secret"), ("a b\r\n", "a b"), ("{\n}\n", "{\n}"),
    ("\u{FEFF}secret\r\n", "secret"),
  ])
  func finalLineBreaksAreNotPartOfThePassword(_ text: String, _ password: String) throws {
    let directory = try Scratch()
    defer { directory.remove() }
    try directory.write(text, to: "p")
    let files = try Self.read(directory, ca: nil, password: "p")
    #expect(files.passwords == ["r.example": Sensitive(password)])
  }

  @Test func allInvalidFilesAreReportedTogether() throws {
    let directory = try Scratch()
    defer { directory.remove() }
    try directory.write("\n", to: "empty")
    let registries = ["empty", "none"].map {
      RegistrySpec(
        name: "\($0).example",
        caFile: "\(directory.path)/ca.crt",
        login: RegistryCredentials(username: "u", passwordFile: "\(directory.path)/\($0)")
      )
    }
    let failures = try #require(throws: Failures.self) {
      try RegistryFiles(readFor: registries)
    }
    #expect(failures.failures.count == 4)
    #expect(failures.description.contains("/empty is empty"))
  }
}
