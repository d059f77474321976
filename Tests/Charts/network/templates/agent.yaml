# SPDX-License-Identifier: Apache-2.0
apiVersion: v1
kind: ServiceAccount
metadata: {name: network}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: network}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:node-proxier"}
subjects: [{kind: ServiceAccount, name: network, namespace: {{ .Release.Namespace }}}]
---
{{- $folders := list "/opt" "/etc/cni" "/etc/alternatives" "/usr" "/lib" "/lib64" }}
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: network}
spec:
  selector:
    matchLabels: {app: network}
  template:
    metadata:
      labels: {app: network}
    spec:
      serviceAccountName: network
      hostNetwork: true
      terminationGracePeriodSeconds: 0
      tolerations: [{operator: Exists}]
      volumes:
        {{- range $index, $path := $folders }}
        - {name: host-{{ $index }}, hostPath: {path: {{ $path }}, type: DirectoryOrCreate}}
        {{- end }}
      containers:
        - name: agent
          image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
          securityContext: {privileged: true}
          volumeMounts:
            {{- range $index, $path := $folders }}
            - {name: host-{{ $index }}, mountPath: {{ $path }}}
            {{- end }}
          env:
            - {name: PATH, value: "/bin:/usr/sbin:/usr/bin"}
            - {name: KUBERNETES_SERVICE_HOST, value: {{ .Values.apiHost | quote }}}
            - {name: KUBERNETES_SERVICE_PORT, value: {{ .Values.apiPort | quote }}}
          {{- if .Values.replacesProxy }}
          readinessProbe:
            exec: {command: [/usr/sbin/iptables, -t, nat, -n, -L, OTHR-NODEPORTS]}
            periodSeconds: 1
          {{- end }}
          command:
            - sh
            - -ec
            - |
              mkdir -p /opt/cni/bin /etc/cni/net.d
              cp -f /opt/stand-in/plugins/* /opt/cni/bin
              echo '{"cniVersion": "1.0.0", "name": "stand-in", "plugins": [
                {"type": "bridge", "isDefaultGateway": true, "ipMasq": true, "hairpinMode": true,
                  "ipam": {"type": "host-local", "subnet": "{{ .Values.podCIDR }}"}},
                {"type": "portmap", "capabilities": {"portMappings": true}}]}' >/etc/cni/net.d/10.conflist
              {{- if .Values.replacesProxy }}
              exec /opt/stand-in/proxy --cluster-cidr={{ .Values.podCIDR }} --conntrack-max-per-core=0 \
                --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0 --oom-score-adj=0 \
                --healthz-bind-address=127.0.0.1:11256 --metrics-bind-address=127.0.0.1:11249
              {{- else }}
              exec sleep 100000
              {{- end }}
