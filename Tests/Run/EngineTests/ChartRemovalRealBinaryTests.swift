// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Essentials
import Manifests
import Planner
import Platform
import Spec
import TestSupport
import Testing
import Values

extension ChartRealBinaryTests {
  @Test func aChartIsRemovedWithItsHooksOrHandedOver() async throws {
    try await RealAPIServer.with { api in
      let shop = try LeavingShop(api)
      try await shop.runsTheHooksOfAnEarlierInstallation()
      try await shop.leavesWithoutAHookThatFails()
      try await shop.passesToHelmAndBack()
      try await shop.staysWithItsNewOwners()
    }
  }
}

/// The chart in Tests/Charts/shop, with its delete hooks.
private struct LeavingShop {
  let cluster: ChartCluster
  let chart: ChartSpec
  private let store = "/api/v1/namespaces/kube-system/secrets/kubewright-hooks.shop.shop"
  private let service = "/api/v1/namespaces/shop/services/shop"

  init(_ api: KubernetesAPI) throws {
    cluster = try ChartCluster(api)
    let source = URL(filePath: #filePath).appending(path: "../../../Charts/shop").standardized.path
    let values = "\(cluster.scratch.path)/v"
    chart = ChartSpec(name: "shop", namespace: "shop", chart: source, values: [values])
    let text = "{deleteHooks: true, hook: echo swordfish-77, password: swordfish-77}"
    try cluster.scratch.write(text, to: "v")
    let kubeconfig = try #require(api.client.kubeconfig)
    try cluster.scratch.write(kubeconfig.revealText(), to: "kubeconfig")
  }

  private func upgradeWithHelm(_ flags: [String] = []) async throws {
    let directory = cluster.scratch.path
    let words = [
      "\(RealAPIServer.directory ?? "")/helm", "upgrade", "--install", "shop", chart.chart,
    ]
    let outcome = try await LocalCommand(
      words + ["--namespace", "shop", "--no-hooks"] + flags,
      environment: ["HOME": directory, "KUBECONFIG": "\(directory)/kubeconfig"]
    ).outcome()
    try #require(outcome.exitCode == 0, "\(outcome.error)")
    // The API server's times have whole seconds.
    try await Task.sleep(for: .seconds(1))
  }

  private func expectEnd(hasObjects: Bool) async throws {
    for path in [service, "/apis/apps/v1/namespaces/shop/deployments/shop"] {
      let exists = try await cluster.api.get(path) != nil
      #expect(exists == hasObjects)
    }
    #expect(try await cluster.api.get(store) == nil)
    #expect(try await cluster.plan([]) == [])
  }

  func runsTheHooksOfAnEarlierInstallation() async throws {
    try await cluster.up([chart])
    try await cluster.api.delete(store)
    _ = try await cluster.api.merge(["data": ["hooks.shop.shop": .null]], into: ApplySet.path)
    #expect(try await cluster.plan([]).last?.note?.contains("an earlier Kubewright") == true)
    #expect(try await cluster.plan([chart]).map(\.phase) == [.deleteHooks])
    #expect(try await cluster.up([chart]) == [])
    #expect(try await cluster.plan([chart]) == [])

    let plan = try await cluster.wholePlan([])
    let hooks = plan.losses.filter { $0.kind == .deleteHook }.map(\.name)
    #expect(hooks == ["job/uninstall -n shop", "job/sweep -n shop"])
    #expect(plan.losses.filter(\.isSideEffect).map(\.name) == hooks)
    let diffs = plan.stages.flatMap(\.objects).compactMap(\.diff).joined()
    #expect(diffs.contains("echo") && !diffs.contains("swordfish"))
    var agreement = ApprovedChanges.nothing
    agreement.add(plan)
    for hook in ["uninstall", "sweep"] {
      await #expect(throws: Failure.self) { try await cluster.up([], failing: hook) }
      let hasService = try await cluster.api.get(service) != nil
      #expect(hasService == (hook == "uninstall"))
      let rest = try await cluster.wholePlan([])
      #expect(agreement.news(in: rest) == [])
    }
    #expect(try await cluster.up([]) == ["sweep"])
    try await expectEnd(hasObjects: false)
  }

  func leavesWithoutAHookThatFails() async throws {
    try await cluster.up([chart])
    let failure = await #expect(throws: Failure.self) {
      try await cluster.up([], failing: "uninstall")
    }
    let command = "`kubectl delete secret/kubewright-hooks.shop.shop -n kube-system`"
    #expect(failure?.remedy?.contains(command) == true)
    try await cluster.api.delete(store)
    #expect(try await cluster.up([]) == [])
    #expect(try await cluster.api.list("/apis/batch/v1/jobs") == [])
    try await expectEnd(hasObjects: false)
  }

  func passesToHelmAndBack() async throws {
    try await cluster.up([chart])
    var entry = chart
    entry.manager = .helm
    #expect(try await cluster.up([entry]) == [])
    #expect(try await cluster.plan([entry]) == [])
    try await expectEnd(hasObjects: true)
    try await upgradeWithHelm(["--set", "image=other"])
    // Helm's record stays, and the release is ours all the same.
    try await cluster.up([chart])
    #expect(try await cluster.up([]) == ["uninstall", "sweep"])
    try await expectEnd(hasObjects: false)
  }

  func staysWithItsNewOwners() async throws {
    try await cluster.up([chart])
    var renamed = chart
    renamed.name = "store"
    let losses = try await cluster.wholePlan([renamed]).losses
    #expect(!losses.map(\.kind).contains(.deleteHook))

    try await upgradeWithHelm(["--take-ownership", "--force-conflicts"])
    #expect(try await cluster.up([]) == [])
    try await expectEnd(hasObjects: true)

    try await cluster.up([chart])
    let mark: JSONValue = ["annotations": ["argocd.argoproj.io/tracking-id": "shop"]]
    _ = try await cluster.api.merge(["metadata": mark], into: service)
    let left = try await cluster.plan([]).filter { $0.summary.contains("Argo CD") }
    #expect(left.last?.name == "service/shop -n shop")
    #expect(try await cluster.up([]) == [])
    try await expectEnd(hasObjects: true)
  }
}
