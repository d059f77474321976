# SPDX-License-Identifier: Apache-2.0
# A fake EKS control plane, and two hosts that join it as workers. The
# workers have the packages to run pods in emulated virtual machines.
apiVersion: kubewright/v1alpha1
kind: Topology
metadata: {name: eks-worker}
spec:
  management: 172.30.80.0/24
  hosts:
    - {name: eks, address: 172.30.80.11}
    - name: worker-1
      address: 172.30.80.12
      packages: [busybox-static, cloud-init, curl, linux-image-cloud-amd64, python3, python3-cffi-backend,
        qemu-system-x86]
    - name: worker-2
      address: 172.30.80.13
      packages: [busybox-static, cloud-init, curl, linux-image-cloud-amd64, python3, python3-cffi-backend,
        qemu-system-x86]
