// SPDX-License-Identifier: Apache-2.0

package import Components
package import Manifests
package import Releases
import Spec
package import Values

/// The objects that one comparison covers, which determine what must be read.
package struct ComparisonScope: Sendable {
  /// How to handle objects that an earlier run applied, and that the spec no longer has.
  package enum Pruning: Sendable {
    /// The objects are not tracked.
    case none
    /// The objects stay, and a later run finds them.
    case later
    /// The objects are removed, except for the listed objects and any that `charts` still need.
    case now(except: [APIObject], charts: [Release] = [])
  }

  var wanted: [Stage: [APIObject]]
  /// The identities to compare; nil for all.
  var only: Set<String>?
  /// The objects that are neither changed nor removed.
  var skippedObjects: Set<String> = []
  /// The objects in which fields set by Kubernetes operators do not count as differences.
  var settled: Set<String> = []
  var hooks: [APIObject] = []
  package let pruning: Pruning
  var handedOver: [ChartSpec] = []
  let method: ApplyMethod
  /// The spec's minor; an older API server may not know all fields yet.
  package var minor: Minor?
  var runs = JobRuns(parent: nil)
  /// The kinds that may have objects to remove.
  package var kinds: [GroupKind] = []
  /// nil if nothing is removed.
  package var handover: OwnershipTransfer?

  package var all: [APIObject] { wanted.values.flatMap(\.self) }

  /// The objects to compare, in the order of their stages.
  package var compared: [(stage: Stage, object: APIObject)] {
    wanted.sorted { $0.key < $1.key }.flatMap { stage, objects in
      objects.filter(isCompared).map { (stage: stage, object: $0) }
    }
  }

  package var apiVersions: Set<String> { Set(all.filter(isCompared).map(\.apiVersion)) }

  /// Adds the ApplySet's ConfigMap and the records in the live ConfigMap.
  package func withParent(_ present: JSONValue?) -> Self {
    var scope: Self = self
    scope.wanted[.objects, default: []].insert(
      ApplySet.parent(of: all + hooks, present: present),
      at: 0
    )
    scope.runs = JobRuns(parent: present)
    guard case .now(_, let charts) = pruning else { return scope }
    scope.kinds = ApplyOrder.forRemoval(ApplySet.kinds(of: present))
    let record = ChartRecord(parent: present)
    let leaving: [ChartSpec] = record.stale(besides: charts.map(\.spec))
    scope.handover = OwnershipTransfer(handedOver: handedOver, record: record, leaving: leaving)
    return scope
  }

  package func dryRun(of object: APIObject, _ resource: APIResources.Entry, isSupported: Bool)
    -> ObjectDryRun
  {
    ObjectDryRun(
      object: object,
      resource: resource,
      method: isSupported ? method : nil,
      run: runs.state(of: object),
      isSettled: settled.contains(object.identity)
    )
  }

  private func isCompared(_ object: APIObject) -> Bool {
    only?.contains(object.identity) != false && !skippedObjects.contains(object.identity)
  }
}
