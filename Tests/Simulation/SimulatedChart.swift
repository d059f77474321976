// SPDX-License-Identifier: Apache-2.0

import Charts
import Releases
import Spec
import Values

/// A chart with hooks and generated secrets, which has a claim from its second revision on.
///
/// Its third revision has no delete hooks.
enum SimulatedChart {
  static let claim = "/api/v1/namespaces/wiki/persistentvolumeclaims/pages"
  static let storedHooks = "secret/kubewright-hooks.wiki.wiki -n kube-system"
  /// The data of the claim needs both; the chart renders the key only if `lookup` finds none.
  static let secrets = ["password", "key"].map { "/api/v1/namespaces/wiki/secrets/\($0)" }

  static func spec(values: String) -> ChartSpec {
    var spec = ChartSpec(
      name: "wiki",
      namespace: "wiki",
      repository: "https://nowhere.invalid",
      chart: "wiki",
      version: "1.0.0",
      values: [values]
    )
    spec.podSecurity = .privileged
    return spec
  }

  static func load(_ cluster: ClusterSpec, in world: World) -> [Chart] {
    guard let spec = cluster.charts.first,
      let revision = try? Chart.readFiles(of: cluster).first?["revision"]?.integer
    else { return [] }
    let chart = Chart(spec: spec, digest: Digest(of: "\(revision)")) { _, asksCluster in
      let hasKey = await world.lookup(secrets[1])
      return templates(revision, hasKey: asksCluster && hasKey)
    }
    return [chart]
  }

  private static func templates(_ revision: Int, hasKey: Bool) -> [String: String] {
    func object(_ kind: String, _ name: String, _ rest: String) -> String {
      "{apiVersion: v1, kind: \(kind), metadata: {name: \(name)}, \(rest)}\n"
    }
    func secret(_ name: String) -> String {
      object("Secret", name, "stringData: {value: x\(UInt64.random(in: 1 << 60..<1 << 61))}")
    }
    func hook(_ name: String, _ events: String, deletion: String) -> String {
      """
      apiVersion: batch/v1
      kind: Job
      metadata:
        name: \(name)
        annotations:
          helm.sh/hook: \(events)
          helm.sh/hook-delete-policy: \(deletion)
      spec: {template: {spec: {containers: [{name: a, image: "wiki:\(revision)"}]}}}
      """
    }
    var texts = [
      "password": secret("password"),
      "settings": object("ConfigMap", "settings-\(revision)", "data: {a: b}"),
      "pre": hook("pre", "pre-install,pre-upgrade", deletion: "before-hook-creation"),
      "post": hook("post", "post-install,post-upgrade", deletion: "hook-succeeded"),
    ]
    for event in ["pre-delete", "post-delete"] where revision < 3 {
      texts[event] = hook(event, event, deletion: "before-hook-creation")
    }
    if !hasKey { texts["key"] = secret("key") }
    if revision > 1 {
      texts["claim"] = object("PersistentVolumeClaim", "pages", "spec: {volumeMode: Block}")
    }
    return Dictionary(uniqueKeysWithValues: texts.map { ("wiki/templates/\($0).yaml", $1) })
  }
}

extension World {
  /// Whether the cluster that has answered last has an object.
  func lookup(_ path: String) -> Bool { lastStore.flatMap { etcds[$0].objects[path] } != nil }

  /// Comes before an object changes to `new`, or is deleted.
  func checkPassword(at path: String, _ new: JSONValue?, in store: Int) {
    let objects = etcds[store].objects
    guard SimulatedChart.secrets.contains(path), objects[SimulatedChart.claim] != nil,
      let present = objects[path], present["data"] != new?["data"]
    else { return }
    violate(.passwordsStay, path)
  }
}
