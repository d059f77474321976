# SPDX-License-Identifier: Apache-2.0
# A cluster on the machines of main.tf.
apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: terraform}
spec:
  kubernetes: {version: v1.36.3}
  hostsFrom: {file: hosts.json}
  hostDefaults: {ssh: {user: ubuntu, hostKey: accept-new}}
  groups:
    control: {roles: [etcd, control-plane, worker]}
    workers: {roles: [worker]}
