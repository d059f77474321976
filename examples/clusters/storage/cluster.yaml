# SPDX-License-Identifier: Apache-2.0
apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: storage}
spec:
  kubernetes: {version: v1.36.3}
  controlPlane: {virtualIP: 192.0.2.10}
  charts:
    - name: longhorn
      namespace: longhorn-system
      repository: https://charts.longhorn.io
      chart: longhorn
      version: 1.12.1
      values: longhorn.yaml
      podSecurity: privileged
  hostDefaults:
    ssh: {user: ubuntu}
    system:
      packages: [open-iscsi, nfs-common, cryptsetup]
      kernelModules: [iscsi_tcp, dm_crypt]
  groups:
    control:
      roles: [etcd, control-plane, worker]
      taints: ["node-role.kubernetes.io/control-plane:NoSchedule"]
    disks:
      roles: [worker]
      labels: {example.com/disk: ssd}
      system:
        sysctls: {vm.max_map_count: 262144}
        files: [{path: /etc/multipath.conf, from: multipath.conf}]
  hosts:
    - {name: control-1, group: control, ssh: {address: 192.0.2.11}, nodeIP: 192.0.2.11}
    - {name: control-2, group: control, ssh: {address: 192.0.2.12}, nodeIP: 192.0.2.12}
    - {name: control-3, group: control, ssh: {address: 192.0.2.13}, nodeIP: 192.0.2.13}
    - {name: store-1, group: disks, ssh: {address: 192.0.2.31}, nodeIP: 192.0.2.31}
    - {name: store-2, group: disks, ssh: {address: 192.0.2.32}, nodeIP: 192.0.2.32}
    - {name: store-3, group: disks, ssh: {address: 192.0.2.33}, nodeIP: 192.0.2.33}
