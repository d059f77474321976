// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import PKI
import Spec
import Synchronization
import TestSupport
import Testing
import Values

@testable import Engine

/// The parts of the engine that keep the unattended service responsive.
struct GroupServiceTests {
  /// A clock on which short pauses end at once, and long ones never.
  private struct PatientTime: TimeSource {
    let now: Duration = .zero

    func sleep(for duration: Duration) async throws {
      if duration > .seconds(2) { try await waitForCancellation() }
      try await Task.sleep(for: .zero)
    }
  }

  private static let key: String = ServiceKey().publicKey

  private static func spec(server: Int = 1, user: String = "root", _ more: String = "") throws
    -> ClusterSpec
  {
    let text: String = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: c}
      spec:
        kubernetes: {version: v1.34.1}
        hosts:
          - name: a
            ssh: {address: a, hostKey: accept-new}
            nodeIP: 192.0.2.\(server)
            roles: [etcd, control-plane, worker]
        groups: {pool: {ssh: {user: \(user)}, join: {networks: [192.0.2.0/24], max: 3}}}
        \(more)
      """
    return try #require(SpecReader.read(text: text, file: "c.yaml").unchecked)
  }

  private static func announcement(_ name: String, padding: Int = 0, age: Int64 = 0) -> JSONValue {
    let created: Timestamp = Timestamp(seconds: Timestamp.now().seconds - age)
    return [
      "metadata": [
        "name": .string(name), "creationTimestamp": .string(created.description),
        "annotations": ["a": .string(String(repeating: "x", count: padding))],
      ],
      "data": ["name": .string(name), "address": "192.0.2.9", "hostKey": .string(key)],
    ]
  }

  private static func node(notice: String) -> JSONValue {
    [
      "metadata": ["annotations": ["kubewright/powered-off": .string(notice)]],
      "status": ["nodeInfo": ["bootID": "current"]],
    ]
  }

  private static let events: [(String, JSONValue, Bool)] = [
    ("/configmaps", announcement("new"), true),
    ("/configmaps", announcement("member"), false),
    ("/configmaps", announcement("new", padding: 5000), false),
    ("/nodes", node(notice: "current"), true),
    ("/nodes", node(notice: "earlier"), false),
  ]

  /// The first watch gets the event, so a second one shows that the event has woken nobody.
  @Test(arguments: events)
  func onlyNewWorkEndsTheWatch(collection: String, object: JSONValue, wakes: Bool) async throws {
    var cluster: ClusterSpec = try Self.spec()
    let address: IPAddress = try #require(IPAddress("192.0.2.9"))
    cluster.hosts += cluster.openGroups.map {
      $0.member("member", at: address, hostKey: Self.key, providerID: nil, phase: .joined)
    }
    let watches: Mutex<Int> = Mutex(0)
    let clients: ClusterClients = .simulated { _, path, _ in
      var reply: JSONValue = ["metadata": ["resourceVersion": "7"]]
      if path.contains("\(collection)?"), path.contains("watch=1") {
        let count: Int = watches.withLock { count in
          count += 1
          return count
        }
        let last: JSONValue =
          collection == "/nodes" ? Self.node(notice: "current") : Self.announcement("last")
        reply = ["type": "ADDED", "object": count == 1 ? object : last]
      }
      return SecureClient.Reply(status: 200, body: reply.encoded)
    }
    let watch: GroupWatch = GroupWatch(of: cluster, clients)
    #expect(
      try await Time.$source.withValue(PatientTime()) { try await watch.wait(for: .seconds(30)) }
    )
    #expect(watches.withLock { $0 } == (wakes ? 1 : 2))
  }

  @Test(arguments: [(3, 0, 0, 3), (80, 0, 0, 50), (3, 5000, 60, 0), (3, 5000, 660, 3)])
  func junkFreesItsQuotaSlowly(count: Int, padding: Int, age: Int, deleted: Int) async throws {
    let deletions: Mutex<Int> = Mutex(0)
    let items: [JSONValue] = (0..<count).map {
      Self.announcement("m\($0)", padding: padding, age: Int64(age))
    }
    let client: OpenGroupClient = OpenGroupClient(
      .simulated { method, _, _ in
        if method == "DELETE" { deletions.withLock { $0 += 1 } }
        let list: JSONValue = ["items": .array(items)]
        return SecureClient.Reply(status: 200, body: list.encoded)
      }
    )
    let postings: [OpenGroupClient.AnnouncementObject] =
      try await client.postings(of: Self.spec().openGroups)
    #expect(postings.count { (try? $0.content.get()) != nil } == (padding == 0 ? count : 0))
    try await client.delete(postings)
    #expect(deletions.withLock { $0 } == deleted)
  }

  /// The work takes longer than the wait may, and contains a wait of its own.
  @Test func aWaitForPodsDoesTheWorkThatTheyNeed() async throws {
    let runs: Mutex<Int> = Mutex(0)
    let wait: WorkloadWait = WorkloadWait(timeout: .seconds(20), events: { _ in })
    let pending: [PendingCondition] = [PendingCondition(name: "a/b", text: "has no node")]
    let stall: WorkloadWait.Stall? = try await Time.$source.withValue(JumpingTime()) {
      let interlude: WaitInterlude = WaitInterlude {
        _ = try? await wait.stall(until: "never") { WorkloadWait.PollResult(lags: pending) }
        runs.withLock { $0 += 1 }
      }
      return try await interlude.during {
        try await wait.stall(until: "two machines have joined") {
          WorkloadWait.PollResult(lags: runs.withLock { $0 } < 2 ? pending : [])
        }
      }
    }
    #expect(stall == nil && runs.withLock { $0 } == 2)
  }

  @Test func userDataIsOutdatedOnlyIfNoMachineCanJoinWithIt() throws {
    let serviceKey: ServiceKey = ServiceKey()
    func rendered(_ cluster: ClusterSpec, admin: String = "key") throws -> RenderedUserData {
      let leaf: Credential = Credential(certificate: "", key: Sensitive(admin))
      let pki: PKIBundle = PKIBundle(leaves: [.admin: leaf], serviceKey: serviceKey)
      return try #require(RenderedUserData(cluster.openGroups[0], of: cluster, pki: pki))
    }
    let plain: RenderedUserData = try rendered(Self.spec())
    let served: RenderedUserData = try rendered(Self.spec("maintenance: {service: {host: a}}"))
    #expect(plain.fault(beside: plain) == nil && served.fault(beside: plain) == nil)
    let changes: [(RenderedUserData, String)] = [
      (try rendered(Self.spec(), admin: "new"), "token"),
      (try rendered(Self.spec(server: 2)), "addresses"),
      (try rendered(Self.spec(user: "ubuntu")), "ssh.user"),
      (served, "SSH key"),
    ]
    for (current, reason) in changes {
      #expect(plain.fault(beside: current)?.contains(reason) == true)
    }
  }
}
