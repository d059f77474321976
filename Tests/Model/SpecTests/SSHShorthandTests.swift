// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Spec

struct SSHShorthandTests {
  static func text(_ login: String) -> String {
    GroupTests.text(defaults: "{roles: [worker], ssh: {user: ubuntu, jump: gate}}")
      .replacing("{address: b}", with: "\"\(login)\"")
  }

  @Test(arguments: [
    ("192.0.2.2", SSHSpec(address: "192.0.2.2", user: "ubuntu", jump: "gate")),
    ("admin@b:2222", SSHSpec(address: "b", port: 2222, user: "admin", jump: "gate")),
    ("[2001:db8::2]:22", SSHSpec(address: "2001:db8::2", port: 22, user: "ubuntu", jump: "gate")),
  ])
  func mergesWithTheDefaults(login: String, expected: SSHSpec) {
    #expect(SpecFixture.read(Self.text(login)).spec?.hosts[1].ssh == expected)
  }

  @Test(arguments: ["", "admin@", "b:70000", "-v", "admin:swordfish@b", "ssh b"])
  func refusesOtherText(login: String) {
    #expect(
      SpecFixture.read(Self.text(login)).diagnostics.map(\.message)
        == ["is not [USER@]ADDRESS[:PORT], such as ubuntu@192.0.2.11"]
    )
  }
}
