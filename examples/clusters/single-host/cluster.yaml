# SPDX-License-Identifier: Apache-2.0
apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: single-host}
spec:
  kubernetes: {version: v1.36.3}
  controlPlane: {extraSANs: [server.example.com]}
  network: {nodePorts: 80-32767}
  addons: {metrics: metrics-server, storage: local-path}
  hosts:
    - name: server
      ssh: {address: server.example.com, user: ubuntu}
      nodeIP: 192.0.2.11
      roles: [etcd, control-plane, worker]
      kubelet:
        config: {maxPods: 250, imageGCHighThresholdPercent: 70, imageGCLowThresholdPercent: 50}
