// SPDX-License-Identifier: Apache-2.0

import Spec

/// A part of a cluster that can break.
///
/// Unlabeled associated values are host names.
enum Subsystem: Sendable, Hashable {
  /// The credentials that this machine needs to access the cluster.
  case keys
  case host(String)
  /// A host's setting or resource, which other parts normally do not depend on.
  case machine(String, what: String)
  case service(binary: String, String)
  case etcd
  /// Whether every member answers: an API server may be connected to any of them.
  case members
  case api
  /// The network path from a kubelet to the API.
  case link(String)
  case node(String)
  case pressure(String, condition: String)
  /// Whether pods start and work on a node.
  case pods(String)
  /// Whether pods are created and scheduled.
  case scheduling
  case leader(binary: String)
  /// An object in the API, by its kind and name.
  case object(title: String)
  /// API discovery, which namespace deletion needs.
  case discovery

  var host: String? {
    switch self {
    case .host(let host), .machine(let host, _), .service(_, let host), .link(let host),
      .node(let host), .pressure(let host, _), .pods(let host):
      host
    case .keys, .etcd, .members, .api, .scheduling, .leader, .object, .discovery: nil
    }
  }

  /// Returns the parts that may fail directly because this one does.
  func dependents(in cluster: ClusterSpec) -> [Subsystem] {
    switch self {
    case .keys: return cluster.hosts.map { .host($0.name) } + [.etcd]
    case .host(let name):
      return cluster.hosts.filter { $0.name == name }.flatMap(cluster.services)
        .map { .service(binary: $0.binary, name) }
    case .service(let binary, let host): return Self.dependents(of: binary, on: host, cluster)
    case .etcd:
      return [.api]
        + cluster.hosts(with: .controlPlane).map { .service(binary: "kube-apiserver", $0.name) }
    case .link(let host):
      return [
        .node(host), .service(binary: "flanneld", host), .service(binary: "kube-router", host),
      ]
    case .node(let host), .pressure(let host, _): return [.pods(host)]
    case .pods, .leader: return [.scheduling]
    case .members, .api, .machine, .scheduling, .object, .discovery: return []
    }
  }

  private static func dependents(of binary: String, on host: String, _ cluster: ClusterSpec)
    -> [Subsystem]
  {
    switch binary {
    case "etcd": cluster.hosts(with: .etcd).count == 1 ? [.etcd] : [.members]
    case "kube-apiserver":
      [.api, .link(host)] + LeaderMissing.binaries.map { .service(binary: $0, host) }
    case "kube-controller-manager", "kube-scheduler": [.leader(binary: binary)]
    case "haproxy": [.link(host)]
    case "keepalived", "kube-router": []
    case "kubelet", "flanneld": [.node(host)]
    case "kube-proxy": [.pods(host)]
    // A container runtime.
    default: [.service(binary: "kubelet", host)]
    }
  }
}
