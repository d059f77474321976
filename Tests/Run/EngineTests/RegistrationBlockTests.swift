// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Spec
import TestSupport
import Testing
import Values

@testable import Engine

/// Which hosts the cluster keeps from registering.
struct RegistrationBlockTests {
  private let scratch: Scratch
  private let state: StateDirectory

  /// The record has the workers a and b.
  init() throws {
    scratch = try Scratch()
    state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "c")
    try state.create()
    try state.record(knownHosts: Self.cluster(["a", "b"]).hosts.compactMap(KnownHost.init))
  }

  private static func cluster(_ names: [String], at version: String = "v1.34.3") throws
    -> ClusterSpec
  {
    let hosts: [String] = names.enumerated().map { index, name in
      let roles: String = index == 0 ? "etcd, control-plane, worker" : "worker"
      return
        "{name: \(name), ssh: {address: \(name)}, nodeIP: 192.0.2.\(index + 1), roles: [\(roles)]}"
    }
    let text: String = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: c}
      spec:
        kubernetes: {version: v1.34.3}
        hosts: [\(hosts.joined(separator: ", "))]
      """
    var cluster: ClusterSpec = try #require(SpecReader.read(text: text, file: "c.yaml").spec)
    cluster.kubernetes.version = try #require(KubernetesVersion(version))
    return cluster
  }

  /// Returns the names that a plan blocks, if the API has the node b and blocks `present`.
  private func blocked(_ cluster: ClusterSpec, ready: String = "Unknown", present: [String]? = nil)
    async throws -> [String]?
  {
    let live: JSONValue? =
      RegistrationBlock.object(removed: [], present: present, in: try Self.cluster(["z"]))?.content
    let condition: JSONValue = ["type": "Ready", "status": .string(ready)]
    let node: JSONValue = ["metadata": ["name": "b"], "status": ["conditions": [condition]]]
    let nodes: JSONValue = ["items": [node]]
    let client = SecureClient(base: "a") { _, path, _ in
      let answer: JSONValue? = path.hasPrefix("/api/v1/nodes") ? nodes : live
      return SecureClient.Reply(status: answer == nil ? 404 : 200, body: answer?.encoded ?? [])
    }
    let machines = RemovedMachines(recordedIn: try state.read(), hasData: true)
    let object: ClusterObject? = try await machines.block(
      in: cluster,
      KubernetesAPI(client: client)
    )
    return object.map { RegistrationBlock.names(in: $0.content) }
  }

  @Test func aLostHostIsBlockedButNoWorkingNode() async throws {
    #expect(try await blocked(Self.cluster(["a"])) == ["b"])
    #expect(try await blocked(Self.cluster(["a"]), ready: "True") == nil)
    #expect(try await blocked(Self.cluster(["a", "b"])) == nil)
    #expect(try await blocked(Self.cluster(["a"], at: "v1.16.15")) == nil)
  }

  @Test(arguments: [true, false])
  func aForgottenHostIsBlockedIfItHasKeys(isWiped: Bool) async throws {
    try state.forgetHosts(["b"], withoutKeys: isWiped)
    let expected: [String]? = isWiped ? nil : ["b"]
    #expect(try await blocked(Self.cluster(["a"])) == expected)
  }

  @Test func onlyTheSpecEndsABlock() async throws {
    #expect(try await blocked(Self.cluster(["a"]), present: ["old"]) == ["old", "b"])
    #expect(try await blocked(Self.cluster(["a", "b"]), present: ["b"]) == [])
  }

  @Test func theOldestForgottenNamesExpire() async throws {
    let old: [String] = (0...1000).map { "m\($0)" }
    let cluster: ClusterSpec = try Self.cluster(["a"])
    let object = RegistrationBlock.object(removed: ["b"], present: ["b"] + old, in: cluster)
    let expected: [String] = ["b"] + Array(old.dropFirst())
    #expect(object.map { RegistrationBlock.names(in: $0.content) } == expected)
  }
}
