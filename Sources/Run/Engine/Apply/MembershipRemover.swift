// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Manifests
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
      let result = try await clients.withAnyAPI {
        try await Self.delete(node, of: machine, $0, events)
      }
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
  /// - Throws: `Failure` if finalizers keep it.
  static func delete(
    _ name: String,
    of machine: String?,
    _ api: KubernetesAPI,
    _ events: @escaping EventSink = { _ in }
  ) async throws
    -> String
  {
    guard machine == nil || InstanceIdentity.isHostname(name) else {
      throw Failure(.invalidInput, "this is not a valid node name")
    }
    if machine == nil { try await api.revokeRights(of: name) }
    let path = "/api/v1/nodes/\(name)"
    guard let node = try await api.get(path) else { return "has no node in the cluster" }
    if let machine, let provider = NodeView(node).providerID,
      provider.split(separator: "/").last.map(String.init) != machine
    {
      return "the node \(name) stays, because it belongs to another instance now: "
        + TerminalText.escape(provider)
    }
    try await Deletion(ofNode: name, api).finish(events)
    return machine == nil ? "its node is deleted" : "its node \(name) is deleted"
  }

  /// Deletes each Node that is not in `hosts` as soon as it is no longer Ready.
  ///
  /// The controller manager notices a missing kubelet within 90 s. Nodes that are still Ready by
  /// then are alive, and are kept.
  func deleteNodes(except hosts: [String], timeout: Duration) async throws {
    let poll = Poll(until: "the lost nodes are known", timeout: min(timeout, .seconds(90)), events)
    var deleted: [String] = []
    while true {
      let reason: String?
      do {
        let round: (deleted: [String], reason: String?) = try await clients.withAnyAPI {
          [known = deleted] api in
          let others = try await api.nodes().filter { !hosts.contains($0.name) }
          let lost: [String] = others.filter { !$0.ready && !known.contains($0.name) }.map(\.name)
          for name in lost {
            try await api.revokeRights(of: name)
            // The controller of a finalizer may not run before the restore has ended.
            if try await Deletion(ofNode: name, api).finishOrWarn(within: .zero, events) {
              await events(.stepDone(host: "api", step: "deleted the lost node \(name)"))
            }
          }
          let ready: NodeStatus? = others.first(where: \.ready)
          return (lost, ready.map { "\(TerminalText.escape($0.name)) is still Ready" })
        }
        deleted += round.deleted
        reason = round.reason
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
