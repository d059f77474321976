// SPDX-License-Identifier: Apache-2.0

import Spec
import TestSupport
import TestTraits
import Testing
import Values

@testable import Engine

@Suite(.needsLinux, .needsPackages) struct ProxySyncTests {
  private static let time = "kubeproxy_sync_proxy_rules_last_timestamp_seconds"
  private static let count = "kubeproxy_sync_proxy_rules_latency_microseconds_count"
  private static let attempts =
    "kubeproxy_sync_proxy_rules_duration_seconds_count{ip_family=\"IPv4\"}"
  private static let ipv4 = "\(time){ip_family=\"IPv4\"} 1.7e+09"
  private static let ipv6 = "\(time){ip_family=\"IPv6\"} 1.7e+09"

  @Test(
    arguments: [
      ("", .silent), ("\(time) 1", .silent), ("unknown", .unknown), ("answered", .pending),
      ("answered\n\(count) 1", .pending), ("answered\n\(count) 2", .synced),
      ("answered\n\(time) 0\n\(count) 2", .pending), ("answered\n\(time) 1.7e+09", .synced),
      ("answered\n\(ipv6)", .pending), ("answered\n\(ipv4)", .synced),
      ("answered\n\(time) NaN", .pending), ("answered\n\(attempts) 0", .pending),
      ("answered\n\(attempts) 1\n\(ipv6)", .failed), ("answered\n\(attempts) 1\n\(ipv4)", .synced),
    ] as [(String, ProxySync)]
  )
  func metricsTellWhetherRulesAreWritten(_ answer: String, _ state: ProxySync) {
    #expect(ProxySync(answer: answer, network: NetworkSpec()) == state)
  }

  @Test(arguments: [
    (3, 110, 130, true), (0, 110, 130, false), (3, 90, 130, false), (3, 129, 130, false),
  ])
  func aChangeThatIsNotWrittenCountsAfterFailures(failures: Int, queued: Int, now: Int, fails: Bool)
  {
    let answer: String = """
      answered
      \(Self.time) 100
      kubeproxy_sync_proxy_rules_last_queued_timestamp_seconds \(queued)
      kubeproxy_sync_proxy_rules_iptables_restore_failures_total \(failures)
      now \(now)
      """
    #expect(ProxySync(answer: answer, network: NetworkSpec()) == (fails ? .failed : .synced))
  }

  @Test func dualStackNeedsBothFamilies() {
    var network = NetworkSpec()
    network.podCIDRs.second = CIDR("fd00:1::/56")
    network.serviceCIDRs.second = CIDR("fd00:2::/112")
    network.nodePrefixes.second = 64
    #expect(ProxySync(answer: "answered\n\(Self.ipv4)", network: network) == .pending)
    #expect(ProxySync(answer: "answered\n\(Self.ipv4)\n\(Self.ipv6)", network: network) == .synced)
  }

  @Test func theUserspaceModeOnlyHasToAnswer() {
    var network = NetworkSpec()
    network.proxyMode = .userspace
    #expect(ProxySync(answer: "answered", network: network) == .synced)
  }

  /// Serves the metrics in its first argument while the command in the others runs.
  private static let server = """
    import http.server, subprocess, sys, threading
    class Handler(http.server.BaseHTTPRequestHandler):
      def do_GET(self):
        self.send_response(200 if self.path == "/metrics" else 404)
        self.end_headers()
        self.wfile.write(f"# HELP\\n{sys.argv[1]}\\n".encode())
    server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    port = str(server.server_port)
    if not sys.argv[1]: server.shutdown(); server.server_close()
    subprocess.run([word.replace("proxy_sync 1", "proxy_sync " + port) for word in sys.argv[2:]])
    """

  /// `client` is the only one on the host, and `process` is what systemd reports.
  @Test(
    arguments: [
      ("curl", 7, ipv4, .synced), ("bash", 7, ipv4, .synced), ("wget", 7, ipv4, .synced),
      ("curl", 7, "", .silent), ("bash", 7, "", .silent), ("wget", 7, "", .silent),
      ("bash", 7, "\(time) 0", .pending), ("true", 7, ipv4, .unknown), ("curl", 0, "", .unknown),
      ("curl", 7, "\(attempts) 1", .failed),
    ] as [(String, Int, String, ProxySync)]
  )
  func hostsAskWithWhatTheyHave(
    _ client: String,
    _ process: Int,
    _ metrics: String,
    _ state: ProxySync
  ) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let unit = "#!/bin/sh\necho SubState=running; echo MainPID=\(process)\n"
    try scratch.write(unit, to: "systemctl", mode: 0o755)
    for binary in [client, "cat", "date", "grep", "sort", "timeout", "tr"] {
      let path = try Command.path(of: binary == "wget" ? "busybox" : binary)
      try await Command.run("ln", "-s", path, "\(scratch.path)/\(binary)")
    }
    let result = try await Command.run(
      ["python3", "-c", Self.server, metrics, "env", "PATH=\(scratch.path)"]
        + ["http_proxy=http://127.0.0.1:1", "/bin/sh", "-c", ProxySync.script(port: 1)]
    )
    #expect(ProxySync(answer: result.output, network: NetworkSpec()) == state, "\(result.error)")
  }
}
