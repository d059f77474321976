// SPDX-License-Identifier: Apache-2.0

import Components
import Planner
import Resources
import Spec
import Values

/// Checks kube-proxy, because a node is Ready even while no service can be reached from it.
extension Applier {
  /// Waits until kube-proxy has written its rules on those of `hosts` where Kubewright runs it.
  /// - Throws: `Failure` (`deadline`) with the reason and the log of kube-proxy.
  func awaitProxies(on hosts: [String]) async throws {
    var waiting = hosts.filter { host in
      survey.host(host)?.desired.contains { $0.resource.id == HostPlan.proxyUnit } == true
    }
    guard !waiting.isEmpty else { return }
    var unknown: [String] = []
    let network = survey.cluster.network
    let watch = watch(.workers, hosts: waiting)
    do {
      try await gate.until("kube-proxy has written its rules", host: nil, watch.check) {
        let answers = try await fleet.each(of: waiting) {
          try await $0.access.proxySync(in: network)
        }
        var problems: [String: [String]] = [:]
        for host in waiting {
          switch answers[host] {
          case .success(.synced), nil: continue
          case .success(.unknown): unknown.append(host)
          case .success(.pending): problems["it has not synced yet", default: []].append(host)
          case .success(.silent): problems["it does not answer yet", default: []].append(host)
          case .failure(let failure): problems[failure.what, default: []].append(host)
          }
        }
        waiting = problems.values.flatMap(\.self).sorted()
        let reasons = problems.map { "\(ShortList.of($0.value)): \($0.key)" }.sorted()
        return reasons.isEmpty ? nil : reasons.joined(separator: "; ")
      }
    } catch let failure as Failure where failure.kind == .deadline {
      throw await diagnosed(failure, stage: .workers, hosts: waiting)
    }
    guard !unknown.isEmpty else { return }
    await events(
      .note(
        "\(ShortList.of(unknown)): cannot check kube-proxy without systemd and curl, bash or wget"
      )
    )
  }
}

extension HostPlan {
  static let proxyUnit = ResourceID(kind: Resources.Unit.kind, name: "\(KubeProxy.name).service")

  /// What happens to kube-proxy's unit; nil if nothing does.
  var proxyAction: Change.Action? { changes.first { $0.id == Self.proxyUnit }?.action }
}
