// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Testing
import Values

@testable import Components

/// The rules of a port that the spec no longer has.
struct ClosingPortTests {
  @Test(arguments: [CNIType.none, .bridge], [2381, 10249])
  func aPortKeepsItsRulesWhileAServiceListens(cni: CNIType, port: Int) throws {
    var fixture = Fixture(Minor(1, 34))
    fixture.cluster.network.cni = cni
    func isGuarded() throws -> Bool {
      let script = try fixture.resources("beta").file(Layout.networkScript)?.bytes ?? []
      return String(decoding: script, as: UTF8.self)
        .contains("\n-A KUBEWRIGHT-INPUT -p tcp --dport \(port) -j DROP\n")
    }
    #expect(try !isGuarded())
    fixture.facts.guardedPorts = [port]
    #expect(try isGuarded())
  }
}
