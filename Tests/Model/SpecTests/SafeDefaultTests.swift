// SPDX-License-Identifier: Apache-2.0

import Spec
import Testing

struct SafeDefaultTests {
  private static func spec(_ keys: String = "", version: String = "v1.34.3") throws -> ClusterSpec {
    let text: String = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: demo}
      spec:
        kubernetes: {version: \(version)}
        hosts: [{name: a, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}]
        \(keys)
      """
    return try #require(SpecFixture.read(text).unchecked)
  }

  private static let safe: String = """
    controlPlane: {podSecurity: baseline}
      pki: {hostHours: 43800}
      network: {policy: kube-router, podFirewall: true, allowCloudMetadata: false}
    """

  @Test func aMissingKeyIsSafe() throws {
    let spec: ClusterSpec = try Self.spec()
    let written: ClusterSpec = try Self.spec(Self.safe)
    #expect(spec == written)
    #expect(spec.keptDefaults.isEmpty && spec.keptDefaultWarnings.isEmpty)
  }

  @Test func anExistingClusterKeepsItsValuesAndLearnsTheLines() throws {
    let new: ClusterSpec = try Self.spec()
    let spec: ClusterSpec = new.keeping(SafeDefault.allCases)
    #expect(spec.controlPlane.podSecurity == nil && spec.network.policy == PolicyEngine.none)
    #expect(!spec.network.hasPodFirewall && spec.network.allowsCloudMetadata)
    #expect(spec.keptDefaults == SafeDefault.allCases)
    let lines: [String] = spec.keptDefaultWarnings.map { String($0.split(separator: "`")[1]) }
    let expected: [String] = [
      "controlPlane.podSecurity: baseline", "network.policy: kube-router",
      "network.podFirewall: true", "network.allowCloudMetadata: false",
    ]
    #expect(lines == expected)
    #expect(spec.keeping([]) == new)
  }

  @Test func aWrittenKeyOutweighsTheState() throws {
    let spec: ClusterSpec = try Self.spec(Self.safe)
    #expect(spec.keeping(SafeDefault.allCases) == spec)
    let open: ClusterSpec = try Self.spec("network: {policy: none}").keeping([.policy])
    #expect(open.keptDefaults.isEmpty && open.keptDefaultWarnings.isEmpty)
  }

  /// The state records this, so that an upgrade does not begin to enforce old policies.
  @Test(arguments: [
    ("", "v1.20.2"), ("network: {cni: {type: vxlan}}", "v1.34.3"),
    ("network: {cni: {type: none}}", "v1.34.3"), ("hostDefaults: {profile: eos}", "v1.34.3"),
    ("network: {proxy: {mode: userspace}}", "v1.25.0"),
  ])
  func kubeRouterStaysOffWhereItCannotRun(keys: String, version: String) throws {
    let spec: ClusterSpec = try Self.spec(keys, version: version)
    #expect(spec.network.policy == PolicyEngine.none)
    #expect(spec.keptDefaults == [.policy] && spec.keptDefaultWarnings.isEmpty)
  }

  @Test(arguments: [
    "apiServer: {flags: {admission-control-config-file: /etc/a}}",
    "disabledAdmissionPlugins: [PodSecurity]",
  ])
  func aSpecThatConfiguresAdmissionGetsNoLevel(keys: String) throws {
    let spec: ClusterSpec = try Self.spec("controlPlane: {\(keys)}")
    #expect(spec.controlPlane.podSecurity == nil && spec.keptDefaultWarnings.isEmpty)
  }

  @Test func eksKeepsNothing() throws {
    let spec: ClusterSpec = try Self.spec("controlPlane: {eks: {}}")
    #expect(spec.controlPlane.podSecurity == nil && spec.pki.hostHours == nil)
    #expect(spec.keeping(SafeDefault.allCases) == spec && spec.keptDefaults.isEmpty)
  }

  @Test(arguments: [
    ("algorithm: rsa2048", 43_800), ("leafHours: 8760", 8760), ("leafHours: 100", 100),
    ("authorityHours: 9000", 8760), ("leafHours: 100, hostHours: 200", 200),
  ])
  func theHostsCertificatesFollowWrittenLifetimes(keys: String, hours: Int) throws {
    let spec: ClusterSpec = try Self.spec("pki: {\(keys)}")
    #expect(spec.pki.hostHours == hours)
  }
}
