// SPDX-License-Identifier: Apache-2.0

import Spec
import Testing
import Values

@testable import Engine

struct RecordedHostKeyTests {
  private static let key = "SHA256:" + String(repeating: "a", count: 43)

  private static func host(_ name: String, at address: String, key: String?) -> HostSpec {
    HostSpec(
      name: name,
      ssh: SSHSpec(address: address, hostKey: key),
      nodeIP: .unspecified,
      roles: [.worker]
    )
  }

  @Test(arguments: [
    ("pinned", "a", key), ("pinned", "new", "accept-new"), ("new", "a", "accept-new"),
    ("known", "b", nil), ("revoked", "c", key), ("revoked", "new", "accept-new"),
    ("stolen", "d", nil),
  ])
  func onlyANewMachineIsTrustedOnFirstUse(name: String, address: String, rule: String?) {
    var record = StateRecord()
    record.hosts = [
      Self.host("pinned", at: "a", key: Self.key), Self.host("known", at: "b", key: nil),
    ].compactMap(KnownHost.init)
    record.revokedLogins = ["revoked c \(Self.key)", "stolen d"]
    #expect(record.hostKey(of: Self.host(name, at: address, key: "accept-new")) == rule)
  }
}
