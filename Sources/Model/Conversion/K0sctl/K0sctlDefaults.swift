// SPDX-License-Identifier: Apache-2.0

import Values

/// Values of k0sctl and k0s that a Kubewright cluster already satisfies.
enum K0sctlDefaults {
  static let cluster: JSONValue = [
    "apiVersion": "k0sctl.k0sproject.io/v1beta1", "kind": "Cluster", "metadata": ["user": "admin"],
    "spec": [
      "k0s": ["dynamicConfig": false, "versionChannel": "stable", "config": [:]],
      "options": [
        "wait": ["enabled": true], "drain": ["enabled": true], "evictTaint": ["enabled": false],
      ],
    ],
  ]

  static let host: JSONValue = ["reset": false, "noTaints": false, "uploadBinary": false]

  static let config: JSONValue = [
    "apiVersion": "k0s.k0sproject.io/v1beta1",
    "spec": [
      "api": ["port": 6443, "k0sApiPort": 9443, "onlyBindToAddress": false],
      "konnectivity": ["adminPort": 8133, "agentPort": 8132],
      "podSecurityPolicy": ["defaultPolicy": "00-k0s-privileged"],
      "extensions": ["helm": ["concurrencyLevel": 5]],
      "storage": ["type": "etcd"], "telemetry": ["enabled": false], "network": network,
    ],
  ]

  private static let network: JSONValue = [
    "kubeProxy": ["disabled": false], "kuberouter": ["autoMTU": true, "mtu": 0],
    "controlPlaneLoadBalancing": ["enabled": false, "type": "Keepalived"],
    "nodeLocalLoadBalancing": ["type": "EnvoyProxy"],
  ]
}
