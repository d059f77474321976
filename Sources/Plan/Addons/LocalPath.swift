// SPDX-License-Identifier: Apache-2.0

import Catalog
import Manifests
import Spec
import Values

/// Volumes for PersistentVolumeClaims: directories on the node where a claim's first pod runs.
///
/// local-path-provisioner creates and deletes each directory with a helper pod on that node.
///
/// Names and labels are those of the project's manifests, so Kubewright takes over a manual
/// installation.
enum LocalPath: Addon {
  private static let builder = AddonBuilder(
    name: "local-path-provisioner",
    namespace: "local-path-storage"
  )
  private static let selector: JSONValue = ["app": "local-path-provisioner"]
  private static let configuration = "/etc/config"
  private static let port: JSONValue = 8080

  static func isEnabled(in cluster: ClusterSpec) -> Bool { cluster.addons.storage == .localPath }

  static func objects(_ context: AddonContext) -> [APIObject] {
    [namespace] + access(context.minor) + [
      settings(shellImage: context.shellImage), deployment(context.cluster), storageClass(context),
    ]
  }

  private static var namespace: APIObject {
    builder.clusterObject(
      "v1",
      "Namespace",
      name: builder.namespace,
      [:],
      // Its pods mount directories of the node.
      labels: ["pod-security.kubernetes.io/enforce": "privileged"],
      reason: "The namespace for the pods that create and delete volumes."
    )
  }

  private static func access(_ minor: Minor) -> [APIObject] {
    let policies = Catalog.standard.has(.podSecurityPolicy, at: minor)
    return builder.account(
      at: minor,
      everywhere: [
        // If a claim's node has left the cluster, an update returns the claim to the scheduler.
        AddonBuilder.allow(["list", "watch", "update"], ["persistentvolumeclaims"]),
        AddonBuilder.allow(["list", "watch", "create", "delete"], ["persistentvolumes"]),
        AddonBuilder.allow(["list", "watch"], ["storageclasses"], of: "storage.k8s.io"),
        AddonBuilder.allow(["get"], ["nodes"]),
        AddonBuilder.allow(["create", "patch"], ["events"]),
      ],
      here: [
        AddonBuilder.allow(["get", "create", "delete"], ["pods"]),
        AddonBuilder.allow(["get"], ["pods/log"]),
      ]
        + (policies
          ? [
            AddonBuilder.allow(
              ["use"],
              ["podsecuritypolicies"],
              of: "policy",
              names: ["kubewright-privileged"]
            )
          ] : [])
    )
  }

  private static func deployment(_ cluster: ClusterSpec) -> APIObject {
    let image = cluster.image(of: .localPath)
    return builder.object(
      "apps/v1",
      "Deployment",
      [
        "spec": [
          "selector": ["matchLabels": selector],
          "template": [
            "metadata": ["labels": selector],
            "spec": AddonBuilder.placed(
              in: cluster,
              [
                "serviceAccountName": .string(builder.name),
                "containers": [container(image: image)],
                "volumes": [
                  ["name": "config-volume", "configMap": ["name": .string(settingsName)]]
                ],
              ]
            ),
          ],
        ]
      ],
      labels: selector,
      reason: "Creates a volume for each PersistentVolumeClaim of its class."
    )
  }

  private static func container(image: String) -> JSONValue {
    [
      "name": .string(builder.name), "image": .string(image), "imagePullPolicy": "IfNotPresent",
      "command": [
        "local-path-provisioner", "start",
        "--config=\(configuration)/config.json",
        "--helper-pod-file=\(configuration)/helperPod.yaml",
        "--service-account-name=\(builder.name)",
      ],
      // With this variable, it reads a changed pod template without a restart.
      "env": [["name": "CONFIG_MOUNT_PATH", "value": .string(configuration)]],
      "livenessProbe": AddonBuilder.probe("/health", port),
      "readinessProbe": AddonBuilder.probe("/health", port).merging(["periodSeconds": 2]),
      "securityContext": AddonBuilder.confined,
      "volumeMounts": [
        ["name": "config-volume", "mountPath": .string(configuration), "readOnly": true]
      ],
    ]
  }

  // MARK: Volumes

  private static let settingsName = "local-path-config"

  private static func settings(shellImage: String) -> APIObject {
    let pod: JSONValue = [
      "apiVersion": "v1", "kind": "Pod", "metadata": ["name": "helper-pod"],
      "spec": [
        "containers": [
          ["name": "helper-pod", "image": .string(shellImage), "imagePullPolicy": "IfNotPresent"]
        ],
        // It must run wherever the volume's pod may run, and on nodes whose disks are full.
        "tolerations": [["operator": "Exists"]],
        // SELinux does not let other types write to directories of the node.
        "securityContext": ["seLinuxOptions": ["type": "spc_t"]],
      ],
    ]
    return builder.object(
      "v1",
      "ConfigMap",
      name: settingsName,
      [
        "data": [
          "config.json": """
          {"nodePathMap": [{"node": "DEFAULT_PATH_FOR_NON_LISTED_NODES", "paths": ["/opt/local-path-provisioner"]}]}

          """,
          "helperPod.yaml": .string(ObjectText.yaml(pod)),
          // Every user in a pod can write to its volume; other users of the node cannot reach it.
          "setup": "mkdir -m 0777 -p \"$VOL_DIR\" && chmod 0700 \"${VOL_DIR%/*}\"\n",
          "teardown": "rm -rf \"$VOL_DIR\"\n",
        ]
      ],
      reason: "Where volumes are on the nodes, and how they are created and deleted."
    )
  }

  private static func storageClass(_ context: AddonContext) -> APIObject {
    var body: JSONValue = [
      "metadata": [
        "annotations": [
          "storageclass.kubernetes.io/is-default-class": "true",
          // Unlike hostPath, volumes of this type get the pod's fsGroup and SELinux label.
          "defaultVolumeType": "local",
        ]
      ],
      "provisioner": "rancher.io/local-path",
      "reclaimPolicy": "Delete",
      // The scheduler first chooses a node for the pod, then the volume is created there.
      "volumeBindingMode": "WaitForFirstConsumer",
    ]
    if !context.nodesWithoutDisk.isEmpty {
      let nodes = context.cluster.hosts(with: .worker).map(\.name)
        .filter { !context.nodesWithoutDisk.contains($0) }
      let label: JSONValue = [
        "key": "kubernetes.io/hostname", "values": .array(nodes.map { .string($0) }),
      ]
      body = body.merging(["allowedTopologies": [["matchLabelExpressions": [label]]]])
    }
    return builder.clusterObject(
      "storage.k8s.io/v1",
      "StorageClass",
      name: "local-path",
      body,
      reason: "The default class for PersistentVolumeClaims."
    )
  }
}
