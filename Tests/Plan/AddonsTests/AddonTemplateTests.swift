// SPDX-License-Identifier: Apache-2.0

import Manifests
import Testing
import Values

@testable import Addons

struct AddonTemplateTests {
  private func render(_ spec: String, _ value: JSONValue) throws -> JSONValue? {
    try AddonTemplate("$reason: test\nspec: \(spec)", file: "test.yaml")
      .objects { $0 == "value" ? value : nil }.first?.content["spec"]
  }

  @Test(
    arguments: [
      "a\n---\nkind: Secret", "a, b: c}", "*alias", "true", "1e3", "null", "", "$other", [],
      ["$if": false],
    ] as [JSONValue]
  )
  func valuesAreNeitherParsedNorExpanded(_ value: JSONValue) throws {
    #expect(try render("{a: $value}", value) == ["a": value])
  }

  @Test func otherTextAndEmptyCollectionsStay() throws {
    let expected: JSONValue = ["$(value)", "rm $value", "$", [:], []]
    #expect(try render("[$(value), rm $value, $, {}, []]", 1) == expected)
  }

  @Test func conditionsAndNullOmitParts() throws {
    let spec = "{a: 1, b: {c: [{$if: $value, d: 2}]}}"
    #expect(try render(spec, true) == ["a": 1, "b": ["c": [["d": 2]]]])
    #expect(try render(spec, false) == ["a": 1])
    #expect(try render("{a: 1, b: $value}", .null) == ["a": 1])
  }

  @Test(arguments: ["$other", "{$if: $value, a: 1}", "1\n---\nkind: WithoutReason"])
  func mistakesInTheManifestFail(_ spec: String) {
    #expect(throws: Failure.self) { try render(spec, "text") }
  }
}
