# SPDX-License-Identifier: Apache-2.0
{{- $password := randAlphaNum 24 }}
{{- $kept := lookup "v1" "Secret" .Release.Namespace "shop" }}
apiVersion: v1
kind: Secret
metadata: {name: shop}
stringData:
  password: {{ $password | quote }}
  url: postgres://shop:{{ $password }}@{{ .Values.database }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: receipts
  annotations: {helm.sh/resource-policy: keep}
data:
  operation: {{ ternary "upgrade" "install" .Release.IsUpgrade }}
  sawSecret: {{ not (empty $kept) | quote }}
---
apiVersion: shop.example/v1
kind: Shelf
metadata: {name: shop}
{{- if .Values.extra }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: extra}
data: {password: {{ $password | quote }}}
{{- end }}
---
apiVersion: v1
kind: Service
metadata: {name: shop}
spec:
  selector: {app: shop}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
      annotations: {checksum/secret: {{ sha256sum $password | quote }}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: shop
          image: {{ .Values.image | quote }}
          command: [sh, -c, "mkdir /www; echo ok >/www/index.html; exec httpd -f -p 8080 -h /www"]
          readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1}
