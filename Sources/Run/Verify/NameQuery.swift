// SPDX-License-Identifier: Apache-2.0

import Spec

/// A DNS query that a test pod sends to the cluster's DNS.
struct NameQuery: Sendable, Equatable {
  enum Transport: String, Sendable, CaseIterable {
    case udp
    case tcp
  }

  /// A description of the name: `a headless service`.
  var subject: String
  var name: String
  var transport: Transport

  /// The query's name in a pod's report.
  var word: String { "\(name)-\(transport.rawValue)" }

  /// Returns queries for the services in `namespace` and for the API, over UDP and TCP.
  static func all(in cluster: ClusterSpec, namespace: String) -> [Self] {
    // EKS has its own DNS, and the user may install another one later.
    guard cluster.manages(.addons), cluster.addons.dns.type != DNSType.none else { return [] }
    let domain = "svc.\(cluster.network.dnsDomain)"
    let names = [
      ("a service", "servers.\(namespace).\(domain)"),
      ("a headless service", "headless.\(namespace).\(domain)"),
      ("the API", "kubernetes.default.\(domain)"),
    ]
    return names.flatMap { subject, name in
      Transport.allCases.map { Self(subject: subject, name: name, transport: $0) }
    }
  }

  /// An external name: the registry from which nodes pull Kubernetes images.
  static let outside = "registry.k8s.io"
}
