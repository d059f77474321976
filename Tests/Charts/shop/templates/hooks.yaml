# SPDX-License-Identifier: Apache-2.0
{{- if .Release.IsInstall }}
apiVersion: v1
kind: Secret
metadata:
  name: first-key
  annotations: {helm.sh/hook: pre-install}
stringData: {key: {{ randAlphaNum 24 | quote }}}
{{- end }}
{{- range list
  (list "b-backup" "pre-install,pre-upgrade" "-1" "before-hook-creation")
  (list "a-migrate" "pre-upgrade" "5" "hook-succeeded")
  (list "announce" "post-install,post-upgrade" "0" "hook-succeeded")
  (list "uninstall" "pre-delete" "0" "")
  (list "sweep" "post-delete" "0" "")
  (list "undo" "post-rollback" "0" "")
  (list "smoke" "test" "0" "") }}
{{- if or $.Values.deleteHooks (not (hasSuffix "delete" (index . 1))) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ index . 0 }}
  annotations:
    helm.sh/hook: {{ index . 1 }}
    helm.sh/hook-weight: {{ index . 2 | quote }}
    helm.sh/hook-delete-policy: {{ index . 3 | quote }}
spec:
  backoffLimit: 0
  {{- if $.Values.fleeting }}
  ttlSecondsAfterFinished: 0
  {{- end }}
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 0
      containers:
        - name: hook
          image: {{ $.Values.image | quote }}
          command: [sh, -c, {{ $.Values.hook | quote }}]
{{- end }}
{{- end }}
