// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import Values

/// The flags of a program in a cluster of kubeadm, or in one made by hand.
struct ProgramFlags: Sendable {
  let program: String
  /// The values by name; a flag without a value is `true`.
  private let values: [String: [String]]
  private let isByHand: Bool

  /// Reads the manifest of a static pod; nil if it is not one.
  init?(program: String, manifest: String) {
    let file = ManifestReader.read(text: manifest, file: program)
    guard let container = file.objects.first?.content["spec"]?["containers"]?[0] else { return nil }
    let words = (container["command"]?.array ?? []) + (container["args"]?.array ?? [])
    self.init(program: program, words: words.compactMap(\.string))
  }

  /// Reads `KUBELET_KUBEADM_ARGS="--name=value …"`.
  init(kubeletEnvironment text: String) {
    let line = text.split(separator: "\n").first { $0.hasPrefix("KUBELET_KUBEADM_ARGS=") } ?? ""
    let words = line.dropFirst("KUBELET_KUBEADM_ARGS=".count).split { " \"'".contains($0) }
    self.init(program: "kubelet", words: words.map(String.init))
  }

  /// Reads the command line of a service, whose words end with a zero byte.
  init(program: String, command: Sensitive) {
    let words = command.revealText().split(separator: "\0").map(String.init)
    self.init(program: program, words: words, isByHand: true)
  }

  private init(program: String, words: [String], isByHand: Bool = false) {
    self.program = program
    self.isByHand = isByHand
    var values: FlagValues = [:]
    for (word, next) in zip(words, words.dropFirst() + ["-"]) where word.hasPrefix("--") {
      let parts = word.dropFirst(2).split(
        separator: "=",
        maxSplits: 1,
        omittingEmptySubsequences: false
      )
      // `--name value` is the same as `--name=value`.
      let value = parts.count > 1 ? String(parts[1]) : next.hasPrefix("-") ? "true" : next
      values[String(parts[0]), default: []].append(value)
    }
    self.values = values
  }

  subscript(name: String) -> String? { values[name]?.last }

  /// The flags that somebody added: those that neither kubeadm nor guides set, those with several
  /// values, and those whose value matters.
  var foreign: FlagValues {
    // It then ignores the others.
    if program == "kube-proxy", self["config"] != nil { return [:] }
    let usual = (Self.usual[program] ?? []).union(isByHand ? Self.byHand[program] ?? [] : [])
    return values.filter { name, found in
      let isUsual =
        usual.contains(name) && found.count == 1
        && (isByHand
          ? Self.harmless[name].map { $0.contains(found[0]) } ?? true
          : Self.files[name].map { found == [$0] } ?? true)
      return !isUsual && found != [Self.dualStack]
    }
  }

  /// The flags for pod networks whose values `up` would replace by others.
  ///
  /// Only kubelets that use Docker themselves read them.
  var otherPluginSettings: [String] {
    [
      ("cni-bin-dir", "/opt/cni/bin"), ("cni-conf-dir", "/etc/cni/net.d"),
      ("network-plugin", "cni"),
    ].compactMap { name, usual in
      guard let value = self[name], value != usual, value != "\(usual)/" else { return nil }
      return "--\(name)=\(value)"
    }
  }

  /// Kubewright sets it too, if a cluster with IPv4 and IPv6 needs it.
  private static let dualStack = "IPv6DualStack=true"

  private static let files = [
    "client-ca-file": "/etc/kubernetes/pki/ca.crt", "data-dir": "/var/lib/etcd",
    "service-account-key-file": "/etc/kubernetes/pki/sa.pub",
    "tls-cert-file": "/etc/kubernetes/pki/apiserver.crt",
  ]

  /// What Kubewright's own programs do, or what makes no difference to a cluster.
  private static let harmless: [String: Set<String>] = [
    "anonymous-auth": ["false"], "cloud-provider": [""], "event-ttl": ["1h", "1h0m0s"],
    "kubelet-https": ["true"], "register-node": ["true"],
    "runtime-config": ["api/all", "api/all=true"],
  ]

  /// Further flags that guides for clusters without kubeadm set.
  ///
  /// Source: networkop/kubernetes-on-eos, README.md, and Kubernetes The Hard Way.
  private static let byHand: [String: Set<String>] = [
    "etcd": ["initial-cluster-token"],
    "kube-apiserver": [
      "admission-control", "apiserver-count", "audit-log-maxage", "audit-log-maxbackup",
      "audit-log-maxsize", "audit-log-path", "bind-address", "enable-swagger-ui",
      "encryption-provider-config", "event-ttl", "experimental-encryption-provider-config",
      "insecure-bind-address", "kubelet-certificate-authority", "kubelet-https", "runtime-config",
      "v",
    ],
    "kube-controller-manager": ["master", "v"],
    "kube-scheduler": ["config", "master", "v"],
    "kubelet": [
      "allow-privileged", "anonymous-auth", "authorization-mode", "cgroup-driver", "client-ca-file",
      "cloud-provider", "cluster-dns", "cluster-domain", "config", "fail-swap-on",
      "image-pull-progress-deadline", "kubeconfig", "pod-cidr", "register-node",
      "runtime-request-timeout", "tls-cert-file", "tls-private-key-file", "v",
    ],
    "kube-proxy": [
      "cluster-cidr", "conntrack-max-per-core", "conntrack-min",
      "conntrack-tcp-timeout-close-wait", "conntrack-tcp-timeout-established", "hostname-override",
      "kubeconfig", "proxy-mode", "v",
    ],
  ]

  /// The flags that kubeadm sets, or that have a key in the spec.
  ///
  /// Source: cmd/kubeadm/app/phases/controlplane/manifests.go, etcd/local.go and kubelet/flags.go
  /// of Kubernetes 1.11 to 1.36.
  private static let usual: [String: Set<String>] = [
    "etcd": [
      "advertise-client-urls", "cert-file", "client-cert-auth", "data-dir",
      "experimental-initial-corrupt-check", "experimental-watch-progress-notify-interval",
      "feature-gates", "initial-advertise-peer-urls", "initial-cluster", "initial-cluster-state",
      "key-file", "listen-client-urls", "listen-metrics-urls", "listen-peer-urls", "name",
      "peer-cert-file", "peer-client-cert-auth", "peer-key-file", "peer-trusted-ca-file",
      "snapshot-count", "trusted-ca-file", "watch-progress-notify-interval",
    ],
    "kube-apiserver": [
      "advertise-address", "allow-privileged", "authorization-mode", "client-ca-file",
      "disable-admission-plugins", "enable-admission-plugins", "enable-bootstrap-token-auth",
      "etcd-cafile", "etcd-certfile", "etcd-keyfile", "etcd-servers", "insecure-port",
      "kubelet-client-certificate", "kubelet-client-key", "kubelet-preferred-address-types",
      "proxy-client-cert-file", "proxy-client-key-file", "requestheader-allowed-names",
      "requestheader-client-ca-file", "requestheader-extra-headers-prefix",
      "requestheader-group-headers", "requestheader-username-headers", "secure-port",
      "service-account-issuer", "service-account-key-file", "service-account-signing-key-file",
      "service-cluster-ip-range", "service-node-port-range", "tls-cert-file",
      "tls-private-key-file",
    ],
    "kube-controller-manager": [
      "address", "allocate-node-cidrs", "authentication-kubeconfig", "authorization-kubeconfig",
      "bind-address", "client-ca-file", "cluster-cidr", "cluster-name", "cluster-signing-cert-file",
      "cluster-signing-key-file", "controllers", "kubeconfig", "leader-elect",
      "node-cidr-mask-size", "node-cidr-mask-size-ipv4", "node-cidr-mask-size-ipv6", "port",
      "requestheader-client-ca-file", "root-ca-file",
      "service-account-private-key-file", "service-cluster-ip-range",
      "use-service-account-credentials",
    ],
    "kube-scheduler": [
      "address", "authentication-kubeconfig", "authorization-kubeconfig", "bind-address",
      "kubeconfig", "leader-elect", "port",
    ],
    "kubelet": [
      "cni-bin-dir", "cni-conf-dir", "container-runtime", "container-runtime-endpoint",
      "hostname-override", "network-plugin", "node-ip", "node-labels", "pod-infra-container-image",
      "register-with-taints", "resolv-conf",
    ],
  ]
}
