// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import Values

/// Services for the metrics of the components that run on hosts, and not as pods.
///
/// The ServiceMonitors of kube-prometheus-stack select these Services by label. Prometheus reads
/// Endpoints unless `serviceDiscoveryRole` says otherwise, so both Endpoints and EndpointSlices are
/// rendered.
///
/// Source: prometheus-community/helm-charts, templates/exporters of kube-prometheus-stack 88.5.3.
enum ComponentMetrics {
  /// The maximum number of endpoints that the API server accepts in one EndpointSlice.
  private static let sliceSize = 1000

  static func objects(_ cluster: ClusterSpec) -> [APIObject] {
    guard cluster.addons.componentMetrics != nil else { return [] }
    var targets: [String: (port: Int, addresses: [IPAddress])] = [:]
    for host in cluster.hosts {
      for service in cluster.services(on: host) {
        guard let port = service.metrics else { continue }
        // The chart's dashboards and alerts expect these names.
        let job = service.binary == "etcd" ? "kube-etcd" : service.binary
        targets[job, default: (port, [])].addresses.append(host.nodeIP)
      }
    }
    return targets.sorted { $0.key < $1.key }.flatMap { job, target in
      objects(job, port: target.port, addresses: target.addresses.sorted(by: <), cluster)
    }
  }

  private static func objects(
    _ job: String,
    port: Int,
    addresses: [IPAddress],
    _ cluster: ClusterSpec
  ) -> [APIObject] {
    let name: String = "kubewright-\(job)"
    let ports: JSONValue = [["name": "http-metrics", "port": .integer(port), "protocol": "TCP"]]
    let service = object(
      "v1",
      "Service",
      name: name,
      ["spec": ["clusterIP": "None", "ports": ports]],
      labels: [
        "app": "kube-prometheus-stack-\(job)", "jobLabel": .string(job),
        "release": .string(cluster.addons.componentMetrics?.release ?? ""),
      ],
      reason: "Lets kube-prometheus-stack find the metrics of \(job)."
    )
    let list = JSONValue.array(addresses.map { ["ip": .string($0.description)] })
    let endpoints = object(
      "v1",
      "Endpoints",
      name: name,
      ["subsets": [["addresses": list, "ports": ports]]],
      // Kubernetes would copy the addresses into EndpointSlices, but only the first thousand.
      labels: ["endpointslice.kubernetes.io/skip-mirror": "true"],
      reason: "The hosts that run \(job)."
    )
    let slices = stride(from: 0, to: addresses.count, by: sliceSize).map { start in
      let members = addresses[start...].prefix(sliceSize).map { address -> JSONValue in
        ["addresses": [.string(address.description)], "conditions": ["ready": true]]
      }
      return object(
        "discovery.k8s.io/v1",
        "EndpointSlice",
        name: "\(name)-\(start / sliceSize + 1)",
        [
          "addressType": cluster.network.isIPv6 ? "IPv6" : "IPv4", "ports": ports,
          "endpoints": .array(members),
        ],
        labels: [
          "kubernetes.io/service-name": .string(name),
          "endpointslice.kubernetes.io/managed-by": "kubewright",
        ],
        reason: "The hosts that run \(job)."
      )
    }
    return [service, endpoints] + slices
  }

  private static func object(
    _ apiVersion: JSONValue,
    _ kind: JSONValue,
    name: String,
    _ body: JSONValue,
    labels: JSONValue,
    reason: String
  ) -> APIObject {
    let metadata: JSONValue = ["name": .string(name), "labels": labels, "namespace": "kube-system"]
    let header: JSONValue = ["apiVersion": apiVersion, "kind": kind, "metadata": metadata]
    return APIObject(header.merging(body), reason: reason)
  }
}
