# SPDX-License-Identifier: Apache-2.0
# A pod with the usual fields of a web application, for copy_pod.py.
apiVersion: v1
kind: Namespace
metadata: {name: team-000}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, namespace: team-000}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: shop}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: shop, app.kubernetes.io/component: web, app.kubernetes.io/version: 4.17.2}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9090"}
    spec:
      nodeName: node-2
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      volumes: [{name: settings, configMap: {name: shop, optional: true}}]
      containers:
        - name: web
          image: registry.k8s.io/pause:3.10.1
          ports: [{name: http, containerPort: 8080}]
          env:
            - {name: LOG_LEVEL, value: info}
            - {name: DATABASE_URL, value: "postgres://database.team-000.svc.cluster.local:5432/shop"}
            - {name: DATABASE_PASSWORD, valueFrom: {secretKeyRef: {name: shop, key: password, optional: true}}}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 256Mi}}
          livenessProbe: {httpGet: {path: /healthz, port: http}, initialDelaySeconds: 86400}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: settings, mountPath: /etc/shop}]
        - name: metrics
          image: registry.k8s.io/pause:3.10.1
          ports: [{name: metrics, containerPort: 9090}]
          resources: {requests: {cpu: 5m, memory: 16Mi}, limits: {memory: 64Mi}}
