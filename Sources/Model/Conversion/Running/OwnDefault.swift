// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values

/// A flag that Kubewright sets although a running cluster may lack it.
///
/// A test compares the table with what hosts get.
struct OwnDefault: Sendable {
  enum Effect: Sendable {
    /// The spec gets the program's default, and a comment offers ours.
    case kept(JSONValue, ours: JSONValue)
    /// Ours is the program's default, or has the same effect.
    case none
    case named(String)
  }

  let flags: [String]
  let effect: Effect

  private init(_ flags: String, _ effect: Effect) {
    (self.flags, self.effect) = (flags.split(separator: " ").map(String.init), effect)
  }

  static let ciphers: String = "accepts only ciphers with ECDHE, and AES-GCM or ChaCha20"

  /// Source of the programs' defaults: their `--help`.
  static func all(of names: SettingNames, in cluster: ClusterSpec) -> [Self] {
    let server: [Self] = [
      Self("profiling", .kept(true, ours: false)), Self("tls-min-version", .none),
      Self("tls-cipher-suites", .named(ciphers)),
    ]
    let elected: [Self] = [
      Self("kubeconfig authentication-kubeconfig authorization-kubeconfig", .none),
      Self("leader-elect secure-port port", .none),
      Self("bind-address", .named("serves its metrics only on 127.0.0.1")),
    ]
    switch names {
    case .flags(.apiServer): return apiServer(cluster) + server
    case .flags(.controllerManager):
      return [
        Self("terminated-pod-gc-threshold", .kept(12500, ours: 1000)),
        Self("use-service-account-credentials root-ca-file allocate-node-cidrs", .none),
        Self("service-account-private-key-file cluster-signing-duration", .none),
      ] + elected + server
    case .flags(.scheduler): return elected + server
    case .flags(.kubelet):
      return [Self("config kubeconfig node-ip hostname-override node-labels", .none)]
    case .flags(.proxy): return [Self("config hostname-override", .none)]
    case .etcdFlags:
      return [
        Self("auto-compaction-retention", .kept(0, ours: 8)),
        Self("quota-backend-bytes", .kept(.number(2_147_483_648), ours: .number(4_294_967_296))),
        Self("cipher-suites", .named("accepts only ciphers with ECDHE and AES-GCM")),
        Self("client-cert-auth peer-client-cert-auth", .named("demands certificates")),
        Self("initial-cluster-state initial-cluster-token", .none),
      ]
    case .fields, .featureGates: return []
    }
  }

  private static func apiServer(_ cluster: ClusterSpec) -> [Self] {
    let showsHealth: Bool = Catalog.standard.has(
      .anonymousPaths,
      at: cluster.kubernetes.version.minor
    )
    return [
      Self("service-account-extend-token-expiration", .kept(true, ours: false)),
      Self("enable-aggregator-routing", .kept(false, ours: true)),
      Self("request-timeout service-account-lookup endpoint-reconciler-type bind-address", .none),
      Self("service-node-port-range encryption-provider-config enable-admission-plugins", .none),
      Self("secure-port insecure-port kubelet-https kubelet-preferred-address-types", .none),
      Self("requestheader-username-headers requestheader-group-headers", .none),
      Self("requestheader-extra-headers-prefix audit-log-maxage audit-log-maxbackup", .none),
      Self("audit-log-maxsize audit-log-path authentication-config", .none),
      Self(
        "audit-policy-file",
        .named("keeps an audit log of up to 1.1 GB in /var/log/kubernetes/audit")
      ),
      Self(
        "kubelet-certificate-authority",
        .named("verifies kubelets: `kubectl logs` and `exec` may fail until a node's turn")
      ),
      Self(
        "anonymous-auth",
        .named("answers anonymous clients " + (showsHealth ? "only about its health" : "with 401"))
      ),
    ]
  }
}
