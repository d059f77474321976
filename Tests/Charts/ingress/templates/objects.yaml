# SPDX-License-Identifier: Apache-2.0
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{ .Release.Name }}}
{{- if eq .Release.Name "traefik" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: traefik}
rules:
  - apiGroups: ["", discovery.k8s.io, networking.k8s.io]
    resources: [nodes, services, secrets, endpointslices, ingresses, ingressclasses]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: traefik}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: traefik}
subjects: [{kind: ServiceAccount, name: traefik, namespace: traefik}]
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: traefik}
spec: {controller: traefik.io/ingress-controller}
---
apiVersion: v1
kind: Service
metadata: {name: traefik, labels: {app.kubernetes.io/name: traefik}}
spec:
  type: {{ dig "service" "spec" "type" "LoadBalancer" .Values.AsMap }}
  selector: {app.kubernetes.io/name: traefik}
  ports: [{name: web, port: 80, targetPort: web}]
---
apiVersion: apps/v1
kind: {{ dig "deployment" "kind" "Deployment" .Values.AsMap }}
metadata: {name: traefik}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: traefik}}
  template:
    metadata: {labels: {app.kubernetes.io/name: traefik}}
    spec:
      serviceAccountName: traefik
      containers:
        - name: traefik
          image: {{ .Values.image.registry }}/traefik:{{ .Values.image.tag }}
          args:
            - --entryPoints.web.address=:8000
            - --providers.kubernetesingress
            - --global.checkNewVersion=false
          ports:
            - name: web
              containerPort: 8000
              {{- with dig "ports" "web" "hostPort" 0 .Values.AsMap }}
              hostPort: {{ . }}
              {{- end }}
          readinessProbe: {tcpSocket: {port: web}, periodSeconds: 2}
{{- end }}
