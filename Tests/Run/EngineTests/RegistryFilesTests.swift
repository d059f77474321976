// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Spec
import TestSupport
import TestTraits
import Testing
import Values

/// Certificate authorities and passwords in files beside the spec.
@Suite(.needsPackages) struct RegistryFilesTests {
  private static func read(_ folder: Scratch, ca: String?, password: String?) throws
    -> RegistryFiles
  {
    try RegistryFiles(
      readFor: [
        RegistrySpec(
          name: "r.example",
          caFile: ca.map { "\(folder.path)/\($0)" },
          login: password.map { RegistryLogin(username: "u", passwordFile: "\(folder.path)/\($0)") }
        )
      ]
    )
  }

  /// A directory with a certificate, its key, and both in one file.
  private static func folder() async throws -> Scratch {
    let folder = try Scratch()
    let made = try await Command.run([
      "sh", "-euc",
      """
      cd "$1"
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -keyout ca.key \
        -out ca.crt -subj /CN=x 2>/dev/null
      openssl x509 -in ca.crt -outform der -out ca.der
      cat ca.crt ca.key >both
      { echo 'Our registry'; cat ca.crt; echo; cat ca.crt; } >two
      """, "make", folder.path,
    ])
    #expect(made.exitCode == 0, "\(made.error)")
    return folder
  }

  @Test func textBetweenCertificatesIsDropped() async throws {
    let folder = try await Self.folder()
    defer { folder.remove() }
    let one = try Self.read(folder, ca: "ca.crt", password: nil).authorities["r.example"]
    let two = try Self.read(folder, ca: "two", password: nil).authorities["r.example"]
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
    let folder = try await Self.folder()
    defer { folder.remove() }
    let failures = try #require(throws: Failures.self) {
      try Self.read(folder, ca: name, password: nil)
    }
    #expect(failures.failures.map(\.kind) == [.invalidInput])
    #expect(failures.description.contains(says), "\(failures)")
  }

  @Test(arguments: [
    ("secret\n", "secret"), ("secret", "secret"), ("a b\r\n", "a b"), ("{\n}\n", "{\n}"),
    ("\u{FEFF}secret\r\n", "secret"),
  ])
  func finalLineBreaksAreNotPartOfThePassword(_ text: String, _ password: String) throws {
    let folder = try Scratch()
    defer { folder.remove() }
    try folder.write(text, to: "p")
    let files = try Self.read(folder, ca: nil, password: "p")
    #expect(files.passwords == ["r.example": Sensitive(password)])
  }

  @Test func allInvalidFilesAreReportedTogether() throws {
    let folder = try Scratch()
    defer { folder.remove() }
    try folder.write("\n", to: "empty")
    let registries = ["empty", "none"].map {
      RegistrySpec(
        name: "\($0).example",
        caFile: "\(folder.path)/ca.crt",
        login: RegistryLogin(username: "u", passwordFile: "\(folder.path)/\($0)")
      )
    }
    let failures = try #require(throws: Failures.self) {
      try RegistryFiles(readFor: registries)
    }
    #expect(failures.failures.count == 4)
    #expect(failures.description.contains("/empty is empty"))
  }
}
