// SPDX-License-Identifier: Apache-2.0

import Manifests
import Testing
import Values

/// What plans and errors show of objects.
///
/// In the tables, `PW` is a password, and `SUM` its digest.
struct ObjectMaskTests {
  private static func value(_ text: String, _ password: String) throws -> JSONValue {
    let filled = text.replacing("PW", with: password)
      .replacing("SUM", with: Digest(of: password).hex)
    return try #require(ManifestReader.document(filled))
  }

  private static func shown(_ text: String, from old: String, to new: String, isValue: Bool) throws
    -> [String?]
  {
    var object = APIObject(try value(text, new), reason: "")
    if isValue { object.passwords = try value("db: [{adminPassword: PW}]", new).passwords }
    let pair = ObjectText.shown(object, from: try value(text, old), to: object.content)
    return [pair.old, pair.new, ObjectText.shown(object, from: nil, to: object.content).new]
  }

  @Test(arguments: [
    ("{kind: Secret, data: {a: PW}}", false), ("{kind: Secret, stringData: {a: PW}}", false),
    ("{kind: Secret, stringData: [PW]}", false),
    ("spec: {annotations: {checksum/secret: SUM}}", false),
    ("spec: {labels: {checksum/config: PW}}", false),
    ("metadata: {annotations: {run: pre-install SUM}}", false),
    ("env: [{name: DB_PASSWORD, value: PW}]", false), ("args: [--password=PW, -v]", false),
    ("args: [--password, PW]", false), ("data: {url: 'postgres://me:PW@db/'}", false),
    ("data: {ini: \"a=1\\npassword = PW\\n\"}", false), ("data: {script: login PW now}", true),
    ("args: [login, PW]", true),
  ])
  func aChangeShowsButNotItsPassword(text: String, isValue: Bool) throws {
    let one = try Self.shown(text, from: "swordfish", to: "hunter2", isValue: isValue)
    let other = try Self.shown(text, from: "letmein", to: "opensesame", isValue: isValue)
    let same = try Self.shown(text, from: "letmein", to: "letmein", isValue: isValue)
    #expect(one == other)
    #expect(one[0] != one[1] && same[0] == same[1])
  }

  @Test(arguments: ["data: {script: login}", "data: {other: a}"])
  func aPasswordThatHasLeftTheValuesIsHidden(now: String) throws {
    let object = APIObject(try Self.value(now, ""), reason: "").owned(by: "shop", in: "shop")
    let previous = try Self.value("data: {script: login PW}", "swordfish")
    let shown = ObjectText.shown(object, from: previous, to: object.content)
    #expect(shown.old?.contains("script: (hidden)") == true && shown.hidesOldValues)
  }

  @Test func aUsersWordIsNoPlaceholder() throws {
    let object = APIObject(try Self.value("data: {menu: shown}", ""), reason: "")
    let previous = try Self.value("data: {menu: (hidden)}", "")
    let shown = ObjectText.shown(object, from: previous, to: object.content)
    #expect(shown.old?.contains("menu: (hidden)") == true && !shown.hidesOldValues)
  }

  @Test func fieldsOfOthersAreLeftOutAndOwnOnesAreShown() throws {
    let object = APIObject(
      try Self.value("{image: 'a:2', env: [{name: A, value: b}]}", ""),
      reason: ""
    )
    let rest = "env: [{name: A, value: b}, {name: PIN, value: PW}], note: PW"
    let pair = ObjectText.shown(
      object,
      from: try Self.value("{image: 'a:1', \(rest)}", "swordfish"),
      to: try Self.value("{image: 'a:2', \(rest)}", "swordfish")
    )
    #expect(pair.old?.contains("a:1") == true && pair.new.contains("a:2"))
    #expect(pair.new.contains("value: b") && !"\(pair)".contains("swordfish"))
  }

  @Test func aRejectedValueOfASecretIsNotQuoted() throws {
    let secret = APIObject(
      try Self.value("{kind: Secret, stringData: {a: PW}}", "731942"),
      reason: ""
    )
    let failure = secret.failure("rejected", why: ".stringData.a: expected string, got {731942}")
    #expect(failure.why == ".stringData.a: expected string, got {[redacted]}")
  }
}
