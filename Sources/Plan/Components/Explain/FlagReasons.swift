// SPDX-License-Identifier: Apache-2.0

package import Catalog

/// Why a component has a flag, or a configuration file a field.
package struct FlagReason: Sendable, Equatable {
  /// A sentence.
  package var why: String
  /// Numbers of checks in the CIS benchmark, in cis-1.12 unless they name another.
  package var cis: String?
  /// The key of the spec that its value comes from.
  package var specKey: String?
}

extension FlagReason {
  /// The reason for what the spec sets in the program's own name.
  init(setBy key: String) {
    self.init(why: "The spec sets it.", cis: nil, specKey: key)
  }
}

/// The reason for every flag and field that we set, from `reasons.txt`.
package enum FlagReasons {
  /// Returns the reason for a flag, written without dashes, of `program` (`etcd`,
  /// `kube-apiserver`); nil if we never set it.
  package static func reason(for flag: String, of program: String) -> FlagReason? {
    table[program]?[flag]
  }

  /// Returns the reason for a field of a configuration file; levels below the first have the same.
  package static func reason(for field: String, of kind: ConfigKind) -> FlagReason? {
    table[kind.rawValue]?[String(field.prefix { $0 != "." })]
  }

  /// Returns all flags that we may set for `program`, sorted.
  package static func flags(of program: String) -> [String] {
    (table[program] ?? [:]).keys.sorted()
  }

  /// By program or kind, and then by flag or field.
  private static let table: [String: [String: FlagReason]] = {
    var table: [String: [String: FlagReason]] = [:]
    var section = ""
    for line in String(decoding: PackageResources.reasons_txt, as: UTF8.self).split(separator: "\n")
    where !line.hasPrefix("#") {
      guard line.hasPrefix("  ") else {
        section = String(line)
        continue
      }
      let columns = line.dropFirst(2).split(separator: " | ").map(String.init) + ["-", "-"]
      table[section, default: [:]][columns[0]] = FlagReason(
        why: columns[1],
        cis: columns[2] == "-" ? nil : columns[2],
        specKey: columns[3] == "-" ? nil : columns[3]
      )
    }
    return table
  }()

  /// Flags that the configuration file replaces with a field.
  static let fieldOfFlag: [ServerProgram: [String: String]] = [
    .proxy: [
      "proxy-mode": "mode", "cluster-cidr": "clusterCIDR", "bind-address": "bindAddress",
      "kubeconfig": "clientConnection.kubeconfig", "healthz-bind-address": "healthzBindAddress",
      "metrics-bind-address": "metricsBindAddress", "feature-gates": "featureGates",
      "conntrack-max-per-core": "conntrack.maxPerCore", "conntrack-min": "conntrack.min",
      "conntrack-tcp-timeout-established": "conntrack.tcpEstablishedTimeout",
      "conntrack-tcp-timeout-close-wait": "conntrack.tcpCloseWaitTimeout",
    ],
    .kubelet: [
      "anonymous-auth": "authentication.anonymous.enabled",
      "authentication-token-webhook": "authentication.webhook.enabled",
      "client-ca-file": "authentication.x509.clientCAFile",
      "authorization-mode": "authorization.mode", "read-only-port": "readOnlyPort",
      "tls-cert-file": "tlsCertFile", "tls-private-key-file": "tlsPrivateKeyFile",
      "tls-min-version": "tlsMinVersion", "tls-cipher-suites": "tlsCipherSuites",
      "cluster-dns": "clusterDNS", "cluster-domain": "clusterDomain", "resolv-conf": "resolvConf",
      "max-pods": "maxPods", "pod-max-pids": "podPidsLimit", "event-qps": "eventRecordQPS",
      "eviction-hard": "evictionHard", "cgroup-driver": "cgroupDriver",
      "fail-swap-on": "failSwapOn", "protect-kernel-defaults": "protectKernelDefaults",
      "make-iptables-util-chains": "makeIPTablesUtilChains",
      "container-runtime-endpoint": "containerRuntimeEndpoint",
      "kube-reserved": "kubeReserved", "provider-id": "providerID",
      "seccomp-default": "seccompDefault", "fail-cgroupv1": "failCgroupV1",
      "register-with-taints": "registerWithTaints", "pod-manifest-path": "staticPodPath",
    ],
  ]
}
