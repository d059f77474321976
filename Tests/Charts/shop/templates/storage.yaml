# SPDX-License-Identifier: Apache-2.0
{{- if .Values.storage }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
{{- if not (lookup "v1" "Secret" .Release.Namespace "disk-key") }}
---
apiVersion: v1
kind: Secret
metadata: {name: disk-key}
stringData: {key: {{ randAlphaNum 24 | quote }}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: disk-label}
{{- end }}
{{- end }}
