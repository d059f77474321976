apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: leaf-spine}
spec:
  kubernetes: {version: v1.20.2}
  controlPlane: {endpoint: "1.1.1.1:6443"}
  network: {podCIDR: 10.16.0.0/16, serviceCIDR: 10.10.0.0/22, cni: {type: vxlan}}
  artifacts: {sources: [published, build, {directory: images}]}
  hostDefaults: {profile: eos, runtime: {engine: docker}}
  hosts:
    - {name: veos-b, ssh: service@172.20.0.2, nodeIP: 1.1.1.1, roles: [etcd, control-plane, worker]}
    - {name: veos-l1, ssh: service@172.20.0.3, nodeIP: 2.2.2.2, roles: [worker]}
    - {name: veos-l2, ssh: service@172.20.0.4, nodeIP: 3.3.3.3, roles: [worker]}
