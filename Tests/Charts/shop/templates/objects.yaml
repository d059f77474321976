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
      hostNetwork: true
      terminationGracePeriodSeconds: 0
      tolerations: [{operator: Exists}]
      containers:
        - {name: shop, image: {{ .Values.image | quote }}, command: [sleep, "100000"]}
