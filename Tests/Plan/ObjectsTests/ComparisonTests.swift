// SPDX-License-Identifier: Apache-2.0

import Manifests
import Planner
import Releases
import Spec
import Testing
import Values

@testable import Objects

struct ComparisonTests {
  @Test(
    arguments: [
      (404, false, "kube-public"), (422, true, "shop"), (422, false, nil), (403, true, nil),
      (500, true, nil),
    ] as [(Int, Bool, String?)]
  )
  func someRefusalsNeedASecondDryRun(status: Int, exists: Bool, namespace: String?) {
    let object = APIObject(["metadata": ["name": "a", "namespace": "shop"]], reason: "")
    let resource = APIResources.Entry(apiVersion: "v1", plural: "services", isNamespaced: true)
    var dryRun = ComparisonScope(wanted: [:], pruning: .none, method: .serverSide)
      .dryRun(of: object, resource, isSupported: true)
    if exists { dryRun.note(present: object.content) }
    let refusal = ApplyResult.Rejection(status: status, message: "no", field: "spec")
    let expected: String? = namespace.map { "/api/v1/namespaces/\($0)/services/a" }
    #expect(dryRun.creation(after: .refused(refusal))?.path == expected)
  }

  @Test func anUnreadListIsNotAnEmptyOne() throws {
    let job = APIObject(
      ["kind": "Job", "metadata": ["name": "a", "namespace": "shop"]],
      reason: ""
    )
    var data = StoredData()
    for list in StoredData.lists(near: [job]) {
      let early: [Loss]? = try? data.losses(replacing: job)
      #expect(early == nil)
      data.lists[list] = []
    }
    let losses: [Loss] = try data.losses(replacing: job)
    #expect(losses.isEmpty)
  }

  @Test(arguments: ["PersistentVolumeClaim", "Secret"])
  func dataThatGoesWithItsOwnerIsASideEffect(kind: String) throws {
    let job = APIObject(
      ["apiVersion": "batch/v1", "kind": "Job", "metadata": ["name": "a", "namespace": "shop"]],
      reason: ""
    )
    let owner: JSONValue = ["apiVersion": "batch/v1", "kind": "Job", "name": "a"]
    let metadata: JSONValue = [
      "name": "data", "namespace": "shop", "ownerReferences": .array([owner]),
    ]
    let owned = APIObject(item: ["metadata": metadata], apiVersion: "v1", kind: kind)
    var data = StoredData()
    for list in StoredData.lists(near: [job]) {
      data.lists[list] = list.kind == kind ? [owned] : []
    }
    let losses: [Loss] = try data.losses(replacing: job)
    #expect(losses.map(\.isSideEffect) == [true])
  }

  @Test(arguments: [true, false])
  func aHandoverStaysOpenWhileAKindIsUnreadable(isReadable: Bool) throws {
    var chart = ChartSpec(name: "net", namespace: "net")
    chart.manager = .flux
    var error = Failure(.step, "no list")
    error.status = 500
    let kind = try #require(UnreadableKind(GroupKind("Shelf.example"), listFailure: error))
    var parent: JSONValue = ["data": ["chart.net.net": "install a"]]
    var orphans = Orphans()
    orphans.unreadable = isReadable ? [] : [kind]
    let scope = ComparisonScope(
      wanted: [:],
      pruning: .now(except: []),
      handedOver: [chart],
      method: .serverSide
    ).withParent(parent)
    let removal = ObjectComparison(scope, outcomes: [], tooNew: [], orphans).chartRemoval
    #expect(removal.removals.first?.change.summary.contains("passes to Flux") == true)
    for step in removal.removals + removal.records { parent = parent.merging(step.patch ?? [:]) }
    #expect(ChartRecord(parent: parent).successor(of: chart) == (isReadable ? nil : .flux))
  }

  @Test(arguments: [
    (CNIType.bridge, PolicyEngine.none, 1), (.flannel, .none, 1), (.bridge, .kubeRouter, 0),
    (.cilium, .none, 0), (.none, .none, 0),
  ])
  func policiesWithoutAnEngineAreNamed(cni: CNIType, engine: PolicyEngine, count: Int) {
    var network = NetworkSpec(cni: cni)
    network.policy = engine
    let text = "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a}}"
    let objects = ManifestReader.read(text: text, file: "a.yaml").objects
    let warnings = UnenforcedPolicies.warnings(among: objects, in: network)
    #expect(warnings.count { $0.contains("networkpolicy/a") } == count)
  }
}
