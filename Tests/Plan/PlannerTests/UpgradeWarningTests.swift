// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Spec
import Testing
import Values

@Suite("What an upgrade changes for those who use the cluster") struct UpgradeWarningTests {
  private static func warnings(
    _ from: Int,
    _ to: Int,
    _ controlPlane: ControlPlaneSpec = ControlPlaneSpec()
  ) -> [String] {
    UpgradeChecks.upgradeWarnings(cluster(to, controlPlane), from: Minor(1, from))
  }

  private static func cluster(_ to: Int, _ controlPlane: ControlPlaneSpec) -> ClusterSpec {
    let host = HostSpec(
      name: "a",
      ssh: nil,
      nodeIP: IPAddress(raw: 0x0A00_0001),
      roles: Set(Role.allCases)
    )
    return ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, to, 3)),
      controlPlane: controlPlane,
      hosts: [host]
    )
  }

  @Test(
    "workers with SELinux label shared volumes differently from 1.37 on",
    arguments: [
      (36, 37, true, true), (34, 38, true, true), (36, 37, false, false), (35, 36, true, false),
      (37, 38, true, false),
    ]
  )
  func seLinux(from: Int, to: Int, isEnabled: Bool, warns: Bool) {
    var observedState = ObservedState(Self.cluster(from + 1, ControlPlaneSpec()))
    observedState.route = [Self.cluster(to, ControlPlaneSpec())]
    var facts = HostFacts(hostname: "a")
    if isEnabled { facts.paths = ["/sys/fs/selinux"] }
    observedState.facts["a"] = facts
    let found = UpgradeChecks.seLinuxWarnings(observedState, from: Minor(1, from))
    #expect(found.contains { $0.hasPrefix("SELinux is enabled on a: ") } == warns)
  }

  @Test(
    "load balancers that expect 401 would lose all servers",
    arguments: [
      (30, 33, "10.0.0.9", true), (31, 32, "10.0.0.9", true), (30, 31, "10.0.0.9", false),
      (32, 33, "10.0.0.9", false), (30, 33, "10.0.0.1", false), (30, 33, nil, false),
    ] as [(Int, Int, String?, Bool)]
  )
  func healthChecks(from: Int, to: Int, endpoint: String?, warns: Bool) {
    let found = Self.warnings(
      from,
      to,
      ControlPlaneSpec(endpoint: endpoint.map { Endpoint(host: $0) })
    )
    #expect(
      found.contains { $0.contains("load balancer 10.0.0.9:6443 expects 401") } == warns,
      "\(found)"
    )
  }

  @Test(
    "pods whose tokens begin to expire need new client libraries",
    arguments: [(20, 21, true), (19, 30, true), (21, 22, false)]
  )
  func tokens(from: Int, to: Int, warns: Bool) {
    let found = Self.warnings(from, to)
    #expect(found.contains { $0.hasPrefix("the tokens of pods will expire") } == warns)
  }

  private static let ends = "pods will no longer be restricted"
  private static let changes = "PodSecurityPolicies will have no effect"

  @Test(
    "pods do not lose their restrictions silently",
    arguments: [
      (21, 22, nil, ends), (20, 30, nil, ends), (22, 23, nil, nil), (20, 21, nil, nil),
      (21, 22, .baseline, nil), (22, 23, .baseline, changes), (20, 30, .baseline, changes),
      (23, 30, .baseline, nil), (20, 30, .privileged, nil),
    ] as [(Int, Int, PodSecurity?, String?)]
  )
  func restrictions(from: Int, to: Int, podSecurity: PodSecurity?, says: String?) {
    let found = Self.warnings(from, to, ControlPlaneSpec(podSecurity: podSecurity))
      .filter { $0.hasPrefix(Self.ends) || $0.hasPrefix(Self.changes) }
    #expect(found.count == (says == nil ? 0 : 1))
    #expect(says.map { found.first?.hasPrefix($0) == true } ?? true)
  }

  @Test(
    "externalIPs of services do not end silently",
    arguments: [
      (24, 25, [], true), (25, 26, [], false), (24, 25, ["DenyServiceExternalIPs"], false),
    ]
      as [(Int, Int, [String], Bool)]
  )
  func externalIPs(from: Int, to: Int, disabled: [String], warns: Bool) {
    let found = Self.warnings(from, to, ControlPlaneSpec(disabledAdmissionPlugins: disabled))
    #expect(found.contains { $0.hasPrefix("services will get no new externalIPs") } == warns)
  }
}
