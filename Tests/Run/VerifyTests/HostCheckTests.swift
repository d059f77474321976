// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Testing
import Values

@testable import Verify

@Suite struct HostCheckTests {
  private static func failures(_ corefile: String?, _ edit: (inout HostSetup) -> Void) -> [String] {
    var setup = HostSetup()
    edit(&setup)
    var facts = HostFacts(hostname: "a")
    facts.setup = setup
    let host = HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])
    return HostChecks(host: host, facts: facts).failures(corefile: corefile).map(\.detail)
  }

  private static let closed =
    ".:53 {\n    health {\n    }\n}\ncorp:53 {\n    forward . 192.0.2.1\n}\n"
  private static let forwarding = ".:53 {\n    health {\n    }\n    forward . 192.0.2.1\n}\n"

  @Test(
    arguments: [
      ("127.0.0.1", closed, 1), ("192.0.2.53", closed, 1), ("127.0.0.53", closed, 0),
      ("127.0.0.1", forwarding, 0), ("127.0.0.1", nil, 0),
    ] as [(String, String?, Int)]
  )
  func podsNeedANameServerIfTheirHostHasOne(_ server: String, _ corefile: String?, _ count: Int)
    throws
  {
    let address = try #require(IPAddress(server))
    let found = Self.failures(corefile) { $0.hostResolvers = [address] }
    #expect(found.count == count && found.allSatisfy { $0.contains("addons.dns.upstreams") })
  }

  @Test func podsWithClosedHostPortsAreNamed() {
    let found = Self.failures(nil) { $0.closedPorts = ["shop/web"] }
    #expect(found.map { $0.hasSuffix("`kubectl delete pod -n shop web`") } == [true])
  }

  @Test func theHostsOwnNameServerIsAsked() {
    var script = ClientScript()
    script.resolveOutside(at: IPAddress(raw: 0x7F00_0035))
    #expect(script.text.contains("ask_udp registry.k8s.io 127.0.0.53;"))
  }
}
