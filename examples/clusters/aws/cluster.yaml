# SPDX-License-Identifier: Apache-2.0
apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: shop}
spec:
  kubernetes: {version: v1.36.3, cloudProvider: aws}
  controlPlane: {endpoint: "kubernetes.example.com:6443"}
  network: {cni: {type: flannel}}
  hostsFrom: {file: hosts.json, output: hosts}
  hostDefaults:
    ssh: {user: ubuntu, identityFile: ~/.ssh/id_ed25519, hostKey: accept-new}
  groups:
    servers: {roles: [etcd, control-plane, worker]}
    pool: {join: {networks: [10.0.1.0/24], max: 10}}
  maintenance: {service: {host: server-1}}
  charts:
    - name: cloud-controller-manager
      namespace: kube-system
      repository: https://kubernetes.github.io/cloud-provider-aws
      chart: aws-cloud-controller-manager
      version: 0.0.12
      values:
        image: {tag: v1.36.1}
        # Only the host's network reaches the instance's role.
        hostNetworking: true
        args:
          - --cloud-provider=aws
          - --cluster-name=shop
          # flannel connects the pods.
          - --configure-cloud-routes=false
