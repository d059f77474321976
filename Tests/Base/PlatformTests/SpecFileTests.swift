// SPDX-License-Identifier: Apache-2.0

import TestSupport
import Testing
import Values

@testable import Platform

private func opened(_ text: String, as name: String, in environment: [String: String] = [:]) throws
  -> SpecFile
{
  try SOPS.$environment.withValue(environment) {
    try SpecFile(stored: Array(text.utf8), path: name, what: "file")
  }
}

struct SpecFileTests {
  @Test(arguments: [
    ("a: 1\r\nb: ENC[AES256_GCM,data:x]\r\n", "line 2 has a value ENC[…] without the metadata"),
    ("a: ENC[AES256_GCM,data:x]\nsops:\n  age:\n", "without the metadata"),
    ("a: ENC[AES256_GCM,data:x]\nsops:\n  lastmodified: x\n", "sops is not in PATH"),
    (#"{"data": "ENC[AES256_GCM,data:x]", "sops": {"lastmodified": "#, "sops is not in PATH"),
  ])
  func encryptedTextNeverPassesForClearText(text: String, why: String) {
    let failure = #expect(throws: Failure.self) { try opened(text, as: "a") }
    #expect(failure?.why?.contains(why) == true)
  }

  @Test(arguments: [
    "", "sops:\n  enabled: true\n", "a: ENC[PKCS7,x]\n", "  # a: ENC[AES256_GCM,data:x]\n",
    "grep -qF 'ENC[AES256_GCM,' a\n", "pattern: '!ENC[AES256_GCM,data:*'\n",
    "description: such as ENC[AES256_GCM,data:...]\n",
    "file: |\n  a: ENC[AES256_GCM,data:x]\n  sops:\n    lastmodified: x\n",
  ])
  func otherTextStaysAsItIs(text: String) throws {
    #expect(try opened(text, as: "a").text() == text)
  }
}

@Suite(.enabled(if: RealSOPS.isPresent, "KUBEWRIGHT_PROGRAMS has no sops"))
struct FileSOPSRealBinaryTests {
  private static let samples: [SOPSFormat: [UInt8]] = [
    .yaml: Array("a: b\n---\nc: 1\n".utf8), .json: Array("{\n\t\"a\": \"b\"\n}\n".utf8),
    .binary: [0xFF, 0, 0x0D, 0x0A], .dotenv: Array("A=b\n".utf8), .ini: Array("[s]\na = b\n".utf8),
  ]

  @Test(arguments: SOPSFormat.allCases)
  func opensEachFormatOnce(format: SOPSFormat) async throws {
    let sops = try await RealSOPS()
    let clear = try #require(Self.samples[format])
    let text = try await sops.encrypt(clear, as: format.rawValue)
    for saved in [text, text, "\u{FEFF}" + text.replacing("\n", with: "\r\n")] {
      #expect(try opened(saved, as: "a", in: sops.environment).bytes == clear)
    }
    #expect(try sops.starts == 2)
  }

  @Test func damagedJSONDoesNotOpenAsYAML() async throws {
    let sops = try await RealSOPS()
    let text = try await sops.encrypt("hunter2".utf8, as: "binary")
    let failure = #expect(throws: Failure.self) {
      try opened(text.replacing("\n}", with: ",\n}"), as: "a", in: sops.environment)
    }
    #expect(failure?.why?.hasSuffix("may be damaged") == true)
  }

  @Test func errorsNameTheCauseButNoValue() async throws {
    let sops = try await RealSOPS()
    let other = try await RealSOPS()
    let text = try await sops.encrypt("a: hunter2\n".utf8, as: "yaml")
    let keyless = #expect(throws: Failure.self) { try opened(text, as: "a", in: other.environment) }
    #expect(keyless?.why?.hasPrefix("sops has no key for it") == true)
    let changes = [
      text.replacing("type:str", with: "type:int", maxReplacements: 1), "b_unencrypted: 1\n" + text,
    ]
    for changed in changes {
      let failure = #expect(throws: Failure.self) {
        try opened(changed, as: "b", in: sops.environment)
      }
      #expect(failure?.why == "it was changed without sops, or it is damaged")
    }
    #expect(try sops.starts + other.starts == 3)
  }
}
