// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// What becomes of a setting that the spec does not get from a running cluster.
enum SettingOutcome: Sendable {
  /// Kubewright has its own value, with the same effect.
  case replaced
  /// The same for these values; the cluster could not do without another one.
  case replacedIf([String])
  /// The cluster's behaviour changes, unless it has one of these values.
  case changed(String, unless: [String] = [])

  /// Names with spaces between them, where `*` at the end stands for any rest.
  private typealias Table = KeyValuePairs<String, Self>

  static func of(_ name: String, among names: SettingNames) -> Self? {
    let tables: [Table] =
      switch names {
      case .flags(.apiServer): [apiServer, programs]
      case .flags(.controllerManager): [controllers, elected, programs]
      case .flags(.scheduler): [["config": .replaced], elected, programs]
      case .flags(.kubelet): [kubelet, programs]
      case .flags(.proxy): [proxy, programs]
      case .etcdFlags: [etcd]
      case .fields(.kubelet): [kubeletFields]
      case .fields(.kubeProxy): [proxyFields]
      case .fields(.scheduler): [schedulerFields]
      case .fields(.crio), .featureGates: []
      }
    return tables.joined().first { matches(name, $0.key) }?.value
  }

  static func matches(_ name: String, _ list: String) -> Bool {
    list.split(separator: " ").contains {
      $0.hasSuffix("*") ? name.hasPrefix($0.dropLast()) : name == $0
    }
  }

  private static let everywhere: [String] = ["0.0.0.0", "::"]
  private static let listens: Self = .changed("listens on all addresses", unless: everywhere)
  private static let closes: Self = .changed("has no port without credentials", unless: ["0"])
  private static let renewal: Self = .changed(
    "gets new certificates from `kubewright up`, and no longer renews them by itself",
    unless: ["false"]
  )
  private static let refusesAnonymous: Self = .changed(
    "refuses anonymous clients",
    unless: ["false"]
  )
  private static let authorizes: Self = .changed("authorizes its clients", unless: ["Webhook"])
  private static let takesTokens: Self = .changed("accepts tokens", unless: ["true"])
  private static let staticPods: Self = .replacedIf(["/etc/kubernetes/manifests", ""])

  private static let programs: Table = [
    "tls-cert-file tls-private-key-file client-ca-file cert-dir kubeconfig master": .replaced
  ]

  /// The outline of the spec has the networks, the port, the issuers and the admission plugins.
  private static let apiServer: Table = [
    "advertise-address secure-port service-cluster-ip-range service-node-port-range": .replaced,
    "etcd-cafile etcd-certfile etcd-keyfile etcd-servers kubelet-client-* proxy-client-*":
      .replaced,
    "requestheader-client-ca-file requestheader-allowed-names kubelet-certificate-authority":
      .replaced,
    "service-account-issuer service-account-key-file service-account-signing-key-file": .replaced,
    "encryption-provider-config experimental-encryption-provider-config": .replaced,
    "admission-control enable-admission-plugins disable-admission-plugins authorization-mode":
      .replaced,
    "apiserver-count enable-swagger-ui endpoint-reconciler-type insecure-bind-address": .replaced,
    "kubelet-https kubelet-preferred-address-types anonymous-auth oidc-signing-algs": .replaced,
    "bind-address": listens, "insecure-port": closes,
    "allow-privileged": .changed("allows privileged pods", unless: ["true"]),
  ]

  private static let elected: Table = [
    "authentication-kubeconfig authorization-kubeconfig requestheader-client-ca-file": .replaced,
    "leader-elect address": .replaced, "port": closes,
    "secure-port": .changed("has its usual port", unless: ["10257", "10259"]),
  ]

  private static let controllers: Table = [
    "allocate-node-cidrs cluster-cidr node-cidr-mask-size* service-cluster-ip-range": .replaced,
    "root-ca-file service-account-private-key-file use-service-account-credentials": .replaced,
    "cluster-signing-cert-file cluster-signing-key-file": .replaced,
  ]

  private static let schedulerFields: Table = [
    "apiVersion kind clientConnection.kubeconfig leaderElection.leaderElect": .replaced,
    "healthzBindAddress metricsBindAddress": .replaced,
  ]

  private static let etcd: Table = [
    "name advertise-client-urls initial-advertise-peer-urls initial-cluster* listen-peer-urls":
      .replaced,
    "listen-client-urls cert-file key-file trusted-ca-file client-cert-auth": .replaced,
    "peer-cert-file peer-key-file peer-trusted-ca-file peer-client-cert-auth": .replaced,
    "unsupported-arch": .replaced, "proxy": .replacedIf(["off"]),
  ]

  private static let kubelet: Table = [
    "config bootstrap-kubeconfig hostname-override node-ip pod-cidr cluster-domain": .replaced,
    // The spec gets them from the node, which is newer.
    "node-labels register-with-taints": .replaced,
    "container-runtime container-runtime-endpoint cgroup-driver network-plugin cni-*": .replaced,
    "allow-privileged register-node": .replaced, "rotate-*": renewal, "address": listens,
    "anonymous-auth": refusesAnonymous, "authorization-mode": authorizes,
    "authentication-token-webhook": takesTokens, "pod-manifest-path": staticPods,
  ]

  private static let kubeletFields: Table = [
    "tlsCertFile tlsPrivateKeyFile authentication.x509.clientCAFile failCgroupV1": .replaced,
    "cgroupDriver clusterDomain podCIDR registerNode registerWithTaints": .replaced,
    "containerRuntimeEndpoint": .replaced, "rotateCertificates serverTLSBootstrap": renewal,
    "address": listens, "authentication.anonymous.enabled": refusesAnonymous,
    "authorization.mode": authorizes, "authentication.webhook.enabled": takesTokens,
    "staticPodPath": staticPods,
  ]

  private static let proxy: Table = [
    "config hostname-override cluster-cidr proxy-mode bind-address": .replaced,
    "v": .changed("logs with the usual verbosity", unless: ["0"]),
  ]

  private static let proxyFields: Table = [
    "bindAddress hostnameOverride clusterCIDR mode clientConnection.kubeconfig": .replaced
  ]
}
