# SPDX-License-Identifier: Apache-2.0
apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: shop}
spec:
  kubernetes: {version: v1.36.3, cloudProvider: hetzner}
  controlPlane: {endpoint: "203.0.113.10:6443"}
  network: {cni: {type: flannel}}
  hostsFrom: {file: hosts.json, output: hosts}
  hostDefaults:
    ssh: {user: root, identityFile: ~/.ssh/id_ed25519, hostKey: accept-new}
  groups:
    servers: {roles: [etcd, control-plane, worker]}
    pool: {join: {networks: [10.0.1.0/24], max: 10}}
  maintenance: {service: {host: server-1}}
  manifests: [hcloud.secret.yaml]
  charts:
    - name: cloud-controller-manager
      namespace: kube-system
      repository: https://charts.hetzner.cloud
      chart: hcloud-cloud-controller-manager
      version: 1.35.0
      values:
        nodeSelector: {node-role.kubernetes.io/control-plane: ""}
        env:
          # Without the network, the controller rejects the nodes' private addresses.
          HCLOUD_NETWORK: {value: shop}
          # flannel connects the pods.
          HCLOUD_NETWORK_ROUTES_ENABLED: {value: "false"}
          # This check reads the server's metadata, which pods cannot reach.
          HCLOUD_NETWORK_DISABLE_ATTACHED_CHECK: {value: "true"}
          HCLOUD_LOAD_BALANCERS_LOCATION: {value: fsn1}
          HCLOUD_LOAD_BALANCERS_USE_PRIVATE_IP: {value: "true"}
          HCLOUD_LOAD_BALANCERS_DISABLE_PRIVATE_INGRESS: {value: "true"}
