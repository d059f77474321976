// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import Testing
import Values

@testable import Releases

struct ChartOrderTests {
  /// Each item is `API-VERSION KIND NAME`; a definition defines the kind NAME in `x.example`.
  private func objects(_ items: [String], file: String = "m.yaml") -> [APIObject] {
    items.flatMap { item in
      let words = item.split(separator: " ")
      let text = """
        {apiVersion: \(words[0]), kind: \(words[1]), metadata: {name: \(words[2])},
          spec: {group: x.example, names: {kind: \(words[2])}}}
        """
      return ManifestReader.read(text: text, file: file).objects
    }
  }

  private func definition(_ kind: String) -> String {
    "apiextensions.k8s.io/v1 CustomResourceDefinition \(kind)"
  }

  private func release(_ name: String, crds: [String] = [], _ templates: [String]) -> Release {
    Release(
      ChartSpec(name: name, namespace: name),
      state: .due(.install),
      digest: Digest(of: name),
      rendered: objects(templates, file: "c/templates/a.yaml")
        + objects(crds.map(definition), file: "c/crds/a.yaml")
    )
  }

  @Test func manifestsComeAsEarlyAsTheirKinds() throws {
    let order = try ChartOrder(
      [
        release("one", crds: ["Pool"], ["apps/v1 Deployment d1", "v1 Secret s1"]),
        release("two", crds: ["Pool"], [definition("Issuer"), "v1 Namespace two"]),
      ],
      beside: objects([
        "x.example/v1 Issuer issuer", "x.example/v1 Late late", "x.example/v1 Pool pool",
        "x.example/v1 Own own", definition("Own"), "apps/v1 DaemonSet network",
        "admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration webhook",
      ])
    )
    #expect(
      order.objects.map(\.name).joined(separator: " ")
        == "two one Own network own Pool s1 d1 pool Issuer issuer late webhook"
    )
  }

  @Test func twoOwnersOfAnObjectAreRefused() {
    let error = #expect(throws: Failures.self) {
      try ChartOrder([release("one", ["v1 Secret s"])], beside: objects(["v1 Secret s"]))
    }
    #expect(error?.failures.map(\.why) == ["first at m.yaml:1"])
  }

  private func release(at level: PodSecurity?, _ rendered: [APIObject]) -> Release {
    var spec = ChartSpec(name: level?.rawValue ?? "plain", namespace: "shop")
    spec.podSecurity = level
    return Release(spec, state: .due(.install), digest: Digest(of: "x"), rendered: rendered)
  }

  private func levels(of object: APIObject) -> [String?] {
    let labels = object.content["metadata"]?["labels"]
    return ["enforce", "warn"].map { labels?["pod-security.kubernetes.io/\($0)"]?.string }
  }

  private static let levelCases: [([PodSecurity?], String?)] = [
    ([nil], nil), ([.restricted], "restricted"), ([nil, .privileged], "privileged"),
    ([.baseline, .privileged, .restricted], "privileged"),
  ]

  @Test(arguments: levelCases)
  func aNamespaceGetsTheLevelThatAllowsMost(_ given: [PodSecurity?], _ level: String?) throws {
    let shop = objects(["v1 Namespace shop"])
    let origins: [(chart: [APIObject], manifests: [APIObject])] = [
      ([], []), (shop, []), ([], shop),
    ]
    for origin in origins {
      let order = try ChartOrder(
        given.map { release(at: $0, origin.chart) },
        beside: origin.manifests + objects(["v1 Namespace other"])
      )
      let found = order.objects.sorted { $0.name < $1.name }.map { levels(of: $0) }
      let wanted: [[String?]] = [[nil, nil], [level, level]]
      #expect(found == wanted)
    }
  }

  @Test func aHookKeepsTheLevelAndAWorkloadKeepsItsPods() throws {
    let text = """
      {apiVersion: v1, kind: Namespace,
        metadata: {name: shop, annotations: {helm.sh/hook: pre-install}}}
      ---
      {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: a, namespace: shop}, spec: {a: b}}
      """
    let rendered = ManifestReader.read(text: text, file: "c/templates/a.yaml").objects
    let plain = release(at: nil, rendered)
    let raised = release(at: .privileged, rendered)
    let hook = try #require(raised.hooksBefore.first)
    #expect(levels(of: hook.object) == ["privileged", "privileged"])
    let workload = try #require(raised.objects.first).content
    #expect(workload["metadata"]?["annotations"]?["kubewright/pod-security"] == "privileged")
    #expect(workload["spec"] == plain.objects.first?.content["spec"])
  }

  @Test func theWorkloadsOfAChartThatDoesNotWaitAreLeftOut() throws {
    var spec = ChartSpec(name: "db", namespace: "db")
    spec.waits = false
    let rendered = objects(["apps/v1 Deployment db"], file: "c/templates/a.yaml")
    let db = Release(spec, state: .due(.install), digest: Digest(of: "x"), rendered: rendered)
    let order = try ChartOrder(
      [db, release("one", ["apps/v1 Deployment web"])],
      beside: objects(["apps/v1 Deployment dns"])
    )
    #expect(order.awaited.filter { $0.kind == "Deployment" }.map(\.name) == ["dns", "web"])
  }
}
