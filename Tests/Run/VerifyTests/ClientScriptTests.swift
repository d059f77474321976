// SPDX-License-Identifier: Apache-2.0

import Spec
import TestSupport
import TestTraits
import Testing
import Values

@testable import Verify

/// The scripts of test pods, run by this machine's busybox in a network namespace of their own.
@Suite(.needsRoot) struct ClientScriptTests {
  private static let cluster = ClusterSpec(
    name: "test",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 30, 0)),
    controlPlane: ControlPlaneSpec(),
    hosts: [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 0x7F00_0001), roles: [.etcd])]
  )

  /// Gives `known.test` an address, over UDP and TCP, and port 80 a page.
  ///
  /// It denies `later.test` and `servers` three times, as a cache does that is older than a record.
  private static let nameServer = #"""
    import collections, os, socketserver, threading
    asked = collections.Counter()
    def answer(query, transport):
      asked[query[12:], transport] += 1
      is_new = query[12:].startswith((b"\5later", b"\7servers"))
      is_known = query[12:18] == b"\5known" or is_new and asked[query[12:], transport] > 3
      record = b"\xc0\x0c\0\1\0\1\0\0\0\5\0\4\x7f\0\0\2" if is_known and query[-3] == 1 else b""
      flags = b"\x81\x80" if is_known else b"\x81\x83"
      return query[:2] + flags + bytes([0, 1, 0, bool(record), 0, 0, 0, 0]) + query[12:] + record
    class UDP(socketserver.BaseRequestHandler):
      def handle(self): self.request[1].sendto(answer(self.request[0], UDP), self.client_address)
    class TCP(socketserver.StreamRequestHandler):
      def handle(self):
        text = answer(self.rfile.read(self.rfile.read(2)[1]), TCP)
        self.wfile.write(bytes([0, len(text)]) + text)
    class Web(socketserver.StreamRequestHandler):
      def handle(self):
        while self.rfile.readline().strip(): pass
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\npage")
    web = socketserver.TCPServer(("127.0.0.2", 80), Web)
    udp = socketserver.UDPServer(("10.96.0.10", 53), UDP)
    tcp = socketserver.ThreadingTCPServer(("10.96.0.10", 53), TCP)
    if os.fork() == 0:
      threading.Thread(target=udp.serve_forever).start()
      threading.Thread(target=web.serve_forever).start()
      tcp.serve_forever()
    """#

  /// Runs a client beside the server of `b`; connections to 127.0.0.3 come from a strange address.
  private func run(_ client: ClientScript) async throws -> PodReport {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let server = ClientScript.server(on: "b", directory: "\(scratch.path)/www")
    let result = try await Command.run(
      ["unshare", "--net", "--mount", "--pid", "--fork", "sh", "-ec"] + [
        """
        ip link set lo up
        ip address add 10.96.0.10/32 dev lo
        ip route add local 127.0.0.3 dev lo src 127.0.0.9 table local
        echo 'nameserver 10.96.0.10' >"$4"
        mount --bind "$4" /etc/resolv.conf
        python3 -c "$3" >/dev/null 2>&1
        /bin/busybox sh -c "$1" &
        until /bin/busybox nc 127.0.0.1 8080 </dev/null 2>/dev/null; do kill -0 $!; sleep 0.1; done
        PATH=/nowhere /bin/busybox sh -c "$2" 2>&1
        """, "-", server, client.text, Self.nameServer, "\(scratch.path)/resolv.conf",
      ]
    )
    let report = PodReport(log: result.output)
    #expect(report.isWhole, "\(result.output)\(result.error)")
    return report
  }

  @Test(arguments: [("127.0.0.1", "127.0.0.1"), ("::1", "::1"), ("127.0.0.3", nil)])
  func theServerSeesTheClientsAddress(_ server: String, _ seen: String?) async throws {
    var client = ClientScript(tries: 3)
    client.listAddresses()
    client.reach("b", at: PerFamily(server))
    let report = try await run(client)
    #expect(report.checks(of: [.pod(node: "b")], from: "pod").map(\.passed) == [true])
    #expect(report.answer(to: .large(node: "b"))?.succeeded == true)
    let check = SourceAddressCheck(cluster: Self.cluster, own: report.answer(to: .addresses))
      .check(report, peers: ["b"], from: "pod")
    #expect(check?.passed == (seen != nil))
    let detail =
      seen.map { "seen as \($0) on b" }
      ?? "the pod on b sees 127.0.0.9 instead (source NAT); run `kubewright up`"
    #expect(check?.detail.hasPrefix(detail) == true, "\(String(describing: check))")

    // With the user's own pod network, source NAT is reported and passes.
    var brought = Self.cluster
    brought.network.cni = .none
    let other = SourceAddressCheck(cluster: brought, own: report.answer(to: .addresses))
      .check(report, peers: ["b"], from: "pod")
    #expect(other?.passed == true)
    #expect(other?.detail.contains("sees 127.0.0.9 instead") == (seen == nil))
  }

  @Test func failedConnectionsSayWhy() async throws {
    var client = ClientScript(tries: 3)
    client.reach("c", at: PerFamily("127.0.0.1"))
    client.reachService(at: PerFamily("127.0.0.1"))
    client.dial(Self.cluster.hosts, after: IPAddress(raw: 0x7F00_0001), port: 8080)
    let report = try await run(client)
    let checks = report.checks(
      of: [.pod(node: "c"), .service, .dial, .etcd(host: "a")],
      from: "pod"
    )
    #expect(checks.map(\.passed) == [false, false, true, true])
    #expect(checks[0].detail == "no answer: another server answered: b")
    #expect(checks[1].detail.hasSuffix("Connection refused"))
    let address = SourceAddressCheck(cluster: Self.cluster, own: nil)
    #expect(address.check(report, peers: ["c"], from: "pod") == nil)
  }

  @Test func namesAreResolvedOverBothTransports() async throws {
    let queries = ["known.test", "other.test"].flatMap { name in
      NameQuery.Transport.allCases.map { NameQuery(subject: name, name: name, transport: $0) }
    }
    var client = ClientScript(tries: 2)
    client.resolve(queries, in: Self.cluster.network, cacheSeconds: 0)
    let checks = try await run(client).checks(of: queries.map { .name($0) }, from: "pod")
    #expect(checks.map(\.passed) == [true, true, false, false], "\(checks)")
    #expect(checks[2].detail.hasSuffix("NXDOMAIN"))
    #expect(checks[3].detail == "no answer: the answer has no address")
  }

  @Test func newNamesAreAskedUntilTheCacheHasForgottenItsDenial() async throws {
    let queries = NameQuery.Transport.allCases.map {
      NameQuery(subject: "a service", name: "later.test", transport: $0)
    }
    var client = ClientScript(tries: 2)
    client.resolve(queries, in: Self.cluster.network)
    let checks = try await run(client)
      .checks(of: queries.map { .name($0) } + [.serviceName], from: "pod")
    #expect(checks.map(\.passed) == [true, true, true], "\(checks)")
  }

  @Test(arguments: [
    (8080, "b", true, "200"), (8080, "c", false, "200"), (81, "b", false, "refused"),
  ])
  func aRequestMustGetItsOwnPage(port: Int, page: String, passes: Bool, end: String) async throws {
    var client = ClientScript(tries: 2)
    client.request("site.invalid", at: IPAddress(raw: 0x7F00_0001), port: port, page: page)
    let answer = try await run(client).answer(to: .ingress)
    #expect(answer?.succeeded == passes && answer?.words.last == end)
  }

  @Test func aCommandThatHangsIsEnded() async throws {
    let script = ClientScript.functions + "report 'pod a' 1 0 within 1 sleep 600\n"
    let report = PodReport(log: try await Command.run("/bin/busybox", "sh", "-c", script).output)
    #expect(report.answer(to: .pod(node: "a"))?.text == "timed out after 1 s")
  }
}
