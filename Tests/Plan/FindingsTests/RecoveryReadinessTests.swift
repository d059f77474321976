// SPDX-License-Identifier: Apache-2.0

import Essentials
import Testing
import Values

@testable import Findings

struct RecoveryReadinessTests {
  /// `a` and `b` are what two members print; `b` is nil if it does not answer.
  private static func safety(_ a: String, _ b: String?, copies: Bool = false) -> RecoveryReadiness {
    var fixture = ClusterFixture()
    fixture.say("a", a)
    if let b { fixture.say("b", b) } else { fixture["b"].answer = .failed(Failure(.step, "down")) }
    return RecoveryReadiness(
      fixture.evidence.hosts,
      hasCopyCommand: copies,
      backupTime: nil,
      keys: .onlyHere,
      folder: "f",
      now: 1000
    )
  }

  private static let cases: [(String, String?, Bool, String, String)] = [
    ("snapshot 0 none", "", false, "none", "none"),
    ("snapshot 0 none", "", true, "none", "none, so try `kubewright etcd snapshot`"),
    ("copied 990 data", "", false, "none", "10 s old, without keys, and the spec makes no more"),
    ("snapshot 0 none", nil, false, "unknown", "unknown"),
    ("snapshot 400 x", nil, false, "10 minutes old", "unknown"),
    ("snapshot 400 x", "snapshot 990 x", false, "10 s old", "none"),
    ("snapshot 400 x", "", true, "10 minutes old", "unknown"),
    (
      "snapshot 400 x\ncopied 0 none", "", true, "10 minutes old",
      "none, so try `kubewright etcd snapshot`"
    ),
    ("copied 990 data", "copied 400 data+keys", true, "none", "10 s old, without keys"),
    ("copied 400 data", "copied 990 data+keys", true, "none", "10 s old, with keys"),
    ("time 100\nsnapshot 90 x\ncopied 95 data", "", true, "10 s old", "5 s old, without keys"),
    ("snapshot 9223372036854775807 x\ncopied soon data", "", false, "0 s old", "none"),
  ]

  @Test(arguments: cases)
  func unknownIsNotNone(a: String, b: String?, copies: Bool, snapshot: String, away: String) {
    #expect(
      Self.safety(a, b, copies: copies).text
        == "Snapshot: \(snapshot). Copy off the hosts: \(away). Backup: none known. "
        + "Keys: known only in f, so run `kubewright backup`."
    )
  }

  @Test(
    arguments: [
      (nil, #"{"keys":"only-here"}"#),
      ("copied 9 data", #"{"copyHasKeys":false,"copyTime":9,"keys":"only-here","snapshotTime":0}"#),
    ] as [(String?, String)]
  )
  func jsonLacksWhatIsUnknown(b: String?, wanted: String) throws {
    let encoder = JSONEncoder()
    encoder.outputFormatting = .sortedKeys
    #expect(String(decoding: try encoder.encode(Self.safety("", b)), as: UTF8.self) == wanted)
  }
}
