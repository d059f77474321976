// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// Warns before running hosts close ports that may have clients outside the cluster.
enum NewPortLimits {
  static func warnings(_ survey: Survey) -> [String] {
    let script = ResourceID(kind: File.kind, name: PodRoutes.scriptPath)
    var ports: [String] = []
    for state in survey.hosts {
      let found: Observation? = state.observed[script]
      let isAdopted: Bool =
        found?.exists != true && survey.facts[state.host]?.foreign.isEmpty == false
      let former: [UInt8]? = isAdopted ? [] : found?.content
      guard let bytes = former,
        let host = survey.cluster.hosts.first(where: { $0.name == state.host })
      else { continue }
      let text = String(decoding: bytes, as: UTF8.self)
      for port in survey.cluster.newlyClosedPorts(of: host, after: text) {
        ports.append("\(port.range())/\(port.transport)")
      }
    }
    guard !ports.isEmpty else { return [] }
    let list: String = ports.distinct.joined(separator: ", ")
    return ["only the cluster will reach \(list): list other clients in network.trustedSources"]
  }
}
