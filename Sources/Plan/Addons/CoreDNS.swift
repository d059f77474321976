// SPDX-License-Identifier: Apache-2.0

import Catalog
import Manifests
import Spec
import Values

/// The cluster's DNS, at the tenth address of the service network.
///
/// Names and labels are the same as in kubeadm, because people and other tools look for them.
enum CoreDNS: Addon {
  private static let builder = AddonBuilder(name: "coredns")
  private static let selector: JSONValue = ["k8s-app": "kube-dns"]

  /// Without workers, there are no pods.
  static func isEnabled(in cluster: ClusterSpec) -> Bool {
    cluster.addons.dns.type != DNSType.none && !cluster.hosts(with: .worker).isEmpty
  }

  static func objects(_ context: AddonContext) -> [APIObject] {
    let cluster = context.cluster
    let minor = cluster.kubernetes.version.minor
    let takers: [String] = cluster.workers(tolerating: Taint.controlPlaneKeys).map(\.name)
    let lacking: Set<String> = Set(takers.filter { context.hasNameServer[$0] == false })
    // All of DNS must not depend on a minority of the nodes.
    let resolves: Bool =
      takers.count { context.hasNameServer[$0] == true && !context.absent.contains($0) }
      >= lacking.count
    let corefile = Corefile.text(cluster, hasNameServers: resolves)
    // CoreDNS does not start on a node whose resolv.conf it needs, and which has no name server.
    let needsNode: Bool = corefile != Corefile.text(cluster, hasNameServers: false)
    let avoided: Set<String> = needsNode ? lacking : []
    return access(minor) + [
      configuration(corefile), service(cluster),
      deployment(cluster, corefile, context.absent, avoiding: avoided.sorted()),
      budget(minor),
    ]
  }

  /// Returns how many nodes can take its pods.
  private static func nodes(in cluster: ClusterSpec, without absent: Set<String>) -> Int {
    cluster.workers(tolerating: Taint.controlPlaneKeys).count { !absent.contains($0.name) }
  }

  // MARK: Objects

  private static func deployment(
    _ cluster: ClusterSpec,
    _ corefile: String,
    _ absent: Set<String>,
    avoiding avoided: [String]
  )
    -> APIObject
  {
    let image = cluster.image(of: .coreDNS)
    let nodes = nodes(in: cluster, without: absent.union(avoided))
    let pod: JSONValue = pod(image).merging(away(from: avoided))
    // One for every 16 nodes, but at least two if there are two nodes.
    let replicas = max(1, min(nodes, max(2, (nodes + 15) / 16)))
    let isAlone = replicas == 1
    // Pods of one revision never share a host, but a new pod may start beside an old one.
    let revision = Digest(
      of: image + corefile + (isAlone ? "alone" : "") + avoided.joined(separator: " ")
    ).short
    let labels = selector.merging(["kubewright.io/revision": .string(revision)])
    return builder.object(
      "apps/v1",
      "Deployment",
      [
        "spec": [
          "replicas": .number(Double(replicas)),
          "selector": ["matchLabels": selector],
          "strategy": [
            "rollingUpdate": [
              "maxSurge": 1,
              // A restart in the same revision must free a node if the others are cordoned or down.
              "maxUnavailable": isAlone ? 0 : 1,
            ]
          ],
          "template": [
            "metadata": ["labels": labels],
            // A restart puts the new pod beside the only one.
            "spec": isAlone ? pod : pod.merging(apart(labels)),
          ],
        ]
      ],
      labels: selector,
      reason: "Answers DNS queries of pods."
    )
  }

  private static func away(from nodes: [String]) -> JSONValue {
    guard !nodes.isEmpty else { return [:] }
    let rule: JSONValue = [
      "key": "kubernetes.io/hostname", "operator": "NotIn",
      "values": .array(nodes.map(JSONValue.string)),
    ]
    let terms: JSONValue = ["nodeSelectorTerms": [["matchExpressions": [rule]]]]
    return ["affinity": ["nodeAffinity": ["requiredDuringSchedulingIgnoredDuringExecution": terms]]]
  }

  /// Keeps pods with these labels on different hosts.
  private static func apart(_ labels: JSONValue) -> JSONValue {
    [
      "affinity": [
        "podAntiAffinity": [
          "requiredDuringSchedulingIgnoredDuringExecution": [
            ["labelSelector": ["matchLabels": labels], "topologyKey": "kubernetes.io/hostname"]
          ]
        ]
      ]
    ]
  }

  private static func pod(_ image: String) -> JSONValue {
    [
      "serviceAccountName": .string(builder.name),
      "priorityClassName": "system-cluster-critical",
      // For names outside the cluster, CoreDNS uses the node's name servers.
      "dnsPolicy": "Default",
      "tolerations": .array(
        [["key": "CriticalAddonsOnly", "operator": "Exists"]]
          + Taint.controlPlaneKeys.map { ["key": .string($0), "effect": "NoSchedule"] }
          // If a node is lost, its pod is replaced after 30 seconds instead of five minutes.
          + ["not-ready", "unreachable"].map {
            [
              "key": .string("node.kubernetes.io/\($0)"), "operator": "Exists",
              "effect": "NoExecute", "tolerationSeconds": 30,
            ]
          }
      ),
      "containers": [container(image: image)],
      "volumes": [
        [
          "name": "config",
          "configMap": [
            "name": .string(builder.name), "items": [["key": "Corefile", "path": "Corefile"]],
          ],
        ]
      ],
    ]
  }

  private static func container(image: String) -> JSONValue {
    func port(_ name: JSONValue, _ number: JSONValue, _ transport: JSONValue) -> JSONValue {
      ["name": name, "containerPort": number, "protocol": transport]
    }
    return [
      "name": .string(builder.name), "image": .string(image), "imagePullPolicy": "IfNotPresent",
      "args": ["-conf", "/etc/coredns/Corefile"],
      "resources": ["requests": ["cpu": "100m", "memory": "70Mi"], "limits": ["memory": "170Mi"]],
      "ports": [
        port("dns", 53, "UDP"), port("dns-tcp", 53, "TCP"), port("metrics", 9153, "TCP"),
      ],
      "livenessProbe": AddonBuilder.probe("/health", 8080).merging([
        "initialDelaySeconds": 60, "timeoutSeconds": 5, "failureThreshold": 5,
      ]),
      "readinessProbe": AddonBuilder.probe("/ready", 8181).merging(["periodSeconds": 2]),
      "securityContext": [
        "allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true,
        "capabilities": ["add": ["NET_BIND_SERVICE"], "drop": ["ALL"]],
      ],
      "volumeMounts": [["name": "config", "mountPath": "/etc/coredns", "readOnly": true]],
    ]
  }

  private static func service(_ cluster: ClusterSpec) -> APIObject {
    func port(_ name: JSONValue, _ number: JSONValue, _ transport: JSONValue) -> JSONValue {
      ["name": name, "port": number, "protocol": transport, "targetPort": number]
    }
    return builder.object(
      "v1",
      "Service",
      name: "kube-dns",
      [
        "spec": [
          "clusterIP": .string(cluster.network.dnsServiceAddress.description),
          "selector": selector,
          "ports": [
            port("dns", 53, "UDP"), port("dns-tcp", 53, "TCP"), port("metrics", 9153, "TCP"),
          ],
        ]
      ],
      labels: selector.merging([
        "kubernetes.io/cluster-service": "true", "kubernetes.io/name": "CoreDNS",
      ]),
      reason: "The address of DNS, which kubelets write into the resolv.conf of pods."
    )
  }

  private static func configuration(_ corefile: String) -> APIObject {
    builder.object(
      "v1",
      "ConfigMap",
      ["data": ["Corefile": .string(corefile)]],
      reason: "The configuration of CoreDNS, from addons.dns."
    )
  }

  /// Lets a drain stop one pod at a time.
  private static func budget(_ minor: Minor) -> APIObject {
    builder.object(
      Catalog.standard.fact(.disruptionBudgetAPIVersion, at: minor),
      "PodDisruptionBudget",
      ["spec": ["maxUnavailable": 1, "selector": ["matchLabels": selector]]],
      reason: "Keeps a drain from stopping all DNS pods at once."
    )
  }

  private static func access(_ minor: Minor) -> [APIObject] {
    let watched = ["endpoints", "services", "pods", "namespaces"]
    return builder.account(
      at: minor,
      everywhere: [
        AddonBuilder.allow(["list", "watch"], watched),
        AddonBuilder.allow(["list", "watch"], ["endpointslices"], of: "discovery.k8s.io"),
        AddonBuilder.allow(["get"], ["nodes"]),
      ]
    )
  }
}
