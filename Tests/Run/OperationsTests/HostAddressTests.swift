// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Engine
import Planner
import Spec
import TestSupport
import Testing
import Transport
import Values

@testable import Operations

/// Hosts without `nodeIP`, over several runs with one state directory.
@Suite final class HostAddressTests {
  /// Has addresses like `eth0=192.0.2.1/24`, and its default route on eth0; it is down without any.
  private struct Machine: Transport {
    let host: String
    let addresses: String?

    func run(script: String, deadline: Duration, onLine: @Sendable (String) async -> Void)
      async throws -> ScriptResult
    {
      guard let addresses else { throw Failure(.unreachable, "no route to host") }
      #expect(addresses != HostAddressTests.unasked, "\(host) was asked")
      let lines = addresses.split(separator: " ").map {
        "address 2: \($0.replacing("=", with: " inet ")) scope global\n"
      }
      let output = "kubewright-networks 1\n\(lines.joined())route4 default dev eth0\nend\n"
      return ScriptResult(exitCode: 0, standardOutput: output, standardError: "")
    }

    func stream(script: String, _ data: ScriptData, deadline: Duration) async throws -> ScriptResult
    {
      throw Failure(.internalError, host: host, "this host has no volumes")
    }

    func upload(
      file: String,
      to path: String,
      digest: Digest,
      mode: FileMode,
      onProgress: @Sendable (Int) async -> Void
    ) async throws {}

    func forward(to address: String, port: Int) async throws -> Int { port }
    func privateForward(to address: String, port: Int) async throws -> String? { nil }
    func close() async {}
  }

  private static let unasked = "unasked"
  static let twoLinks = "eth0=192.0.2.1/24 eth1=10.0.0.1/24 eth1=2001:db8::1/64"

  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private var state: StateDirectory {
    StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "demo")
  }

  /// Opens a session for the hosts a, b and c with these keys, and agrees to its spec.
  @discardableResult
  private func up(
    _ hosts: [String],
    on machines: [String: String],
    with keys: String = "",
    _ lookup: AddressLookup = .usual
  ) async throws -> ClusterSession {
    let list = zip(["a", "b", "c"], hosts).map { "{name: \($0), \($1)}" }
    let text = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: demo}
      spec:
        kubernetes: {version: v1.34.3}
        hostDefaults: {roles: [etcd, control-plane, worker]}
        hosts: [\(list.joined(separator: ", "))]
        \(keys)
      """
    let read = SpecReader.read(text: text, file: "c.yaml")
    let spec = try #require(read.spec, "\(read.diagnostics)")
    let session = try await ClusterSession.with(
      spec,
      text: text,
      state: state,
      artifacts: ArtifactStore(cache: "\(scratch.path)/artifacts"),
      addresses: lookup,
      fleet: { specs in
        Fleet(
          members: specs.map {
            Fleet.Member(spec: $0, transport: Machine(host: $0.name, addresses: machines[$0.name]))
          }
        )
      },
      events: { _ in },
      artifactEvents: { _ in },
      { $0 }
    )
    #expect(session.fleet.members.map(\.spec) == session.cluster.hosts)
    try state.create()
    try SpecHistory(session: session).record()
    return session
  }

  @Test(arguments: [
    ("ssh: a", "", "192.0.2.1"),
    ("ssh: a, kubelet: {flags: {node-ip: 192.0.2.1}}", "", "192.0.2.1"),
    ("ssh: 10.0.0.1", "", "10.0.0.1"),
    ("ssh: 203.0.113.1", "", "192.0.2.1"),
    ("ssh: 192.0.2.1, nodeInterface: eth1", "", "10.0.0.1"),
    ("ssh: a, nodeInterface: eth1, nodeIP: 192.0.2.1", "", "192.0.2.1"),
    ("ssh: a", "controlPlane: {virtualIP: 192.0.2.1}", "10.0.0.1"),
    ("ssh: a", "network: {podCIDR: 'fd00:1::/48'}", "2001:db8::1"),
    ("ssh: a", "network: {podCIDR: '10.244.0.0/16,fd00:1::/48'}", "192.0.2.1,2001:db8::1"),
  ])
  func choosesOnce(host: String, keys: String, expected: String) async throws {
    for machine in [Self.twoLinks, Self.unasked] {
      let session = try await up([host], on: ["a": machine], with: keys)
      #expect(session.nodeIPs == [expected])
    }
  }

  @Test(arguments: ["10.0.0.1", "2001:db8::1", "2001:db8::1,10.0.0.1"])
  func removingNodeIPChangesNothing(address: String) async throws {
    let before = try await up(["ssh: a, nodeIP: '\(address)'"], on: ["a": Self.unasked])
    #expect(try state.read().chosenAddresses == nil)
    for _ in 1...2 {
      let after = try await up(["ssh: a"], on: ["a": Self.unasked])
      #expect(after.cluster.text == before.cluster.text)
    }
  }

  @Test func aRecordedSpecThatIsRefusedTodayKeepsItsAddresses() async throws {
    try await up(["ssh: a, nodeIP: 10.0.0.1"], on: [:], with: "etcd: {flags: {max-wals: 77}}")
    try state.update { $0.agreedSpec = $0.agreedSpec?.replacing("77", with: "many") }
    let session = try await up(["ssh: a"], on: ["a": Self.unasked])
    #expect(session.nodeIPs == ["10.0.0.1"])
  }

  @Test func newHostsJoinTheSubnetOfTheOthers() async throws {
    try await up(["ssh: 10.0.0.1"], on: ["a": Self.twoLinks])
    let session = try await up(
      ["ssh: 10.0.0.1", "ssh: 192.0.2.2", "ssh: c"],
      on: ["a": Self.unasked, "b": "eth0=192.0.2.2/24 eth1=10.0.0.2/24", "c": "eth0=192.0.2.3/24"]
    )
    #expect(session.nodeIPs == ["10.0.0.1", "10.0.0.2", "192.0.2.3"])
  }

  @Test func anotherLoginKeepsTheAddress() async throws {
    try await up(["ssh: a"], on: ["a": Self.twoLinks])
    let session = try await up(["ssh: 10.0.0.1"], on: ["a": Self.twoLinks])
    #expect(session.nodeIPs == ["192.0.2.1"] && session.addresses.warnings.isEmpty)
  }

  @Test func aMoveWaitsForTheHostAndForAUser() async throws {
    try await up(["ssh: a"], on: ["a": Self.twoLinks])
    let edited = ["ssh: a, nodeInterface: eth1"]
    let down = try await up(edited, on: [:])
    let timer = try await up(edited, on: ["a": Self.unasked], .recorded)
    #expect(down.nodeIPs == ["192.0.2.1"] && timer.nodeIPs == ["192.0.2.1"])
    let back = try await up(edited, on: ["a": Self.twoLinks])
    #expect(back.addresses.warnings == ["the nodeIP of a changes from 192.0.2.1 to 10.0.0.1"])
    #expect(try state.read().chosenAddresses?["a"]?.nodeIP.description == "10.0.0.1")
  }

  @Test func aRestoreAndAResetAskAgain() async throws {
    try await up(["ssh: a"], on: ["a": Self.twoLinks])
    let restored = try await up(["ssh: a"], on: ["a": "eth0=192.0.2.8/24"], .restoring(backup: nil))
    #expect(restored.nodeIPs == ["192.0.2.8"])
    try state.forgetHosts(["a"])
    let again = try await up(["ssh: a"], on: ["a": "eth0=192.0.2.9/24"])
    #expect(again.nodeIPs == ["192.0.2.9"])
  }

  @Test(arguments: [
    ("ssh: a", ["a": "eth0=10.244.0.5/24"], "10.244.0.5 is inside spec.network.podCIDR"),
    ("ssh: a, nodeInterface: wg0", ["a": "eth0=192.0.2.1/24"], "on its nodeInterface wg0"),
    ("ssh: a", ["a": "flannel.1=10.1.0.0/32"], "has no unique address that the other hosts"),
    ("ssh: a, kubelet: {flags: {node-ip: 10.0.0.1}}", ["a": "eth0=192.0.2.1/24"], "conflicts with"),
    ("ssh: a", ["b": ""], "no route to host"),
  ])
  func refuses(host: String, machines: [String: String], message: String) async throws {
    do {
      try await up([host], on: machines)
      Issue.record("the host got an address")
    } catch {
      #expect("\(error)".contains(message))
    }
  }

  @Test(arguments: [(true, "worker", true), (true, "etcd", false), (false, "worker", false)])
  func theHintAboutNodeIPNeedsAHostThatARunLeavesOut(isRunning: Bool, role: String, hints: Bool)
    async throws
  {
    try await up(["ssh: a"], on: ["a": Self.twoLinks])
    if isRunning { try state.record(etcd: EtcdRecord(.running)) }
    let failures = await #expect(throws: Failures.self) {
      _ = try await self.up(["ssh: a", "ssh: b, roles: [\(role)]"], on: [:])
    }
    let failure: Failure = try #require(failures?.failures.first)
    #expect(failure.host == "b" && (failure.remedy ?? "").contains("set its nodeIP") == hints)
  }

  @Test(arguments: [AddressLookup.unneeded, .recorded, .assumed])
  func nothingIsRenderedWithoutAddresses(lookup: AddressLookup) async throws {
    let session = try await up(["ssh: a"], on: ["a": Self.unasked], lookup)
    let failure = await #expect(throws: Failure.self) { _ = try await session.stateReader.draft() }
    #expect(failure?.kind == .state && failure?.host == "a")
  }

  @Test func aNewHostThatIsDownStopsOnlyPlans() async throws {
    let session = try await up(
      ["ssh: a", "ssh: b", "ssh: c"],
      on: ["b": Self.twoLinks],
      .available
    )
    #expect(session.nodeIPs == ["0.0.0.0", "192.0.2.1", "0.0.0.0"])
    #expect(session.cluster.clientAddress.url == "https://192.0.2.1:6443")
    let failure = await #expect(throws: Failure.self) { _ = try await session.stateReader.plan() }
    #expect(failure?.kind == .state && failure?.host == "a")
  }

  @Test func onlyANewHostIsAssumedToHaveItsLoginAddress() async throws {
    try await up(["ssh: 203.0.113.1"], on: ["a": Self.twoLinks])
    let session = try await up(
      ["ssh: 203.0.113.1", "ssh: 192.0.2.2", "ssh: 192.0.2.3, nodeInterface: eth1"],
      on: ["a": Self.unasked, "b": Self.unasked, "c": Self.unasked],
      .assumed
    )
    #expect(session.nodeIPs == ["192.0.2.1", "192.0.2.2", "0.0.0.0"])
  }
}

extension ClusterSession {
  fileprivate var nodeIPs: [String] { cluster.hosts.map(\.nodeIPs.description) }
}
