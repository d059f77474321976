// SPDX-License-Identifier: Apache-2.0

import Components
import Values

extension ObservedState {
  /// The workers whose state this run discards.
  package var rebuiltHosts: [String] { hosts.filter { $0.rebuild != nil }.map(\.host) }

  /// The rebuilt hosts of `batch` that must start a pod.
  ///
  /// A join does not wait for its node, because that would delay other joins.
  func startingPods(after batch: [HostPlan]) -> [String] {
    batch.hosts { $0.rebuilds && !newcomers.contains($0.host) }
  }

  var rebuildWarnings: [String] {
    guard !rebuiltHosts.isEmpty else { return [] }
    return [
      "the rebuild of \(HostLines.names(rebuiltHosts)) discards containers and images: pods that "
        + "stay restart with empty emptyDir volumes, and images are loaded or pulled again"
    ]
  }

  var rebuildLosses: [Loss] {
    hosts.compactMap { host -> Loss? in
      guard let rebuild = host.rebuild else { return nil }
      if let store = rebuild.sharedImageStore {
        let detail: String =
          "all images, also those built there, unless other software has containers"
        return Loss(.deletedData, "\(host.host):\(store)", detail: detail)
      }
      guard rebuild.losesOtherNamespaces else { return nil }
      return Loss(
        .deletedData,
        "\(host.host):\(rebuild.containerdRoot)",
        detail: "the containers and images of other software, if containerd's database is "
          + "damaged; containerd does not answer",
        isSideEffect: true
      )
    }
  }
}

extension ClusterPlan {
  var rebuiltHosts: [String] { steps.filter { $0.action == .discardState }.flatMap(\.hosts) }
}
