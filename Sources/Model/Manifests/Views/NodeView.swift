// SPDX-License-Identifier: Apache-2.0

package import Values

/// A Node.
package struct NodeView: KubernetesObject {
  package struct Taint: Sendable {
    package let key: String
    package let value: String
    package let effect: String
  }

  package let json: JSONValue

  package init(_ json: JSONValue) { self.json = json }

  package var providerID: String? { spec["providerID"]?.string }
  package var isSchedulable: Bool { spec["unschedulable"] != true }

  /// Its pod subnets, one for each IP family; old releases have only `podCIDR`.
  package var podCIDRs: [String] {
    let listed: [String] = spec["podCIDRs"]?.texts ?? []
    return listed.count > 1 ? listed : spec["podCIDR"]?.string.map { [$0] } ?? listed
  }

  package var taints: [Taint] {
    (spec["taints"]?.array ?? []).map {
      Taint(
        key: $0["key"]?.string ?? "",
        value: $0["value"]?.string ?? "",
        effect: $0["effect"]?.string ?? ""
      )
    }
  }

  /// Its addresses, with their types such as `InternalIP`.
  package var addresses: [(type: String, address: String)] {
    (status["addresses"]?.array ?? []).compactMap { entry in
      entry["address"]?.string.map { (entry["type"]?.string ?? "", $0) }
    }
  }

  /// The addresses at which the cluster reaches the node.
  ///
  /// A cloud's controller decides the type of the kubelet's `--node-ip`, which the annotation has,
  /// and adds the machine's other addresses. Source: node/helpers of kubernetes/cloud-provider.
  package var clusterAddresses: [String] {
    func listed(_ type: String) -> [String] { addresses.filter { $0.type == type }.map(\.address) }
    let (inner, outer): ([String], [String]) = (listed("InternalIP"), listed("ExternalIP"))
    let note: String = annotation("alpha.kubernetes.io/provided-node-ip") ?? ""
    let provided: [String] = note.split(separator: ",").map(String.init)
    return [provided.filter((inner + outer).contains), inner].first { !$0.isEmpty } ?? outer
  }

  /// The names of the images that its kubelet reports.
  package var images: [String] {
    (status["images"]?.array ?? []).flatMap { $0["names"]?.texts ?? [] }
  }

  /// The volumes that its kubelet has not released yet.
  package var volumesInUse: [String] { status["volumesInUse"]?.texts ?? [] }

  package var bootID: String? { info("bootID") }
  package var machineID: String? { info("machineID") }
  package var kubeletVersion: String { info("kubeletVersion") ?? "" }
  /// `containerd://1.7.2`.
  package var runtime: String { info("containerRuntimeVersion") ?? "" }
  package var architecture: String { info("architecture") ?? "" }
  package var kernel: String { info("kernelVersion") ?? "" }

  private func info(_ key: String) -> String? { status["nodeInfo"]?[key]?.string }
}
