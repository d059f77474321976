// SPDX-License-Identifier: Apache-2.0

package import Catalog

/// The flags and fields that a spec cannot change: they have a key, or the cluster depends on them.
package enum OwnedSettings {
  /// Names with spaces between them, where `*` at the end stands for any rest, and what to do.
  private typealias Table = KeyValuePairs<String, String>

  /// Returns why a setting cannot be set, and what to do instead; nil if it can.
  package static func advice(for name: String, among names: SettingNames) -> String? {
    switch names {
    case .flags(.apiServer): advice(for: name, in: apiServer, programs)
    case .flags(.controllerManager): advice(for: name, in: controllers, elected, programs)
    case .flags(.scheduler): advice(for: name, in: scheduler, elected, programs)
    case .flags(.kubelet): advice(for: name, in: kubelet, programs)
    case .etcdFlags: advice(for: name, in: etcd)
    case .fields(.kubelet): advice(for: name, in: kubeletFields, files)
    case .fields(.kubeProxy): advice(for: name, in: proxyFields, files)
    case .fields(.scheduler): advice(for: name, in: schedulerFields, files)
    case .flags(.proxy), .fields(.crio), .featureGates: nil
    }
  }

  /// The same for a setting of containerd, or for a table that holds one.
  package static func advice(forContainerd keys: [String]) -> String? {
    containerd.first { zip($0.keys, keys).allSatisfy { $0 == $1 } }?.advice
  }

  private static func advice(for name: String, in tables: Table...) -> String? {
    tables.joined().first { row in
      row.key.split(separator: " ").contains {
        $0.hasSuffix("*") ? name.hasPrefix($0.dropLast()) : name == $0
      }
    }?.value
  }

  private static let certificates = "Kubewright issues the certificates and keys; see spec.pki"
  private static let access = "the cluster's access control depends on it"
  private static let connections = "the cluster's own connections depend on it"
  private static let metrics = "to collect metrics, use addons.componentMetrics"
  private static let runtime = "it follows from the host's runtime.engine"

  private static let programs: Table = [
    "feature-gates": "use kubernetes.featureGates",
    "cloud-provider": "use kubernetes.cloudProvider",
    "help version write-config-to": "the program would end at once",
    "tls-cert-file tls-private-key-file client-ca-file cert-dir": certificates,
    "kubeconfig master": connections,
  ]

  private static let files: Table = [
    "apiVersion kind": "Kubewright writes the one that fits the release",
    "featureGates": "use kubernetes.featureGates",
    "clientConnection.kubeconfig": connections,
  ]

  private static let apiServer: Table = [
    "advertise-address": "use the host's nodeIP",
    "secure-port": "use controlPlane.apiPort",
    "bind-address endpoint-reconciler-type": connections,
    "etcd-servers": "use the role etcd of hosts",
    "etcd-prefix storage-backend": "the cluster's objects would seem to be gone",
    "etcd-cafile etcd-certfile etcd-keyfile kubelet-certificate-authority kubelet-client-*":
      certificates,
    "proxy-client-* requestheader-client-ca-file requestheader-allowed-names": certificates,
    "service-account-key-file service-account-signing-*": certificates,
    "service-account-issuer": "use controlPlane.tokenIssuer",
    "oidc-* authentication-config": "use controlPlane.oidc",
    "anonymous-auth authorization-mode authorization-config insecure-*": access,
    "enable-admission-plugins admission-control": "use controlPlane.admissionPlugins",
    "disable-admission-plugins": "use controlPlane.disabledAdmissionPlugins",
    "allow-privileged": "use controlPlane.podSecurity",
    "encryption-provider-config experimental-encryption-provider-config": "use secretsEncryption",
    "audit-policy-file": "use audit.policyFile",
    "audit-log-maxage": "use audit.maxAge",
    "audit-log-maxbackup": "use audit.maxBackup",
    "audit-log-maxsize": "use audit.maxSize",
    "service-cluster-ip-range": "use network.serviceCIDR",
    "service-node-port-range": "use network.nodePorts",
  ]

  private static let elected: Table = [
    "leader-elect": "several control planes would act at the same time",
    "authentication-kubeconfig authorization-kubeconfig port address": access,
    "bind-address secure-port": metrics,
  ]

  private static let controllers: Table = [
    "allocate-node-cidrs cluster-cidr": "use network.podCIDR",
    "node-cidr-mask-size*": "use network.nodePrefix",
    "service-cluster-ip-range": "use network.serviceCIDR",
    "use-service-account-credentials": access,
    "root-ca-file service-account-private-key-file": certificates,
    "cluster-signing-cert-file cluster-signing-key-file cluster-signing-kube* cluster-signing-legacy-*":
      "use pki.requestSigner",
  ]

  private static let scheduler: Table = ["config": "use controlPlane.scheduler.config"]

  private static let schedulerFields: Table = [
    "leaderElection.leaderElect": "several control planes would act at the same time"
  ]

  private static let etcd: Table = [
    "name": "use the host's name",
    "advertise-client-urls listen-client-urls listen-peer-urls initial-advertise-peer-urls":
      "use the host's nodeIP",
    "initial-cluster* discovery* proxy*": "use the role etcd of hosts",
    "force-new-cluster": "use `kubewright restore`",
    "data-dir wal-dir": "mount the disk at /var/lib/etcd instead",
    "listen-client-http-urls enable-grpc-gateway": connections,
    "config-file": "etcd would ignore all flags",
    "version": "use etcd.version",
    "listen-metrics-urls": metrics,
    "cert-file key-file ca-file trusted-ca-file auto-tls client-cert-* client-key-file":
      certificates,
    "peer-cert-* peer-key-file peer-ca-file peer-trusted-ca-file peer-auto-tls peer-client-*":
      certificates,
  ]

  private static let kubelet: Table = [
    "config config-dir": "use kubelet.config",
    "max-pods": "use kubelet.config.maxPods",
    "eviction-hard": "use kubelet.config.evictionHard",
    "node-ip": "use the host's nodeIP",
    "hostname-override": "use the host's name",
    "node-labels": "use the host's labels",
    "register-with-taints": "use the host's taints",
    "cluster-domain": "use network.dnsDomain",
    "pod-cidr": "use network.podCIDR",
    "pod-manifest-path": "use controlPlane.staticPodPath",
    "root-dir": "mount the disk at /var/lib/kubelet instead",
    "container-runtime container-runtime-endpoint cgroup-driver network-plugin cni-*": runtime,
    "bootstrap-kubeconfig rotate-*": certificates,
    "anonymous-auth authentication-token-webhook authorization-mode": access,
    "address port enable-server register-node runonce": connections,
  ]

  private static let kubeletFields: Table = [
    "registerWithTaints": "use the host's taints",
    "clusterDomain": "use network.dnsDomain",
    "podCIDR": "use network.podCIDR",
    "staticPodPath": "use controlPlane.staticPodPath",
    "containerRuntimeEndpoint cgroupDriver": runtime,
    "tlsCertFile tlsPrivateKeyFile rotateCertificates serverTLSBootstrap authentication.x509.*":
      certificates,
    "authentication.anonymous.* authentication.webhook.enabled authorization.mode": access,
    "address port enableServer registerNode runOnce": connections,
    "memorySwap.swapBehavior": "Kubewright turns swap off, unless system.swap is keep",
  ]

  private static let proxyFields: Table = [
    "mode": "use network.proxy.mode",
    "metricsBindAddress": metrics,
    "clusterCIDR": "use network.podCIDR",
    "bindAddress": "use the host's nodeIP",
    "hostnameOverride": "use the host's name",
  ]

  static let cri = ["plugins", "io.containerd.grpc.v1.cri"]
  static let systemdCgroup = cri + ["containerd", "runtimes", "runc", "options", "SystemdCgroup"]

  private static let containerd: [(keys: [String], advice: String)] =
    [
      (["version"], "Kubewright writes version 2, which every containerd reads"),
      (["root"], "use runtime.containerd.root"),
      (["imports"], "an imported file replaces whole tables: put its settings here"),
      (["state"], connections), (["grpc", "address"], connections),
      (cri + ["cni", "bin_dir"], "the pod network depends on it"),
      (cri + ["cni", "conf_dir"], "the pod network depends on it"),
      (systemdCgroup, "it must agree with the kubelet"),
      (cri + ["registry", "config_path"], "use /etc/containerd/certs.d, or spec.registries"),
    ]
    + ["mirrors", "configs", "auths"].map {
      (cri + ["registry", $0], "use spec.registries")
    }
}
