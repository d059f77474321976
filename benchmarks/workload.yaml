# SPDX-License-Identifier: Apache-2.0
# Pods for drains to move. They stop at once and have no budget, so the time is the installer's.
apiVersion: apps/v1
kind: Deployment
metadata: {name: idle}
spec:
  replicas: 5
  selector: {matchLabels: {app: idle}}
  template:
    metadata: {labels: {app: idle}}
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app: idle}}
      containers: [{name: main, image: "registry.k8s.io/pause:3.10.1"}]
