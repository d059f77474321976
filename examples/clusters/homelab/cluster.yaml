# SPDX-License-Identifier: Apache-2.0
apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: homelab}
spec:
  kubernetes: {version: v1.36.3}
  controlPlane: {virtualIP: 192.0.2.10}
  network: {cni: {type: cilium}, proxy: {mode: none}}
  addons:
    metrics: metrics-server
    storage: local-path
    loadBalancer: {addresses: [192.0.2.200-192.0.2.220]}
    ingress: traefik
  hostDefaults:
    ssh: {user: ubuntu}
    roles: [etcd, control-plane, worker]
    system: {sysctls: {fs.inotify.max_user_watches: 1048576}}
  hosts:
    - {name: node-1, ssh: {address: 192.0.2.11}, nodeIP: 192.0.2.11}
    - {name: node-2, ssh: {address: 192.0.2.12}, nodeIP: 192.0.2.12}
    - {name: node-3, ssh: {address: 192.0.2.13}, nodeIP: 192.0.2.13}
