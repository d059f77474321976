// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// Warns before running hosts close ports that may have clients outside the cluster.
enum NewPortLimits {
  static func warnings(_ observedState: ObservedState) -> [String] {
    let script = ResourceID(kind: File.kind, name: PodRoutes.scriptPath)
    var ports: [String] = []
    for state in observedState.hosts {
      let found: Observation? = state.observed[script]
      let isAdopted: Bool =
        found?.exists != true && observedState.facts[state.host]?.foreign.isEmpty == false
      let previous: [UInt8]? = isAdopted ? [] : found?.content
      guard let bytes = previous,
        let host = observedState.cluster.hosts.first(where: { $0.name == state.host })
      else { continue }
      let text = String(decoding: bytes, as: UTF8.self)
      for port in observedState.cluster.newlyClosedPorts(of: host, after: text) {
        ports.append("\(port.range())/\(port.transport)")
      }
    }
    guard !ports.isEmpty else { return [] }
    let list: String = ports.distinct.joined(separator: ", ")
    return ["only the cluster will reach \(list): list other clients in network.trustedSources"]
  }
}
