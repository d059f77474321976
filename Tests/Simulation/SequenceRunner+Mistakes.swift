// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// An edit of the spec that the pods of a running node would not survive.
package enum UnsafeEdit: String, Sendable, CaseIterable {
  case name = "another name for the host"
  case serviceNetwork = "another service network"
  case podNetwork = "another pod network"
  case domain = "another DNS domain"

  fileprivate func make(in cluster: inout ClusterSpec, host index: Int) {
    switch self {
    case .name: cluster.hosts[index].name = "renamed"
    case .serviceNetwork: cluster.network.serviceCIDRs = Self.network(64)
    case .podNetwork: cluster.network.podCIDRs = Self.network(200)
    case .domain: cluster.network.dnsDomain = "other.local"
    }
  }

  private static func network(_ second: UInt32) -> PerFamily<CIDR> {
    PerFamily(CIDR(base: IPAddress(raw: 10 << 24 + second << 16), prefix: 16))
  }
}

extension SequenceRunner {
  /// Runs `up` with a mistake, which it must refuse as long as `host` is a node that answers.
  mutating func up(with mistake: UnsafeEdit, host: String, as step: Step) async {
    guard var cluster, let index = cluster.hosts.firstIndex(where: { $0.name == host }),
      cluster.hosts[index].roles.contains(.worker), let node = await world.hosts[host],
      node.runs("kubelet"), !node.isFull
    else { return }
    mistake.make(in: &cluster, host: index)
    // This run clears the warnings of the last one, so the next `up` has to run again.
    last = nil
    files.write(settings)
    let text = text(of: cluster)
    let (outcome, wroteNothing, _) = await owner.run(.up, cluster, text: text)
    result.log.append("\(step): \(outcome)")
    if case .failed = outcome, wroteNothing { return }
    violate(.mistakesRefused, mistake.rawValue)
  }
}
