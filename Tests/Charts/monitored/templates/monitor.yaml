# SPDX-License-Identifier: Apache-2.0
{{- if not (.Capabilities.APIVersions.Has "monitoring.example/v1") }}
{{- fail "the cluster does not serve monitoring.example/v1" }}
{{- end }}
apiVersion: monitoring.example/v1
kind: Monitor
metadata: {name: shop}
