// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec

/// A run has left a node cordoned, or all nodes are.
enum NodeCordoned: Rule {
  static let name = "node-cordoned"

  static func findings(in evidence: Evidence) -> [Finding] {
    let nodes = evidence.hosts.compactMap(\.node)
    let isAll = evidence.cluster.manages(.allNodes) && nodes.allSatisfy { $0.cordon != nil }
    return evidence.hosts.compactMap { host in
      guard let cordon = host.node?.cordon, isAll || cordon == .byRun else { return nil }
      let remedy =
        cordon == .byRun
        ? "finish the run that has drained it, or \(Remedies.up)"
        : "run `kubectl uncordon \(host.nodeName)`"
      return Finding(
        .advice,
        .node(host.name),
        "its node is cordoned" + (isAll ? ", and no other node is schedulable" : ""),
        remedies: [remedy]
      )
    }
  }
}
