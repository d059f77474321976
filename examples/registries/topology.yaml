# SPDX-License-Identifier: Apache-2.0
# One host for scripts/end-to-end registries, which starts registries beside it.
apiVersion: kubewright/v1alpha1
kind: Topology
metadata: {name: registries}
spec:
  management: 172.30.93.0/24
  hosts:
    - {name: node-1, address: 172.30.93.11}
