# SPDX-License-Identifier: Apache-2.0
{{ if .Values.refuse }}{{ fail (printf "%s is too weak" .Values.password) }}{{ end }}
apiVersion: v1
kind: Secret
metadata: {name: login}
data:
  pin: {{ .Values.pin | b64enc }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: login
  annotations:
    checksum/secret: {{ .Values.pin | sha256sum | quote }}
data:
  script: log in with {{ .Values.password }} now
