// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Conversion
import Facts
import Manifests
import Spec
import Values

/// The components that run on the hosts, as input for the conversion.
struct RunningHosts {
  let cluster: ExistingCluster

  func all(in spec: ClusterSpec) -> [RunningHost] {
    let nodes: [String: NodeView] = Dictionary(cluster.nodeObjects.map { ($0.name, $0) }) { $1 }
    let shared: JSONValue? = cluster.configMap("kube-proxy", "config.conf")
    return zip(cluster.hosts, spec.hosts).map { host, own in
      var running: RunningHost = RunningHost()
      // Trust only components that match the host's roles: root on any host can claim to run a
      // server.
      running.components = ExistingCluster.components.compactMap(host.flags).filter {
        own.roles.contains($0.name == "etcd" ? .etcd : .controlPlane)
      }
      guard let node = nodes[own.name] else { return running }
      var kubelet: RunningComponent = host.flags(of: "kubelet") ?? RunningComponent("kubelet")
      kubelet.effective = cluster.answer("kubelet:\(own.name)")?["kubeletconfig"]
      running.components.append(kubelet)
      if spec.network.proxyMode != .none {
        var proxy: RunningComponent = host.flags(of: "kube-proxy") ?? RunningComponent("kube-proxy")
        // Prefer the ConfigMap, which the pods of kubeadm's DaemonSet load at their next restart.
        if !host.isService("kube-proxy") { proxy.config = shared ?? proxy.config }
        running.components.append(proxy)
      }
      if own.runtime.engine == .containerd, let runtime = host.containerd {
        running.components.append(runtime)
      }
      let resolved: String = "/run/systemd/resolve/resolv.conf"
      if host.facts.paths.contains(resolved) { running.resolvers = resolved }
      running.labels = Self.labels(of: node)
      running.taints = Self.taints(of: node)
      // `up` always writes these labels, so copy their current values even if a controller set
      // them.
      for key in ClusterObjects.labels(of: own, in: spec).keys {
        running.labels[key] = node.label(key)
      }
      return running
    }
  }

  /// Returns the labels that people or installers have set; controllers keep setting their own
  /// labels.
  private static func labels(of node: NodeView) -> [String: String] {
    let people: [String] = [
      "kubectl", "kubeadm", "kubelet", "OpenAPI-Generator", "Terraform", "HashiCorp", "k9s",
    ]
    let ofControllers: [String] = node.managedFields.filter { entry in
      !people.contains { entry["manager"]?.string?.hasPrefix($0) == true }
    }.flatMap { $0["fieldsV1"]?["f:metadata"]?["f:labels"]?.object.keys.sorted() ?? [] }
    let automatic: [String] = ["hostname", "os", "arch"].map { "kubernetes.io/\($0)" }
    return node.labels.filter {
      !ofControllers.contains("f:\($0.key)") && !automatic.contains($0.key)
        && !$0.key.hasPrefix("beta.kubernetes.io/")
    }
  }

  /// Returns the node's taints, except those that only reflect a temporary state.
  private static func taints(of node: NodeView) -> [String] {
    let passing: [String] = [
      "node.kubernetes.io/", "node.cloudprovider.kubernetes.io/", "node.cilium.io/",
      "ToBeDeletedBy", "DeletionCandidateOf",
    ]
    return node.taints.filter { !passing.contains(where: $0.key.hasPrefix) }
      .map { "\($0.key)\($0.value.isEmpty ? "" : "=")\($0.value):\($0.effect)" }
  }
}
