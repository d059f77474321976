// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Platform
import TestSupport
import Testing
import Values

/// A real kube-apiserver with its etcd on loopback, without controllers.
enum RealAPIServer {
  /// The directory that KUBEWRIGHT_PROGRAMS names, if it has both binaries.
  static var directory: String? {
    guard let directory = getenv("KUBEWRIGHT_PROGRAMS").map({ String(cString: $0) }),
      ["etcd", "kube-apiserver"].allSatisfy({ access("\(directory)/\($0)", X_OK) == 0 })
    else { return nil }
    return directory
  }

  private static let script = """
    set -eu
    programs=$0
    openssl ecparam -genkey -name prime256v1 -noout -out accounts.key
    echo secret,admin,1,system:masters >tokens
    etcd=http://127.0.0.1:$2
    "$programs/etcd" --listen-client-urls $etcd --advertise-client-urls $etcd \\
      --listen-peer-urls http://127.0.0.1:$3 >etcd.log 2>&1 &
    processes=$!
    trap 'kill -9 $processes' EXIT
    trap exit TERM
    insecure=$("$programs/kube-apiserver" --help 2>&1 | grep -o -m 1 -e --insecure-port || :)
    "$programs/kube-apiserver" --etcd-servers $etcd --bind-address 127.0.0.1 --secure-port $1 \\
      --cert-dir . --token-auth-file tokens --service-account-key-file accounts.key \\
      --service-account-signing-key-file accounts.key --service-account-issuer https://test \\
      --service-cluster-ip-range 10.96.0.0/24 --advertise-address 192.0.2.1 \\
      --endpoint-reconciler-type none --allow-privileged ${insecure:+$insecure=0} >api.log 2>&1 &
    processes="$processes $!"
    # Kubernetes 1.20 creates `default` after the other namespaces.
    for namespace in kube-public default; do
      until curl -sfk --noproxy '*' -o /dev/null -H 'Authorization: Bearer secret' \\
        https://127.0.0.1:$1/api/v1/namespaces/$namespace; do
        kill -0 $! || { tail -n 5 api.log; exit 1; }
        sleep 0.5
      done
    done
    echo $1 >&2
    wait
    """

  static func with(_ body: @escaping @Sendable (KubernetesAPI) async throws -> Void) async throws {
    let scratch = try Scratch()
    let reserved = try [ReservedPort(), ReservedPort(), ReservedPort()]
    defer { withExtendedLifetime(reserved) {} }
    let words: [String] = ["sh", "-c", script, try #require(directory)]
    let command = LocalCommand(words + reserved.map { String($0.number) }, directory: scratch.path)
    let (ports, announce) = AsyncStream.makeStream(of: Int.self)
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask {
        let outcome = try await command.outcome { line in
          if let port = Int(line) { announce.yield(port) }
          return false
        }
        throw Failure(.internalError, "the API server ended", why: outcome.output + outcome.error)
      }
      group.addTask {
        for await port in ports {
          return try await SecureClient.with(
            base: "https://127.0.0.1:\(port)",
            authority: try scratch.text(of: "apiserver.crt"),
            identity: .token(Sensitive("secret"))
          ) { try await body(KubernetesAPI(client: $0)) }
        }
      }
      defer { group.cancelAll() }
      try await group.next()
    }
  }
}
