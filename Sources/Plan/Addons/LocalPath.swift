// SPDX-License-Identifier: Apache-2.0

import Catalog
import Manifests
import Spec
import Values

/// Computes the values for local-path.yaml: the helper pod, and the nodes that can hold volumes.
enum LocalPath {
  static func values(_ context: AddonContext) -> [String: JSONValue] {
    let workers: [String] = context.cluster.hosts(with: .worker).map(\.name)
    return [
      "helperPod": .string(ObjectText.yaml(helperPod(shellImage: context.shellImage))),
      "hasPodSecurityPolicy": .bool(Catalog.standard.has(.podSecurityPolicy, at: context.minor)),
      "hasNodesWithoutDisk": .bool(!context.nodesWithoutDisk.isEmpty),
      "nodesWithDisk": .strings(workers.filter { !context.nodesWithoutDisk.contains($0) }),
    ]
  }

  private static func helperPod(shellImage: String) -> JSONValue {
    [
      "apiVersion": "v1", "kind": "Pod", "metadata": ["name": "helper-pod"],
      "spec": [
        "containers": [
          ["name": "helper-pod", "image": .string(shellImage), "imagePullPolicy": "IfNotPresent"]
        ],
        // The helper must run wherever the volume's pod may run, and on nodes whose disks are full.
        "tolerations": [["operator": "Exists"]],
        // SELinux does not let other process types write to the node's directories.
        "securityContext": ["seLinuxOptions": ["type": "spc_t"]],
      ],
    ]
  }
}
