// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Spec
import Synchronization
import Testing
import Values

@testable import Engine

/// How the cluster's DNS forgets the data from before a restore.
@Suite struct DNSRestartTests {
  private static let ready = SecureClient.Reply(status: 200, body: Array("ok".utf8))

  static let cases: [(DNSType?, Int, Bool, Int)] = [
    (nil, 200, true, 1), (.coredns, 200, true, 1), (.coredns, 404, false, 1),
    (.some(.none), 200, false, 0),
  ]

  @Test(arguments: cases)
  func changesTheTemplateOfItsPods(
    type: DNSType?,
    status: Int,
    restarts: Bool,
    count: Int
  ) async throws {
    let requests = Mutex<[String]>([])
    let clients = ClusterClients.simulated { method, path, body in
      guard method != "GET" else { return Self.ready }
      let template = body.flatMap(JSONValue.parse)?["spec"]?["template"]
      let marks = template?["metadata"]?["annotations"]?.object.keys.joined() ?? ""
      requests.withLock { $0.append("\(method) \(path.prefix { $0 != "?" }) \(marks)") }
      return SecureClient.Reply(status: status, body: Array("{}".utf8))
    }
    #expect(try await clients.restartDNS(DNSSpec(type: type)) == restarts)
    let request =
      "PATCH /apis/apps/v1/namespaces/kube-system/deployments/coredns "
      + "kubectl.kubernetes.io/restartedAt"
    #expect(requests.withLock { $0 } == Array(repeating: request, count: count))
  }

  @Test func reportsARefusal() async {
    let clients = ClusterClients.simulated { method, _, _ in
      method == "GET" ? Self.ready : SecureClient.Reply(status: 422, body: Array("{}".utf8))
    }
    await #expect(throws: Failure.self) { try await clients.restartDNS(DNSSpec(type: .coredns)) }
  }
}
