// SPDX-License-Identifier: Apache-2.0

import Spec
import Testing
import Values

@testable import Verify

@Suite struct PolicyCheckTests {
  private func checks(admitted: String, other: String, userPolicies: Int = 0) -> [Check] {
    PolicyReport(nodes: ["a", "b"], admitted: admitted, other: other)
      .checks(from: "a", userPolicies: userPolicies)
  }

  private static let open = "a open\nb open\n"

  @Test func aPodNetworkOfTheUserOnlyGetsAWarning() {
    let checks = PolicyReport(nodes: ["a", "b"], admitted: Self.open, other: Self.open)
      .checks(from: "a", userPolicies: 1, isForeign: true)
    #expect(checks.map { $0.passed && $0.detail.hasPrefix("warning: the cluster has 1") } == [true])
  }

  @Test(arguments: [0, 2])
  func everyNodeEnforcesThePolicy(userPolicies: Int) {
    let other = Self.open + "b closed\na closed\n"
    let checks = checks(admitted: Self.open, other: other, userPolicies: userPolicies)
    #expect(checks.map(\.passed) == [true, true])
    #expect(checks.map(\.subject) == ["pods on a to pod on a", "pods on a to pod on b"])
  }

  @Test(arguments: [
    (0, true, "the pod network does not enforce it, and the cluster does not use it"),
    (
      1, false,
      "the cluster has 1 NetworkPolicy object, but its pod network does not enforce "
        + "NetworkPolicy: with bridge or flannel, set network.policy to kube-router "
        + "(docs/pod-networks.md)"
    ),
    (
      3, false,
      "the cluster has 3 NetworkPolicy objects, but its pod network does not enforce "
        + "NetworkPolicy: with bridge or flannel, set network.policy to kube-router "
        + "(docs/pod-networks.md)"
    ),
  ])
  func unenforcedPoliciesFail(userPolicies: Int, passed: Bool, detail: String) {
    var expected = Check(area: "policy", subject: "NetworkPolicy", passed: passed, detail: detail)
    expected.isUnsafe = !passed
    #expect(checks(admitted: Self.open, other: Self.open, userPolicies: userPolicies) == [expected])
  }

  @Test(arguments: [
    // The agent on node b does not run.
    (open, open + "a closed\n", "the pod network does not enforce NetworkPolicy on b"),
    (
      open + "b closed\n", open + "a closed\nb closed\n",
      "the pod that the NetworkPolicy admits gets no answer"
    ),
    ("a open", "", "the pod that the NetworkPolicy admits gets no answer"),
    // Only the last result counts.
    (
      open, "a open\na closed\nb open\nb closed\nb open",
      "the pod network does not enforce NetworkPolicy on b"
    ),
  ])
  func aNodeThatDiffersFails(admitted: String, other: String, detail: String) {
    let checks = checks(admitted: admitted, other: other)
    #expect(checks.map(\.passed) == [true, false])
    #expect(checks.last?.detail == detail)
  }

  @Test(arguments: [
    (CNIType.bridge, PolicyEngine.kubeRouter, "kube-router`"),
    (CNIType.cilium, PolicyEngine.none, "cilium`"),
    (CNIType.calico, PolicyEngine.none, "calico-node`"),
  ])
  func theSpecsEngineMustBlock(cni: CNIType, policy: PolicyEngine, end: String) {
    var network = NetworkSpec()
    #expect(PolicyChecks.engineCommand(of: network) == nil)
    network.cni = cni
    network.policy = policy
    let checks = PolicyReport(nodes: ["a", "b"], admitted: Self.open, other: Self.open)
      .checks(from: "a", userPolicies: 0, engineCommand: PolicyChecks.engineCommand(of: network))
    #expect(checks.map(\.passed) == [false, false])
    #expect(checks.allSatisfy { $0.detail.hasSuffix(end) })
  }

  @Test(arguments: ["", "a", "a open\nb", "\u{0}\u{1}", "wget: applet not found\n"])
  func incompleteLogsAreNoSuccess(log: String) {
    #expect(checks(admitted: log, other: log).allSatisfy { !$0.passed })
  }

  /// Those of other verifications, whose namespaces may still exist, are not the user's.
  @Test(arguments: [
    ([], 0), (["default"], 1), (["kubewright-verify-1f", "shop", "shop", "kubewright"], 3),
  ])
  func onlyPoliciesOfUsersCount(namespaces: [String], count: Int) {
    let items = namespaces.map { JSONValue.object(["metadata": ["namespace": .string($0)]]) }
    #expect(PolicyChecks.userPolicies(in: items) == count)
  }
}
