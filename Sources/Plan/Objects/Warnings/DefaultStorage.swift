// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Values

/// Finds out whether a run leaves the cluster with several default StorageClasses.
package enum DefaultStorage {
  private static let key = "storageclass.kubernetes.io/is-default-class"
  private static let betaKey = "storageclass.beta.kubernetes.io/is-default-class"
  package static let kind = GroupKind("StorageClass.storage.k8s.io")

  /// `wanted` has the classes of the spec, and `live` those of the cluster.
  package static func warnings(wanted: [APIObject], live: [APIObject]) -> [String] {
    var marks: [String: [String: JSONValue]] = [:]
    // The run replaces or removes the annotations that Kubewright has set.
    for object in live {
      let owners = FieldOwners(of: object.content)["metadata"]["annotations"]
      marks[object.name] = annotations(object).filter {
        owners[$0.key].managers != [ApplySet.manager]
      }
    }
    for object in wanted { marks[object.name, default: [:]].merge(annotations(object)) { $1 } }
    let names = marks.filter { $0.value.values.contains(.string("true")) }.keys.sorted()
    guard names.count > 1 else { return [] }
    return [
      "several StorageClasses are the default (\(TerminalText.escape(NameList.of(names)))), so "
        + "claims without a class may get the wrong one: keep \(key) on only one, via the charts' "
        + "values or `addons.storage: none`"
    ]
  }

  private static func annotations(_ object: APIObject) -> [String: JSONValue] {
    let all = object.content["metadata"]?["annotations"]?.object ?? [:]
    return all.filter { $0.key == key || $0.key == betaKey }
  }
}
