// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import Testing
import Values

@testable import Charts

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
}
