// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values

/// The RuntimeClass of each handler.
enum RuntimeClasses {
  /// Returns a RuntimeClass for each handler name on workers, sorted by name; none if the cluster
  /// does not have that kind.
  static func all(_ cluster: ClusterSpec) -> [ClusterObject] {
    let minor = cluster.kubernetes.version.minor
    let version = Catalog.standard.fact(.runtimeClassAPIVersion, at: minor)
    guard !version.isEmpty else { return [] }
    var byName: [String: HandlerSpec] = [:]
    for handler in cluster.hosts(with: .worker).flatMap(\.runtime.handlers)
    where byName[handler.name] == nil {
      byName[handler.name] = handler
    }
    return byName.values.sorted { $0.name < $1.name }.map {
      object($0, version: version, minor: minor)
    }
  }

  /// Returns the labels with which a RuntimeClass selects hosts that have its handler.
  static func labels(of host: HostSpec) -> [String: String] {
    Dictionary(
      host.runtime.handlers.map { (Handlers.label($0.name), "true") },
      uniquingKeysWith: { first, _ in first }
    )
  }

  private static func object(
    _ handler: HandlerSpec,
    version: String,
    minor: Minor
  ) -> ClusterObject {
    let collection = "/apis/\(version)/runtimeclasses"
    var members: [JSONValue.Entry] = [
      ("apiVersion", .string(version)), ("kind", "RuntimeClass"),
      ("metadata", ["name": .string(handler.name)]), ("handler", .string(handler.name)),
    ]
    let overhead = overhead(of: handler)
    if !overhead.isEmpty, Catalog.standard.has(.runtimeClassOverhead, at: minor) {
      members.append(("overhead", ["podFixed": .ordered(overhead)]))
    }
    if Catalog.standard.has(.runtimeClassScheduling, at: minor) {
      let selector: JSONValue = .ordered([(Handlers.label(handler.name), .string("true"))])
      members.append(("scheduling", ["nodeSelector": selector]))
    }
    return ClusterObject(
      name: "runtimeclass/\(handler.name)",
      path: "\(collection)/\(handler.name)",
      collection: collection,
      content: .ordered(members),
      summary: "new",
      reason: "Runs pods with the handler \(handler.name), on hosts that have it."
    )
  }

  /// Returns the pod overhead of a virtual machine.
  ///
  /// Source: kata-containers tools/packaging/kata-deploy, templates/runtimeclasses.yaml.
  private static func overhead(of handler: HandlerSpec) -> [JSONValue.Entry] {
    let usual =
      switch handler.type {
      case .kata: OverheadSpec(cpu: "250m", memory: "320Mi")
      case .clearContainers: OverheadSpec(cpu: "250m", memory: "160Mi")
      case .gvisor, .custom: OverheadSpec()
      }
    let cost = handler.overhead ?? usual
    return [("cpu", cost.cpu), ("memory", cost.memory)].compactMap { key, value in
      value.map { (key: key, value: .string($0)) }
    }
  }
}
