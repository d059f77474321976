// SPDX-License-Identifier: Apache-2.0

import Values

/// Values of `kubeadm config print` that a Kubewright cluster already satisfies.
///
/// They are our own values, placeholders, and the zeros that Go prints for unset fields.
enum KubeadmDefaults {
  static func compare(_ document: Source?, with values: JSONValue, _ draft: inout SpecDraft) {
    for number in 1...4 {
      draft.same(document?["apiVersion"], as: "\(Kubeadm.group)v1beta\(number)")
    }
    draft.same(
      document?["kind"],
      as: "ClusterConfiguration",
      "InitConfiguration",
      "JoinConfiguration"
    )
    draft.same(document, keys: values)
    for item in document?["bootstrapTokens"]?.items ?? [] { draft.same(item, keys: bootstrapToken) }
    draft.emptyIsUnset(in: document)
  }

  private static let token: JSONValue = "abcdef.0123456789abcdef"
  private static let authority: JSONValue = "/etc/kubernetes/pki/ca.crt"

  private static let bootstrapToken: JSONValue = [
    "token": token, "ttl": "24h0m0s", "usages": ["signing", "authentication"],
    "groups": ["system:bootstrappers:kubeadm:default-node-token"],
  ]

  static let cluster: JSONValue = [
    "certificatesDir": "/etc/kubernetes/pki", "apiServer": ["timeoutForControlPlane": "4m0s"],
    "etcd": ["local": ["dataDir": "/var/lib/etcd"]], "dns": ["type": "CoreDNS"],
  ]

  static let node: JSONValue = [
    "caCertPath": authority,
    "nodeRegistration": ["imagePullPolicy": "IfNotPresent", "imagePullSerial": true],
    "discovery": [
      "tlsBootstrapToken": token, "timeout": "5m0s",
      "bootstrapToken": [
        "apiServerEndpoint": "kube-apiserver:6443", "token": token,
        "unsafeSkipCAVerification": true,
      ],
    ],
    "timeouts": [
      "controlPlaneComponentHealthCheck": "4m0s", "discovery": "5m0s", "etcdAPICall": "2m0s",
      "kubeletHealthCheck": "4m0s", "kubernetesAPICall": "1m0s", "tlsBootstrap": "5m0s",
      "upgradeManifests": "5m0s",
    ],
  ]

  private static let logging: JSONValue = [
    "flushFrequency": 0, "verbosity": 0,
    "options": ["json": ["infoBufferSize": "0"], "text": ["infoBufferSize": "0"]],
  ]

  static let kubelet: JSONValue = [
    "authentication": [
      "anonymous": ["enabled": false], "webhook": ["enabled": true],
      "x509": ["clientCAFile": authority],
    ],
    "authorization": ["mode": "Webhook"], "healthzBindAddress": "127.0.0.1", "healthzPort": 10248,
    "logging": logging,
  ]

  static let proxy: JSONValue = [
    "bindAddress": "0.0.0.0", "bindAddressHardFail": false, "enableProfiling": false,
    "clientConnection": [
      "kubeconfig": "/var/lib/kube-proxy/kubeconfig.conf", "burst": 0, "qps": 0,
    ],
    "conntrack": ["tcpBeLiberal": false], "iptables": ["masqueradeAll": false],
    "nftables": ["masqueradeAll": false], "ipvs": ["strictARP": false], "logging": logging,
    "winkernel": ["enableDSR": false, "forwardHealthCheckVip": false],
  ]
}
