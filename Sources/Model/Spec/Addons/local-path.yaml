# SPDX-License-Identifier: Apache-2.0
# Volumes for PersistentVolumeClaims: directories on the node where a claim's first pod runs.
#
# local-path-provisioner creates and deletes each directory with a helper pod on that node.
#
# Names and labels are those of the project's manifests, so Kubewright takes over a manual
# installation.
#
# AddonTemplate.swift explains the words that begin with $.
---
$reason: The namespace for the pods that create and delete volumes.
apiVersion: v1
kind: Namespace
metadata:
  name: local-path-storage
  labels:
    # The helper pods mount directories of the node.
    pod-security.kubernetes.io/enforce: privileged
---
$reason: The service account of local-path-provisioner.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: local-path-provisioner
  namespace: local-path-storage
---
$reason: The permissions of local-path-provisioner in the whole cluster.
apiVersion: $rbacAPIVersion
kind: ClusterRole
metadata:
  name: system:local-path-provisioner
rules:
  # If a claim's node has left the cluster, an update returns the claim to the scheduler.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list, watch, update]
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [list, watch, create, delete]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
$reason: Grants local-path-provisioner its permissions.
apiVersion: $rbacAPIVersion
kind: ClusterRoleBinding
metadata:
  name: system:local-path-provisioner
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:local-path-provisioner
subjects:
  - kind: ServiceAccount
    name: local-path-provisioner
    namespace: local-path-storage
---
$reason: The permissions of local-path-provisioner in its own namespace.
apiVersion: $rbacAPIVersion
kind: Role
metadata:
  name: system:local-path-provisioner
  namespace: local-path-storage
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, create, delete]
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  - $if: $hasPodSecurityPolicy
    apiGroups: [policy]
    resources: [podsecuritypolicies]
    resourceNames: [kubewright-privileged]
    verbs: [use]
---
$reason: Grants local-path-provisioner its permissions in its own namespace.
apiVersion: $rbacAPIVersion
kind: RoleBinding
metadata:
  name: system:local-path-provisioner
  namespace: local-path-storage
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: system:local-path-provisioner
subjects:
  - kind: ServiceAccount
    name: local-path-provisioner
    namespace: local-path-storage
---
$reason: Where volumes are on the nodes, and how they are created and deleted.
apiVersion: v1
kind: ConfigMap
metadata:
  name: local-path-config
  namespace: local-path-storage
data:
  config.json: |
    {"nodePathMap": [{"node": "DEFAULT_PATH_FOR_NON_LISTED_NODES", "paths": ["/opt/local-path-provisioner"]}]}
  helperPod.yaml: $helperPod
  # Every user in a pod can write to the volume; other users of the node cannot reach the volume.
  setup: |
    mkdir -m 0777 -p "$VOL_DIR" && chmod 0700 "${VOL_DIR%/*}"
  teardown: |
    rm -rf "$VOL_DIR"
---
$reason: Creates a volume for each PersistentVolumeClaim of its class.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: local-path-provisioner
  namespace: local-path-storage
  labels:
    app: local-path-provisioner
spec:
  selector:
    matchLabels:
      app: local-path-provisioner
  template:
    metadata:
      labels:
        app: local-path-provisioner
    spec:
      serviceAccountName: local-path-provisioner
      containers:
        - name: local-path-provisioner
          image: $image
          imagePullPolicy: IfNotPresent
          command:
            - local-path-provisioner
            - start
            - --config=/etc/config/config.json
            - --helper-pod-file=/etc/config/helperPod.yaml
            - --service-account-name=local-path-provisioner
          env:
            # With this variable, the provisioner reads a changed pod template without a restart.
            - {name: CONFIG_MOUNT_PATH, value: /etc/config}
          livenessProbe:
            httpGet: {path: /health, port: 8080, scheme: HTTP}
          readinessProbe:
            httpGet: {path: /health, port: 8080, scheme: HTTP}
            periodSeconds: 2
          securityContext:
            runAsNonRoot: true
            runAsUser: 65534
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: config-volume, mountPath: /etc/config, readOnly: true}
      volumes:
        - name: config-volume
          configMap:
            name: local-path-config
      tolerations: $tolerations
---
$reason: The default class for PersistentVolumeClaims.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: local-path
  annotations:
    storageclass.kubernetes.io/is-default-class: "true"
    # Unlike hostPath, volumes of this type get the pod's fsGroup and SELinux label.
    defaultVolumeType: local
provisioner: rancher.io/local-path
reclaimPolicy: Delete
# The scheduler first chooses a node for the pod, then the volume is created there.
volumeBindingMode: WaitForFirstConsumer
allowedTopologies:
  - $if: $hasNodesWithoutDisk
    matchLabelExpressions:
      - key: kubernetes.io/hostname
        values: $nodesWithDisk
