# SPDX-License-Identifier: Apache-2.0
apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: behind-proxy}
spec:
  kubernetes: {version: v1.36.3}
  network:
    httpProxy: {url: "http://proxy.example.com:3128", noProxy: [.example.com]}
  artifacts: {sources: [{mirror: "https://mirror.example.com/kubernetes"}]}
  registries:
    - {name: docker.io, mirrors: [registry.example.com/docker-hub]}
    - {name: registry.k8s.io, mirrors: [registry.example.com/kubernetes]}
    - name: registry.example.com
      login: {username: puller, passwordFile: registry.password}
  addons:
    dns: {upstreams: [192.0.2.53]}
  hostDefaults:
    ssh: {user: admin}
    roles: [etcd, control-plane, worker]
  hosts:
    - {name: node-1, ssh: {address: 192.0.2.11}, nodeIP: 192.0.2.11}
    - {name: node-2, ssh: {address: 192.0.2.12}, nodeIP: 192.0.2.12}
    - {name: node-3, ssh: {address: 192.0.2.13}, nodeIP: 192.0.2.13}
