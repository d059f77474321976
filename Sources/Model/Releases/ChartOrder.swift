// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Spec
import Values

/// The order of add-ons, manifests and charts.
///
/// Add-ons and manifests come first, because charts may need their DNS, pod network or secrets.
/// Custom resources follow the chart that defines their kind.
package struct ChartOrder: Sendable {
  package private(set) var first: [APIObject] = []
  /// Each release, and the custom resources of the manifests that follow it.
  package private(set) var charts: [(release: Release, followers: [APIObject])] = []
  /// Webhooks, which could block a chart, and kinds that only a running pod may define.
  package private(set) var last: [APIObject] = []

  /// `others` has the objects of add-ons and manifests.
  /// - Throws: `Failures` (`invalidInput`) if a chart has an object that another chart, add-on or
  ///   manifest also defines.
  package init(_ releases: [Release], beside others: [APIObject]) throws {
    guard !releases.isEmpty else {
      first = ApplyOrder.sorted(others)
      return
    }
    var owners = Dictionary(others.map { ($0.identity, $0) }) { first, _ in first }
    /// Registers an object, and returns the earlier object of the same identity, if there is one.
    func claim(_ object: APIObject) -> APIObject? {
      if let earlier = owners[object.identity] { return earlier }
      owners[object.identity] = object
      return nil
    }
    var faults: [Failure] = []
    for var release in releases {
      // Charts often ship the same CRDs, and Helm also takes the first.
      release.definitions.removeAll { claim($0) != nil }
      for object in release.objects {
        guard let earlier = claim(object) else { continue }
        let place = earlier.text?.position(of: nil) ?? "an add-on"
        faults.append(object.failure("is given twice", why: "first at \(place)"))
      }
      charts.append((release, []))
    }
    guard faults.isEmpty else { throw Failures(faults) }
    let namespaces =
      releases.flatMap(\.namespaces) + releases.compactMap { Self.namespace($0.spec) }
    let specs = releases.map(\.spec)
    let rest = others + namespaces.filter { claim($0) == nil }
    place(ApplyOrder.sorted(rest.map { $0.isNamespace ? $0.withPodSecurity(of: specs) : $0 }))
  }

  /// All objects in apply order, without hooks.
  package var objects: [APIObject] {
    first + charts.flatMap { $0.release.definitions + $0.release.objects + $0.followers } + last
  }

  /// The objects whose rollouts a run waits for.
  package var awaited: [APIObject] {
    let waiting = charts.filter(\.release.spec.waits).flatMap(\.release.objects)
    return first + waiting + last
  }

  private mutating func place(_ others: [APIObject]) {
    func kinds(_ objects: [APIObject]) -> Set<GroupKind> {
      Set(objects.compactMap(KindDefinition.init).map(\.kind))
    }
    let own = kinds(others)
    let defined = charts.map { kinds($0.release.everything) }
    for object in others {
      if own.contains(object.groupKind) {
        first.append(object)
      } else if let index = defined.firstIndex(where: { $0.contains(object.groupKind) }) {
        charts[index].followers.append(object)
      } else if ApplyOrder.needsPods(object) {
        last.append(object)
      } else {
        first.append(object)
      }
    }
  }

  private static func namespace(_ chart: ChartSpec) -> APIObject? {
    guard !chart.isInBuiltInNamespace else { return nil }
    return APIObject(
      ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": .string(chart.namespace)]],
      reason: "The namespace of the chart \(chart.name)."
    )
  }
}
