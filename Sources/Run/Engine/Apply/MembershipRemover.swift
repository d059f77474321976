// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Values

/// Runs the steps that remove members from etcd and nodes from the API.
struct MembershipRemover: Sendable {
  let clients: ClusterClients
  let events: EventSink

  /// - Throws: `Failure` if the cluster needs the member. Nothing was changed then.
  func removeMember(of host: String, at url: String, asking others: [String]) async throws {
    do {
      try await clients.withAnyEtcd(of: others) { etcd in
        guard let member = try await etcd.members().first(where: { $0.peerURLs.contains(url) })
        else { return }
        try await etcd.remove(member.id)
        await events(.note("\(host): its member has left etcd"))
      }
    } catch let failure as Failure {
      throw Failure(
        failure.kind,
        host: host,
        "cannot remove its etcd member: \(failure.what)",
        why: failure.why,
        remedy:
          "start etcd on the other hosts first; or reset all hosts, which deletes the cluster's data"
      )
    }
  }

  /// Deletes the Node of a host that is already gone; on failure, tells the user how to delete it
  /// and returns false.
  @discardableResult
  func delete(_ node: String, of host: String, machine: String?) async -> Bool {
    do {
      let result = try await clients.withAnyAPI { try await Self.delete(node, of: machine, $0) }
      await events(.note("\(host): \(result)"))
      return true
    } catch {
      let why = (error as? Failure)?.cause ?? "\(error)"
      let rights: String =
        machine == nil ? ", and `kubewright up` without this host to revoke its permissions" : ""
      await events(
        .note("\(host): cannot delete its node: \(why); run `kubectl delete node \(node)`\(rights)")
      )
      return false
    }
  }

  /// Deletes a Node, unless its provider ID shows that it now belongs to another instance.
  static func delete(_ name: String, of machine: String?, _ api: KubernetesAPI) async throws
    -> String
  {
    guard machine == nil || InstanceIdentity.isHostname(name) else {
      throw Failure(.invalidInput, "this is not a valid node name")
    }
    if machine == nil { try await api.revokeRights(of: name) }
    let path = "/api/v1/nodes/\(name)"
    guard let node = try await api.get(path) else { return "has no node in the cluster" }
    if let machine, let provider = node["spec"]?["providerID"]?.string,
      provider.split(separator: "/").last.map(String.init) != machine
    {
      return "the node \(name) stays, because it belongs to another instance now: "
        + TerminalText.escape(provider)
    }
    try await api.delete(path)
    return machine == nil ? "its node is deleted" : "its node \(name) is deleted"
  }

  /// Deletes each Node that is not in `hosts` as soon as it is no longer Ready.
  ///
  /// The controller manager notices a missing kubelet within 90 s. Nodes that are still Ready by
  /// then are alive, and are kept.
  func deleteNodes(except hosts: [String], timeout: Duration) async throws {
    let poll = Poll(until: "the lost nodes are known", timeout: min(timeout, .seconds(90)), events)
    while true {
      let reason: String?
      do {
        reason = try await clients.withAnyAPI { api in
          let others = try await api.nodes().filter { !hosts.contains($0.name) }
          for node in others where !node.ready {
            try await api.revokeRights(of: node.name)
            try await api.delete("/api/v1/nodes/\(node.name)")
            await events(.stepDone(host: "api", step: "deleted the lost node \(node.name)"))
          }
          return others.first(where: \.ready).map {
            "\(TerminalText.escape($0.name)) is still Ready"
          }
        }
      } catch let failure as Failure {
        reason = failure.what
      }
      guard let reason, try await poll.again(reason, after: .seconds(2)) else { return }
    }
  }
}

extension Failure {
  /// What failed and why, in one line.
  var cause: String { what + (why.map { ", \($0)" } ?? "") }
}
