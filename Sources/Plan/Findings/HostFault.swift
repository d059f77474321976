// SPDX-License-Identifier: Apache-2.0

/// A fault of a host, in the form that a rollout's health check compares with the host's baseline.
package struct HostFault: Sendable, Equatable {
  package let rule: String
  package let what: String
  /// The name of the broken part, as stored in the state directory.
  package let part: String
  /// The broken part, and all parts that may fail because of it.
  package let parts: [String]
  /// Whether the part is still starting: it does not work yet, but nothing shows that it is broken.
  package var isPassing: Bool = false
}

extension Evidence {
  /// Returns what is broken on each host, causes first.
  ///
  /// Unlike `findings`, it does not hide consequences. The evidence may lack the other hosts, and
  /// an older fault that a repair uncovers must not look new.
  package var faultsByHost: [String: [HostFault]] {
    var found: [String: [HostFault]] = [:]
    for rule in Self.rules {
      for finding in rule.findings(in: self) where finding.severity == .broken || finding.isPassing
      {
        guard let host = finding.host else { continue }
        let parts: [Subsystem] = [finding.subject] + finding.explains
        let name: String = finding.rule.isEmpty ? rule.name : finding.rule
        var own: HostFault = fault(name, finding.what, parts, on: host)
        own.isPassing = finding.isPassing
        found[host, default: []].append(own)
      }
    }
    // Without the API, the node's state is unknown.
    for host in hosts where host.sample != nil && api.value == nil && host.runs("kubelet") != nil {
      let what: String = "the API does not report the status of its node"
      found[host.name, default: []].append(
        fault(APIUnreachable.name, what, [.link(host.name)], on: host.name)
      )
    }
    return found
  }

  private func fault(_ rule: String, _ what: String, _ parts: [Subsystem], on host: String)
    -> HostFault
  {
    var all: Set<Subsystem> = []
    var open: [Subsystem] = parts
    while let part = open.popLast() {
      if all.insert(part).inserted { open += part.dependents(in: cluster) }
    }
    // A node that is not Ready does not report its pressure conditions.
    if all.contains(.node(host)) {
      all.formUnion(NodePressure.kinds.keys.map { Subsystem.pressure(host, condition: $0) })
    }
    let own: [String] = all.filter { $0.host == host }.map(\.nameOnHost).sorted()
    return HostFault(rule: rule, what: what, part: parts.first?.nameOnHost ?? "", parts: own)
  }
}

extension Subsystem {
  fileprivate var nameOnHost: String {
    switch self {
    case .machine(_, let what): "machine/\(what)"
    case .service(let binary, _): "service/\(binary)"
    case .pressure(_, let condition): "pressure/\(condition)"
    case .link: "link"
    case .node: "node"
    case .pods: "pods"
    default: "host"
    }
  }
}
