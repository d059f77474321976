# SPDX-License-Identifier: Apache-2.0
# The objects of the witness, apart from its Secrets. Its pods run at every level of Pod Security. witness_lab.py
# replaces the words in braces, and finds the containers among this machine's processes by their last argument.
apiVersion: v1
kind: Namespace
metadata: {name: witness}
---
# The record of the running pods. A restore takes it back to the time of its data.
apiVersion: v1
kind: ConfigMap
metadata: {name: pods, namespace: witness}
data: {uids: ""}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: witness}
spec:
  capacity: {storage: 100Mi}
  accessModes: [ReadWriteOnce]
  storageClassName: witness
  claimRef: {name: data-db-0, namespace: witness}
  local: {path: "{volume}"}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: ["{node}"]}]}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data-db-0, namespace: witness}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: witness
  volumeName: witness
  resources: {requests: {storage: 100Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: db, namespace: witness}
spec:
  type: NodePort
  selector: {app: db}
  ports: [{port: 80, targetPort: 8080, nodePort: 30081}]
---
# `GET /cgi-bin/write?NUMBER` answers once the number is on disk and in the log. `GET /writes` lists the numbers.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: witness}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], storageClassName: witness, resources: {requests: {storage: 100Mi}}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 2
      tolerations: [{key: dedicated, operator: Exists}]
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: main
          image: kubewright.local/busybox:1
          command:
            - sh
            - -ec
            - |
              mkdir -p /tmp/www/cgi-bin
              cd /tmp/www
              ln -s /data/writes writes
              cat >cgi-bin/write <<'END'
              #!/bin/sh -e
              echo "$QUERY_STRING" | dd conv=fsync status=none >>/data/writes
              echo "wrote $QUERY_STRING" >&2
              printf 'Content-Type: text/plain\r\n\r\n%s' "$QUERY_STRING"
              END
              chmod +x cgi-bin/write
              exec httpd -f -p 8080 -r "$0"
            - "{mark}"
          env: [{name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}]
          volumeMounts: [{name: data, mountPath: /data}]
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1, timeoutSeconds: 5}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: witness}
spec:
  type: NodePort
  selector: {app: web}
  ports: [{port: 80, targetPort: 8080, nodePort: 30080}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: witness}
spec:
  minAvailable: 2
  selector: {matchLabels: {app: web}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: witness}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      # The server ignores SIGTERM, so it answers until the nodes have taken it out of the Service.
      terminationGracePeriodSeconds: 8
      tolerations: [{key: dedicated, operator: Exists}]
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: main
          image: kubewright.local/busybox:1
          command: [sh, -ec, 'echo ok >/tmp/index.html; exec httpd -f -p 8080 -h /tmp -r "$0"', "{mark}"]
          env: [{name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}]
          readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1, timeoutSeconds: 5}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
