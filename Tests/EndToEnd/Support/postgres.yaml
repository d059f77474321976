# SPDX-License-Identifier: Apache-2.0
# Debian's PostgreSQL from the host's /opt/pg, on a volume as local-path-provisioner makes it, and with a subPath as
# charts have it.
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {pod-security.kubernetes.io/enforce: privileged}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: db, annotations: {pv.kubernetes.io/provisioned-by: rancher.io/local-path}}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  claimRef: {namespace: shop, name: db}
  hostPath: {path: /opt/local-path-provisioner/db, type: DirectoryOrCreate}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-2]}]}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: db, namespace: shop}
spec: {volumeName: db, storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: db, namespace: shop}
spec: {type: NodePort, selector: {app: db}, ports: [{port: 5432, nodePort: 30432}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      securityContext: {runAsUser: 70, runAsGroup: 70}
      terminationGracePeriodSeconds: 3
      containers:
        - name: postgres
          image: kubewright.local/busybox:1
          command:
            - /bin/sh
            - -ec
            - |
              if [ ! -e "$PGDATA/PG_VERSION" ]; then
                initdb --data-checksums --auth=trust --no-sync
                echo 'host all all all trust' >>"$PGDATA/pg_hba.conf"
              fi
              /bin/busybox rm -f "$PGDATA/postmaster.pid"
              exec postgres -h '*' -k '' -c jit=off -c shared_buffers=2MB -c checkpoint_timeout=30s
          env: [{name: PGDATA, value: /data/pg}, {name: PATH, value: /usr/lib/postgresql/15/bin}]
          readinessProbe: {exec: {command: [pg_isready, -h, 127.0.0.1]}, periodSeconds: 2, timeoutSeconds: 5}
          volumeMounts:
            - {name: data, mountPath: /data, subPath: data}
            - {name: programs, mountPath: /usr, subPath: usr}
            - {name: programs, mountPath: /lib, subPath: lib}
            - {name: programs, mountPath: /lib64, subPath: lib64}
            - {name: programs, mountPath: /etc/passwd, subPath: passwd}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: db}}
        - {name: programs, hostPath: {path: /opt/pg, type: Directory}}
