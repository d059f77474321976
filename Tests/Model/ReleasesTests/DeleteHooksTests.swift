// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import Testing
import Values

@testable import Releases

struct DeleteHooksTests {
  private let chart = ChartSpec(name: "db", namespace: "shop")
  private let digest = Digest(of: "db")

  private var release: Release {
    let hooks: [(JSONValue, JSONValue, JSONValue)] = [
      ("Job", "b", "pre-delete,post-delete"), ("Secret", "a", "pre-delete"),
      ("Secret", "key", "pre-install,post-delete"), ("Job", "migrate", "pre-upgrade"),
    ]
    let rendered = hooks.map { kind, name, events -> APIObject in
      let metadata: JSONValue = ["name": name, "annotations": ["helm.sh/hook": events]]
      var hook = APIObject(["apiVersion": "v1", "kind": kind, "metadata": metadata], reason: "")
      hook.passwords = [Sensitive("given")]
      hook.generated = [Sensitive("random")]
      return hook
    }
    return Release(chart, state: .due(.install), digest: digest, rendered: rendered)
  }

  private var secret: JSONValue { DeleteHooks.secret(storing: release).content }

  private func due(_ event: DeleteHooks.Event, in secret: JSONValue) throws -> [APIObject] {
    try DeleteHooks(of: chart, stored: secret).due[event, default: []].map(\.object)
  }

  @Test func hooksAreDueUntilTheirEventIsCompleted() throws {
    let rest = secret.merging(DeleteHooks.Event.before.completion)
    #expect(try due(.before, in: secret).map(\.name) == ["a", "b"])
    #expect(try due(.before, in: rest).isEmpty)
    #expect(try due(.after, in: rest).map(\.name) == ["b", "key"])
  }

  @Test func onlyTheKeyOfAnInstallationOutlastsItsEvent() throws {
    let all = try due(.before, in: secret) + due(.after, in: secret)
    #expect(all.filter { !$0.isTemporaryHook }.map(\.name) == ["key"])
  }

  @Test func definitionsCountAmongTheObjects() throws {
    let definition = APIObject(["kind": "CustomResourceDefinition"], reason: "")
    var whole = release
    whole.definitions = [definition]
    let stored = try DeleteHooks(of: chart, stored: DeleteHooks.secret(storing: whole).content)
    #expect(stored.objects == [definition.identity])
  }

  @Test func secretsAreStillKnown() throws {
    let hook = try #require(try due(.before, in: secret).first)
    #expect(hook.passwords + hook.generated == [Sensitive("given"), Sensitive("random")])
  }

  @Test func aLaterRemovalDoesNotContinueTheHooksOfAnEarlierOne() throws {
    let first = secret
    let second = secret
    let hook = try #require(try DeleteHooks(of: chart, stored: first).due[.before]?.first)
    let live = try [first, second].compactMap { try due(.before, in: $0).first?.content }
    #expect(live.map(hook.isContinued) == [true, false])
  }

  @Test(arguments: ["?", "e30="]) func aDamagedSecretHasAWayOut(text: String) {
    let failure = #expect(throws: Failure.self) {
      try due(.before, in: ["data": ["pre-delete": .string(text)]])
    }
    #expect(failure?.remedy?.contains("delete secret/kubewright-hooks.shop.db") == true)
  }

  @Test func theRecordOfAnEarlierVersionGoesOn() {
    var parent: JSONValue = [
      "data": ["chart.shop.db": .string("install \(digest)"), "job.a.b": "c"]
    ]
    func record(after patch: JSONValue = [:]) -> ChartRecord {
      parent = parent.merging(patch)
      return ChartRecord(parent: parent)
    }
    #expect(record().deleteHooks(of: chart) == .unknown)
    let stored = record(after: ChartRecord.patch(storingDeleteHooks: release))
    #expect(stored.storesDeleteHooks(of: release) && stored.stale(besides: []) == [chart])
    #expect(stored.state(of: chart, digest: digest) == .completed(.install))
    let begun = record(after: stored.patch(removing: chart, at: .before))
    #expect(begun.state(of: chart, digest: digest) == .due(.upgrade))
    let gone = record(after: begun.patch(removing: chart, at: .after))
    #expect(gone.state(of: chart, digest: digest) == nil && gone.stale(besides: []) == [chart])
    #expect(record(after: ChartRecord.patch(forgetting: chart)).stale(besides: []).isEmpty)
  }
}
