// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Findings
import Spec
import Values

extension EvidenceReader {
  /// Adds the removed hosts that run again.
  func addReturnedHosts(to evidence: inout Evidence, _ clients: ClusterClients) async throws {
    guard evidence.api.value != nil, cluster.manages(.allNodes),
      let record = try? stateReader.state.read()
    else { return }
    // Other findings name the hosts of unfinished work.
    var others: [String] = cluster.hosts.map(\.name) + record.hosts.filter(\.isLeaving).map(\.name)
    others += record.strays ?? []
    others += record.revocation?.hosts ?? []
    let removed: Set<String> = Set((record.removedHosts ?? [:]).keys).subtracting(others)
    let known: Set<String> = Set(stateReader.previous.members.map(\.spec.name)).subtracting(others)
    guard !removed.isEmpty || !known.isEmpty else { return }
    let answer: Response<[ReturnedHost]> = try await Response(within: limit * 6) {
      let nodes: [NodeStatus] = try await clients.withAnyAPI { try await $0.nodes() }
      let registered: [ReturnedHost] = nodes.filter { $0.ready && removed.contains($0.name) }.map {
        ReturnedHost($0.name, known.contains($0.name) ? .registered : .forgotten)
      }
      let blocked: [String] = try await running(known.subtracting(nodes.map(\.name)), clients)
      return registered + blocked.map { ReturnedHost($0, .blocked) }
    }
    evidence.returnedHosts = answer.value ?? []
    if let why = answer.error { evidence.unchecked.append("removed hosts (\(why))") }
  }

  /// Returns those of the hosts whose machines answer, and still belong to this cluster.
  ///
  /// It contacts only hosts with recent events, because the address of a dead host may be reused.
  private func running(_ hosts: Set<String>, _ clients: ClusterClients) async throws -> [String] {
    guard !hosts.isEmpty else { return [] }
    let events: [String: Timestamp] = try await clients.withAnyAPI { try await $0.kubeletEvents() }
    let names: [String] = hosts.filter { events[$0] != nil }.sorted()
    let found: [String: HostFacts] = try await probe(names, of: stateReader.previous)
    return names.filter { name in
      guard let facts = found[name] else { return false }
      return facts.manifestCluster == cluster.name && (facts.identity?.host ?? name) == name
    }
  }
}
