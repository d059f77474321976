// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import Testing
import Values

@testable import Charts

struct GeneratedValuesTests {
  /// `RANDOM` in each template is generated; `live` has the objects of the cluster.
  private func keep(_ templates: [String], live: [String?], restartsPods: Bool = false) throws
    -> [JSONValue]
  {
    let versions = try zip(templates, live).map { template, live in
      GeneratedValues.Versions(
        first: APIObject(try value(template.replacing("RANDOM", with: "first1")), reason: ""),
        second: try value(template.replacing("RANDOM", with: "second")),
        live: try live.map(value)
      )
    }
    return GeneratedValues.keep(in: versions, restartsPods: restartsPods).map(\.content)
  }

  private func value(_ text: String) throws -> JSONValue {
    try #require(ManifestReader.document(text))
  }

  @Test(arguments: [
    ("{a: RANDOM, b: new}", "{a: kept, b: old}", "{a: kept, b: new}"),
    ("{a: RANDOM}", "{}", "{a: first1}"),
    ("{a: RANDOM, b: RANDOM@new}", "{a: kept, b: kept@old}", "{a: kept, b: kept@new}"),
    ("{b: RANDOM@new}", "{b: kept@old}", "{b: kept@old}"),
    ("[--new, --key=RANDOM]", "[--key=kept, --old]", "[--new, --key=kept]"),
    (
      "[{name: a}, {name: b, v: RANDOM}]", "[{name: b, v: kept}]", "[{name: a}, {name: b, v: kept}]"
    ),
    ("{a: {RANDOM: 1}}", "{a: {kept: 1}}", "{a: {kept: 1}}"),
  ])
  func onlyGeneratedValuesStay(template: String, live: String, expected: String) throws {
    #expect(try keep([template], live: [live]) == [try value(expected)])
  }

  @Test(arguments: [("pin", "second"), ("password", "first1")])
  func aHookThatReadsASecretHidesItToo(key: String, second: String) throws {
    func secret(_ text: String) throws -> JSONValue {
      try value("{apiVersion: v1, kind: Secret, data: {\(key): '\(text.base64)'}}")
    }
    let job = GeneratedValues.keep(
      in: [
        .init(first: APIObject(["kind": "Job"], reason: ""), second: ["kind": "Job"]),
        .init(first: APIObject(try secret("first1"), reason: ""), second: try secret(second)),
      ],
      restartsPods: false
    )[0]
    #expect(Redactor(job.passwords + job.generated).redact("got first1") == "got [redacted]")
  }

  /// A webhook has the CA of a Secret in base64, and an interrupted run may not have created it.
  @Test func aNewObjectGetsTheValueOfAnother() {
    func secret(_ text: String) -> JSONValue {
      ["kind": "Secret", "data": ["ca": .string(text.base64)]]
    }
    func webhook(_ text: String) -> JSONValue { ["caBundle": .string(text.base64)] }
    let objects = GeneratedValues.keep(
      in: [
        .init(first: APIObject(webhook("first1"), reason: ""), second: webhook("second")),
        .init(
          first: APIObject(secret("first1"), reason: ""),
          second: secret("second"),
          live: secret("the kept one")
        ),
      ],
      restartsPods: false
    )
    #expect(objects.map(\.content) == [webhook("the kept one"), secret("the kept one")])
    let shown = ObjectText.hiding(objects[0].generated, in: objects[0].content)
    #expect(shown == ["caBundle": "(generated)"])
  }

  /// A template leaves a key without a value if the values do not set it.
  @Test(arguments: ["''", ""])
  func aPasswordStaysBesideAnEmptyKey(empty: String) throws {
    func rendering(_ password: String) -> [String: String] {
      let text = """
        apiVersion: v1
        kind: Secret
        metadata: {name: a}
        stringData:
          user: \(empty)
          password: \(password)

        """
      return ["a/templates/secret.yaml": text]
    }
    let data: JSONValue = ["user": "", "password": .string("the kept one".base64)]
    let chart = ChartSpec(name: "a")
    var pairs = try Rendering.objects(rendering("first1"), rendering("second"), of: chart)
    try #require(pairs.count == 1)
    pairs[0].live = ["kind": "Secret", "data": data]
    let secret = try #require(GeneratedValues.keep(in: pairs, restartsPods: false).first).content
    #expect(secret["data"] == data)
    #expect(secret["stringData"] == nil)
  }

  @Test(arguments: [(false, "kept"), (true, "first1")])
  func checksumsChangeOnlyWithTheChart(restartsPods: Bool, expected: String) throws {
    func workload(_ sum: String) -> String {
      "spec: {template: {metadata: {annotations: {sum: \(sum)}}}}"
    }
    let found = try keep([workload("RANDOM")], live: [workload("kept")], restartsPods: restartsPods)
    #expect(found == [try value(workload(expected))])
  }
}
