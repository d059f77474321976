# SPDX-License-Identifier: Apache-2.0
apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: gpu}
spec:
  kubernetes: {version: v1.36.3}
  addons: {metrics: metrics-server}
  charts:
    - name: nvidia-device-plugin
      namespace: kube-system
      repository: https://nvidia.github.io/k8s-device-plugin
      chart: nvidia-device-plugin
      version: 0.17.1
      values: device-plugin.yaml
  hostDefaults: {ssh: {user: ubuntu}}
  groups:
    control: {roles: [etcd, control-plane, worker]}
    gpu:
      roles: [worker]
      labels: {nvidia.com/gpu.present: "true"}
      taints: ["nvidia.com/gpu:NoSchedule"]
      runtime:
        containerd: {root: /data/containerd}
        handlers:
          - {name: nvidia, type: custom, runtime: /usr/bin/nvidia-container-runtime, kernel: host}
      kubelet:
        config: {topologyManagerPolicy: best-effort, serializeImagePulls: false}
      system: {kernelModules: [nvidia_uvm]}
  hosts:
    - {name: control-1, group: control, ssh: {address: 192.0.2.11}, nodeIP: 192.0.2.11}
    - {name: gpu-1, group: gpu, ssh: {address: 192.0.2.21}, nodeIP: 192.0.2.21}
    - {name: gpu-2, group: gpu, ssh: {address: 192.0.2.22}, nodeIP: 192.0.2.22}
