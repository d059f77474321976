// SPDX-License-Identifier: Apache-2.0

import Manifests
package import Releases
import Spec
package import Values

/// The objects that a run skips, because the API server rejects them or their namespace is
/// terminating.
///
/// A chart is skipped as a whole, so that its hooks run only when its objects can be applied too.
package struct SkippedObjects: Sendable {
  package private(set) var identities: Set<String> = []
  /// `NAMESPACE/NAME` of each release.
  private(set) var releases: Set<String> = []
  /// One for each namespace, and for each rejected object.
  package private(set) var reasons: [Failure] = []

  /// The API server refuses to delete these.
  private static let permanent: Set<String> = ["default", "kube-system", "kube-public"]

  package init() {}

  /// Returns the names of the namespaces that could cause objects to be skipped.
  package static func namespaces(of order: ChartOrder) -> [String] {
    let all = order.objects + order.charts.flatMap(\.release.everything)
    return Set(all.compactMap(Self.namespace)).subtracting(Self.permanent).sorted()
  }

  /// `live` lists these namespaces in the same order, with nil for a missing namespace.
  package init(_ order: ChartOrder, live: [JSONValue?]) {
    for case (let name, let namespace?) in zip(Self.namespaces(of: order), live)
    where ObjectView(namespace).isTerminating {
      let titles: [String] = skip(in: order) { Self.namespace(of: $0) == name }
      reasons.append(Self.reason(name, namespace, holding: titles))
    }
  }

  mutating func add(_ object: APIObject, of order: ChartOrder, rejectedWith failure: Failure) {
    let titles: [String] = skip(in: order) { $0.identity == object.identity }
    reasons.append(
      titles.count > 1 ? failure.adding(remedy: "until then, \(titles[0]) is left out") : failure
    )
  }

  /// Returns the titles of the newly skipped charts and objects, charts first.
  private mutating func skip(in order: ChartOrder, where isSkipped: (APIObject) -> Bool) -> [String]
  {
    var objects: [APIObject] = order.objects.filter(isSkipped)
    var charts: [String] = []
    for (release, followers) in order.charts where release.everything.contains(where: isSkipped) {
      objects += release.everything + followers
      releases.insert(release.spec.release)
      charts.append(release.spec.title)
    }
    identities.formUnion(objects.map(\.identity))
    return (charts + objects.map(\.title)).distinct
  }

  private static func namespace(of object: APIObject) -> String? {
    object.groupKind == GroupKind("Namespace") ? object.name : object.namespace
  }

  private static func reason(_ name: String, _ namespace: JSONValue, holding titles: [String])
    -> Failure
  {
    let conditions = ObjectView(namespace).conditions.filter(\.isTrue)
    let messages = conditions.compactMap(\.message).map { TerminalText.escape($0) }
    let way =
      if conditions.contains(where: { $0.type == "NamespaceDeletionDiscoveryFailure" }) {
        "repair or delete the APIService that `kubectl get apiservices` shows as unavailable"
      } else {
        "see what blocks its deletion with `kubectl describe namespace \(name)`"
      }
    return Failure(
      .step,
      "the namespace \(name) is Terminating",
      why: (messages + ["left out: \(NameList.of(titles))"]).joined(separator: "\n"),
      remedy: "\(way); when the namespace is gone, run `kubewright up`"
    )
  }
}
