// SPDX-License-Identifier: Apache-2.0

import Spec
import Synchronization
import Testing
import Values

@testable import Commands

@Suite("Questions for sudo passwords") struct SudoPasswordTests {
  @Test("a host gets only a password that was given for it")
  func scope() async throws {
    let questions = Mutex<[String]>([])
    let hosts = ["a", "b", "c"].map {
      HostSpec(name: $0, ssh: nil, nodeIP: .unspecified, roles: [.worker])
    }
    let passwords = SudoPasswords(of: hosts) { question in
      questions.withLock {
        $0.append(question)
        return Sensitive("password \($0.count)")
      }
    }
    for (host, number) in [("b", 1), ("a", 1), ("old", 2), ("c", 1), ("old", 2)] {
      #expect(try await passwords.ask(host) == Sensitive("password \(number)"))
    }
    #expect(
      questions.withLock { $0 } == [
        "sudo password for b, and for these if they ask: a, c\npassword: ",
        "sudo password for old\npassword: ",
      ]
    )
  }
}
