// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Values

/// The name, address and limits of an EKS worker.
struct EKSNode {
  var address: String
  /// EC2's private DNS name or the instance's ID; on hybrid nodes, the host's name in the spec or
  /// the ID of its registration in AWS Systems Manager.
  ///
  /// EKS maps nodes to this name, and the node authorizer rejects any other name.
  var name: String
  var providerID: String
  var maxPods: Int
  var clusterDNS: String
  /// The resources that are not available to pods.
  var reserved: JSONValue
}

extension HostContext {
  /// - Throws: `Failure` (`preflight`) if the host's metadata or the number of pods is unknown.
  func eksNode() throws -> EKSNode {
    guard let eks else {
      throw Failure(.internalError, host: host.name, "does not join an EKS cluster")
    }
    if eks.hybrid != nil { return try hybridNode(eks) }
    guard let instance = facts.instance else {
      throw Failure(
        .preflight,
        host: host.name,
        "its instance metadata is unknown",
        why: "an EKS worker's node name comes from the metadata",
        remedy: "run `kubewright plan`, which asks the host; it must be an EC2 instance"
      )
    }
    guard let pods = eks.maxPods else {
      throw Failure(
        .preflight,
        host: host.name,
        "the maximum number of pods on a \(instance.type) is unknown",
        remedy: "set spec.controlPlane.eks.maxPods"
      )
    }
    let kept = ReservedResources(cpus: facts.cpus, maxPods: pods)
    let address = host.nodeIP == .unspecified ? instance.address : host.nodeIP
    let dns =
      eks.serviceNetwork.flatMap { ClusterDNS(serviceNetwork: $0, source: "the cluster") }
      ?? ClusterDNS(host: instance.address, vpcNetworks: instance.vpcNetworks)
    return EKSNode(
      address: address.description,
      name: instance.nodeName,
      providerID: instance.providerID,
      maxPods: pods,
      clusterDNS: dns.address.description,
      reserved: kept.document
    )
  }
}

extension ReservedResources {
  /// The field kubeReserved of the kubelet's configuration.
  var document: JSONValue {
    ["cpu": .string(cpu), "ephemeral-storage": "1Gi", "memory": .string(memory)]
  }
}
