# SPDX-License-Identifier: Apache-2.0
apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: company}
spec:
  kubernetes: {version: v1.36.3}
  controlPlane:
    virtualIP: 192.0.2.10
    extraSANs: [kubernetes.example.com]
    podSecurity: restricted
    admissionPlugins: [AlwaysPullImages]
    oidc: {issuerURL: "https://id.example.com", clientID: kubernetes, usernameClaim: email}
    apiServer: {flags: {event-ttl: 24h}}
  audit: {policyFile: audit.yaml, maxAge: 90}
  manifests: [admins.yaml]
  hostDefaults:
    ssh: {user: deploy, jump: deploy@bastion.example.com}
    roles: [worker]
  groups:
    control:
      roles: [etcd, control-plane, worker]
      taints: ["node-role.kubernetes.io/control-plane:NoSchedule"]
  hosts:
    - {name: control-1, group: control, ssh: {address: 192.0.2.11}, nodeIP: 192.0.2.11}
    - {name: control-2, group: control, ssh: {address: 192.0.2.12}, nodeIP: 192.0.2.12}
    - {name: control-3, group: control, ssh: {address: 192.0.2.13}, nodeIP: 192.0.2.13}
    - {name: worker-1, ssh: {address: 192.0.2.21}, nodeIP: 192.0.2.21}
    - {name: worker-2, ssh: {address: 192.0.2.22}, nodeIP: 192.0.2.22}
    - {name: worker-3, ssh: {address: 192.0.2.23}, nodeIP: 192.0.2.23}
