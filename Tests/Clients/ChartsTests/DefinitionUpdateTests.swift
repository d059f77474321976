// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import Testing
import Values

@testable import Charts

struct DefinitionUpdateTests {
  private let chart = ChartSpec(name: "a", namespace: "b", version: "1.10.0")

  /// Each letter of `fields` is a field of the items of a list.
  private func definition(_ fields: String, by manager: String = "kubewright") throws -> APIObject {
    let properties = fields.map { "\($0): {}" }.joined(separator: ", ")
    let text = """
      metadata:
        managedFields: [{manager: \(manager), fieldsV1: {'f:spec': {'f:versions': {}}}}]
      spec:
        versions:
          - name: v1
            served: true
            schema: {openAPIV3Schema: {properties: {list: {items: {properties: {\(properties)}}}}}}
      """
    let content = try #require(ManifestReader.document(text))
    return APIObject(content, reason: "").owned(by: "a", in: "b")
  }

  private static let lost = "the chart's lacks v1.list.b"
  static let cases: [(String, String, CRDUpdate.Verdict)] = [
    ("", "abc", .apply), ("", "a", .keep(lost)), ("", "ac", .undecided(lost)),
    ("1.9.0", "a", .apply), ("1.9.0", "ac", .apply), ("1.10.0", "a", .keep(lost)),
    ("1.11.0", "ab", .apply), ("1.11.0", "ac", .keep(lost)),
    ("1.11.0", "abc", .keep("the cluster has v1.11.0, and the chart v1.10.0")),
  ]

  @Test(arguments: cases)
  func onlyAnUpgradeDropsAField(
    previous: String,
    fields: String,
    expected: CRDUpdate.Verdict
  )
    throws
  {
    let live = try definition("ab").annotated(["kubewright/chart-version": previous])
    let update = CRDUpdate(chart: chart, wanted: try definition(fields), live: live.content)
    #expect(update.verdict == expected)
  }

  @Test(arguments: [
    ("kubewright/chart-version", false), ("gateway.networking.k8s.io/bundle-version", true),
  ])
  func onlyTheMakersVersionCountsForOthersSchemas(key: String, applies: Bool) throws {
    let update = CRDUpdate(
      chart: chart,
      wanted: try definition("a").annotated([key: "v1.10.0"]),
      live: try definition("ab", by: "kubectl").annotated([key: "v1.9.0"]).content
    )
    #expect((update.verdict == .apply) == applies)
  }

  static let channels: [(String, String, CRDUpdate.Verdict)] = [
    ("experimental", "ac", .apply), ("standard", "abc", .apply), ("standard", "a", .keep(lost)),
    ("standard", "ac", .undecided(lost)),
  ]

  @Test(arguments: channels)
  func anotherChannelIsNoUpgrade(
    channel: String,
    fields: String,
    expected: CRDUpdate.Verdict
  ) throws {
    func gateway(_ fields: String, _ version: String, _ channel: String) throws -> APIObject {
      let group = "gateway.networking.k8s.io"
      return try definition(fields)
        .annotated(["\(group)/bundle-version": version, "\(group)/channel": channel])
    }
    let update = CRDUpdate(
      chart: chart,
      wanted: try gateway(fields, "v1.5.1", channel),
      live: try gateway("ab", "v1.4.0", "experimental").content
    )
    #expect(update.verdict == expected)
  }

  /// `crds: force` alone makes no release due.
  @Test func aForcedDefinitionGetsTheVersionOfItsChart() throws {
    let live = try definition("ab").annotated(["kubewright/chart-version": "2.0.0"])
    let update = CRDUpdate(chart: chart, wanted: try definition("a"), live: live.content)
    #expect(update.marked(isDue: false).words(of: "kubewright/chart-version") == ["1.10.0"])
  }

  @Test func anUnchangedReleaseGetsNoAnnotation() throws {
    let wanted = try definition("a")
    let update = CRDUpdate(chart: chart, wanted: wanted, live: wanted.content)
    #expect(update.marked(isDue: false) == wanted)
    #expect(update.marked(isDue: true).words(of: "kubewright/chart-version") == ["1.10.0"])
  }
}
