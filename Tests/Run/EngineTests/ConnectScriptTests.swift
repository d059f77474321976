// SPDX-License-Identifier: Apache-2.0

import Planner
import TestSupport
import TestTraits
import Testing

@testable import Engine

@Suite(.needsLinux, .needsPackages) struct ConnectScriptTests {
  /// Runs a command while the port FIRST listens, SECOND refuses, and THIRD drops packets.
  private static let server = """
    import socket, subprocess, sys
    sockets = {"FIRST": socket.socket(), "SECOND": socket.socket(), "THIRD": socket.socket()}
    for name, each in sockets.items():
      each.bind(("127.0.0.1", 0))
      sys.argv[-1] = sys.argv[-1].replace(name, str(each.getsockname()[1]))
    sockets["FIRST"].listen()
    sockets["THIRD"].listen(0)
    fills_queue = socket.create_connection(sockets["THIRD"].getsockname())
    found = dict(map(str.split, subprocess.check_output(sys.argv[1:], text=True).splitlines()))
    print(*[found["%s:%d" % each.getsockname()] for each in sockets.values()], end="")
    """

  /// A failing `ip` stands for a host without a route.
  @Test(
    arguments: [
      (["bash", "timeout"], "open closed silent"), (["curl"], "open closed silent"),
      ([], "unknown unknown unknown"),
      (["bash", "timeout", "ip"], "open unrouted silent"),
    ] as [([String], String)]
  )
  func hostsConnectWithWhatTheyHave(_ binaries: [String], _ results: String) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    for binary in binaries + ["tr"] {
      let path = try Command.path(of: binary == "ip" ? "false" : binary)
      try await Command.run("ln", "-s", path, "\(scratch.path)/\(binary)")
    }
    let script = Connection.script(["127.0.0.1:FIRST", "127.0.0.1:SECOND", "127.0.0.1:THIRD"])
    let result = try await Command.run(
      ["python3", "-c", Self.server, "env", "PATH=\(scratch.path)", "/bin/sh", "-c", script]
    )
    #expect(result.output == results, "\(result.error)")
  }
}
