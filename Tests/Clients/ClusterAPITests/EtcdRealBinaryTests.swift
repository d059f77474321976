// SPDX-License-Identifier: Apache-2.0

import Essentials
import TestSupport
import Testing
import Values

@testable import ClusterAPI

private let binaries = ProcessInfo.processInfo.environment["KUBEWRIGHT_PROGRAMS"] ?? "/nowhere"

/// The JSON gateway of the real etcd.
@Suite(.enabled(if: FileManager.default.fileExists(atPath: "\(binaries)/etcd")))
struct EtcdRealBinaryTests {
  /// Becomes etcd with a small quota, while a child process waits for it and prints the port.
  private static let script = """
    import os, socket, ssl, time, urllib.request
    with socket.create_server(("127.0.0.1", 0)) as listener: port = listener.getsockname()[1]
    url = f"https://127.0.0.1:{port}"
    if os.fork():
      os.dup2(os.open("log", os.O_WRONLY | os.O_CREAT), 1)
      os.execv("\(binaries)/etcd", ["etcd", "--quota-backend-bytes=3000000",
        "--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls=unix://peer:0",
        "--cert-file=server.crt", "--key-file=server.key", "--trusted-ca-file=ca.crt", "--client-cert-auth"])
    context = ssl.create_default_context(cafile="ca.crt")
    context.verify_flags = ssl.VERIFY_DEFAULT
    context.load_cert_chain("client.crt", "client.key")
    opener = urllib.request.build_opener(
      urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    for _ in range(300):
      try:
        if b"true" in opener.open(url + "/health").read(): break
      except OSError: pass
      time.sleep(0.2)
    print(port, flush=True)
    """

  private func withEtcd(_ body: @escaping @Sendable (EtcdAPI) async throws -> Void) async throws {
    try await TLSServer.with(script: Self.script) { server in
      try await SecureClient.with(
        base: "https://127.0.0.1:\(server.port)",
        authority: try server.read("ca.crt"),
        identity: .certificate(
          try server.read("client.crt"),
          key: Sensitive(try server.read("client.key"))
        )
      ) { try await body(EtcdAPI(client: $0)) }
    }
  }

  @Test func secretsWithAnotherKeyAreFoundOnAllPages() async throws {
    try await withEtcd { etcd in
      var values = [
        "secrets/z/plain": "k8s\0", "secrets/z/near": "k8s:enc:aescbc:v1:key22:x",
        "secretsx/a": "x",
      ]
      for number in 10..<70 {
        values["secrets/a/\(number)"] =
          "k8s:enc:secretbox:v1:key\(number % 20 == 0 ? 1 : 2):\u{301}:key2:"
      }
      for (key, value) in values {
        let (key, value) = (Data("/registry/\(key)".utf8), Data(value.utf8))
        _ = try await etcd.call(
          "kv/put",
          [
            "key": .string(key.base64EncodedString()),
            "value": .string(value.base64EncodedString()),
          ]
        )
      }
      let found = try await EncryptedSecrets(in: etcd, key: "key2")
      #expect(found.count == 62 && found.others == ["a/20", "a/40", "a/60", "z/near", "z/plain"])
    }
  }

  @Test func aFullDatabaseIsReportedAndSaved() async throws {
    try await withEtcd { etcd in
      let empty = try await etcd.status()
      #expect(empty.isLeader && empty.alarm == nil)
      #expect(try await etcd.members().map(\.id) == [empty.member])

      let value = JSONValue.string(Data(count: 300_000).base64EncodedString())
      for _ in 1...100 {
        if (try? await etcd.call("kv/put", ["key": "YQ==", "value": value])) == nil { break }
        // etcd compares the quota with the file, which it writes every 100 ms.
        try await Task.sleep(for: .milliseconds(100))
      }
      // etcd raises the alarm in the background.
      for _ in 1...50 {
        if try await etcd.status().isFull { break }
        try await Task.sleep(for: .milliseconds(200))
      }
      #expect(try await etcd.status().alarm == EtcdAPI.outOfSpace)

      var snapshot: [UInt8] = []
      try await etcd.snapshot { snapshot += $0 }
      let digest = Digest(of: Array(snapshot.dropLast(32)))
      let size = snapshot.count
      let end = Hex.encode(Array(snapshot.suffix(32)))
      #expect(size > 2_000_000 && digest.hex == end)
    }
  }
}
