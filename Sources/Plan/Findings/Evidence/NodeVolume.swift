// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Values

/// A PersistentVolume that holds a claim's data on a node's disk, or that only some nodes can use.
///
/// All of its text comes from the API, and is hostile.
package struct NodeVolume: Sendable, Equatable {
  /// A pod that uses the volume's claim, and has not finished.
  package struct Pod: Sendable, Equatable {
    package let name: String
    /// Where it runs; nil if it has not started.
    package let node: String?

    package init(name: String, node: String?) {
      self.name = name
      self.node = node
    }
  }

  package let name: String
  package let namespace: String
  package let claimName: String
  /// False once the claim is deleted, although the data may remain.
  package let isBound: Bool
  /// Whether a move has deleted the object, or is about to, and has not created it again.
  package let isReleased: Bool
  /// The directory, file or device on the node; nil if a driver provides the volume.
  package let path: String?
  /// Whether a pod that starts without the path gets an empty one, instead of an error.
  package let isMadeOnDemand: Bool
  /// The existing nodes that match its node affinity; none without an affinity.
  package let matchingNodes: [String]
  /// Empty until they are read.
  package var pods: [Pod] = []
  private let isProvisioned: Bool
  /// The node selector terms, of which a node must match one.
  private let terms: [JSONValue]

  /// Returns nil if the volume has no claim, or neither a path nor a required node affinity.
  package init?(_ volume: VolumeView, among nodes: [NodeView], isReleased: Bool = false) {
    guard volume.claim != nil, volume.path != nil || !volume.nodeTerms.isEmpty else { return nil }
    self.init(any: volume, among: nodes, isReleased: isReleased)
  }

  /// Takes any volume; without a claim, the names of that are empty.
  package init(any volume: VolumeView, among nodes: [NodeView], isReleased: Bool = false) {
    let terms: [JSONValue] = volume.nodeTerms
    name = volume.name
    namespace = volume.claim?.namespace ?? ""
    claimName = volume.claim?.name ?? ""
    isBound = volume.isBound || isReleased
    self.isReleased = isReleased
    path = volume.path
    isMadeOnDemand = volume.isMadeOnDemand
    isProvisioned = volume.provisioner != nil
    self.terms = terms
    matchingNodes = nodes.filter { Self.fits($0, terms) }.map(\.name)
  }

  /// `NAMESPACE/NAME`.
  package var claim: String { "\(namespace)/\(claimName)" }

  /// Returns the command that restores or moves the volume, in backticks.
  ///
  /// A name that no claim can have could be an option or end the command, so it is left out.
  package func command(_ options: String) -> String {
    let isName: Bool = claim.wholeMatch(of: #/[a-z0-9][a-z0-9-]*/[a-z0-9][a-z0-9.-]*/#) != nil
    return "`kubewright volume \(isName ? claim : "NAMESPACE/NAME") \(options)`"
  }

  /// Whether the volume has a node affinity; without one, its data is wherever its pods run.
  package var isPinned: Bool { !terms.isEmpty }

  /// The nodes that can serve the data.
  package var nodes: [String] {
    isPinned ? matchingNodes : Set(pods.compactMap(\.node)).sorted()
  }

  /// The nodes that its affinity asks for by name, whether or not they exist.
  package var namedNodes: [String] {
    let endings: [String] = ["hostname", "metadata.name", "/node", "/nodename", "/nodeid"]
    return requirements.filter { $0["operator"] == "In" && Self.hasKey($0, endingIn: endings) }
      .flatMap { $0["values"]?.array ?? [] }.compactMap(\.string)
  }

  /// Whether any new node of the same zone can attach the volume, as with the disks of clouds.
  package var isZonal: Bool {
    path == nil
      && requirements.allSatisfy { Self.hasKey($0, endingIn: ["zone", "region", "location"]) }
  }

  /// Whether the path must exist by now; one that is made on demand may await its first pod.
  package var expectsPath: Bool {
    !isMadeOnDemand || isProvisioned || pods.contains { $0.node != nil }
  }

  /// Returns whether all nodes that match the volume's affinity are among `names`.
  package func isOnly(on names: Set<String>) -> Bool {
    !matchingNodes.isEmpty && names.isSuperset(of: matchingNodes)
  }

  private var requirements: [JSONValue] {
    terms.flatMap { ($0["matchExpressions"]?.array ?? []) + ($0["matchFields"]?.array ?? []) }
  }

  private static func hasKey(_ requirement: JSONValue, endingIn endings: [String]) -> Bool {
    endings.contains(where: (requirement["key"]?.string ?? "").hasSuffix)
  }

  /// Source: NodeSelectorTerm in the API reference of Kubernetes.
  private static func fits(_ node: NodeView, _ terms: [JSONValue]) -> Bool {
    terms.contains { term in
      let labels: [Bool] = (term["matchExpressions"]?.array ?? []).map {
        holds($0, for: node.label($0["key"]?.string ?? ""))
      }
      let fields: [Bool] = (term["matchFields"]?.array ?? []).map {
        holds($0, for: node.name)
      }
      return Set(labels + fields) == [true]
    }
  }

  private static func holds(_ requirement: JSONValue, for value: String?) -> Bool {
    let values: [String] = (requirement["values"]?.array ?? []).compactMap(\.string)
    let numbers: [Int] = [value, values.first].compactMap { $0.flatMap { Int($0) } }
    return switch requirement["operator"]?.string {
    case "In": values.contains { $0 == value }
    case "NotIn": !values.contains { $0 == value }
    case "Exists": value != nil
    case "DoesNotExist": value == nil
    case "Gt": numbers.count == 2 && numbers[0] > numbers[1]
    case "Lt": numbers.count == 2 && numbers[0] < numbers[1]
    default: false
    }
  }
}
