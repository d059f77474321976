// SPDX-License-Identifier: Apache-2.0

import Catalog
import Manifests
import Releases
import Values

/// Handles version changes of a preset's release.
extension PresetUpgradeCheck {
  /// The workload annotation that records the minor version that was installed first.
  private static let firstMinorKey: String = "kubewright/first-minor"

  /// Returns the chart value that keeps the defaults of the minor version installed first, unless
  /// `own` already sets it.
  ///
  /// The value is read from the cluster, so it is not part of the chart's digest.
  func compatibility(with live: JSONValue?, besides own: JSONValue) -> JSONValue {
    guard let key = release.compatibilityValue, own[key] == nil, let live else { return [:] }
    let noted: String? = ObjectView(live).annotation(Self.firstMinorKey)
    guard let first = noted.flatMap({ Minor($0) }) ?? Self.minor(of: live) else { return [:] }
    return .object([key: .string(first.description)])
  }

  /// Annotates the workload with the minor version installed first, taken from `compatibility`,
  /// once it runs a different minor.
  func noting(_ compatibility: JSONValue, in object: APIObject) -> APIObject {
    guard isWorkload(object), let first = compatibility.entries.first?.value.string,
      first != Self.minor(of: object.content)?.description
    else { return object }
    return object.annotated([Self.firstMinorKey: first])
  }

  /// Returns the workload that the release's operator updates.
  func agent(ofVersion version: String?, values: JSONValue) -> OperatorDaemonSet? {
    guard release.workload != nil, let place = preset.agent?.split(separator: "/"), place.count == 3
    else { return nil }
    let chosen: JSONValue? = preset.agentVersionValue.reduce(Optional(values)) { $0?[$1] }
    return OperatorDaemonSet(
      namespace: String(place[0]),
      name: String(place[2]),
      version: chosen == nil ? version.flatMap(KubernetesVersion.reported) : nil
    )
  }

  private static func minor(of workload: JSONValue) -> Minor? {
    OperatorDaemonSet.versions(workload).compactMap(\.self).first?.minor
  }
}
