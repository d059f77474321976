// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Manifests
import Values

/// The image with busybox that test pods use on each node.
struct TestImages: Sendable {
  private let byNode: [String: String]

  /// Chooses for each node the best image that it has.
  /// - Parameters:
  ///   - loaded: the images that the hosts' runtimes have, by node.
  ///   - nodes: the Node objects, whose lists of images count only for hosts that could not be asked.
  init(loaded: [String: Set<String>], nodes: [JSONValue] = []) {
    var present = loaded
    for node in nodes.map(NodeView.init) where present[node.name] == nil {
      present[node.name] = Set(node.images)
    }
    byNode = present.mapValues(ShellImage.best)
  }

  private func image(on node: String) -> String { byNode[node] ?? ShellImage.published }

  /// Returns a pod's image, and the pod with its candidate nodes limited to nodes that use this
  /// image.
  func place(_ pod: TestPod) -> (pod: TestPod, image: String) {
    if let node = pod.node { return (pod, image(on: node)) }
    let best = ShellImage.best(of: Set(pod.candidates.map(image)))
    var placed = pod
    placed.candidates.removeAll { image(on: $0) != best }
    return (placed, best)
  }
}
