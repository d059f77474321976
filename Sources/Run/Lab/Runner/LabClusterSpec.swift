// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Values

/// Writes the spec of a cluster on a lab's hosts.
package struct LabClusterSpec: Sendable {
  let lab: LabContext

  package init(lab: LabContext) { self.lab = lab }

  private var images: LabImages { LabImages(lab: lab) }

  /// Returns a cluster.yaml for the lab's hosts, with their host keys.
  ///
  /// All hosts are workers, and the first ones also run etcd and the control plane, unless the
  /// topology sets roles. With several control planes there is no endpoint, so that nodes connect
  /// to all of them. A host with a loopback address uses it as its node address, because the
  /// address does not depend on a single link.
  /// - Parameters:
  ///   - version: the Kubernetes version, `v1.20.2`.
  ///   - controlPlanes: how many hosts run etcd and the control plane.
  ///   - isIPv6: whether nodes, pods and services have IPv6 addresses.
  ///   - isDualStack: whether they have IPv4 and IPv6 addresses; with `isIPv6`, IPv6 comes first.
  /// - Returns: the file's text.
  /// - Throws: `Failure`: `state` if the lab was never started, `invalidInput` if it has too few
  ///   hosts.
  package func text(
    version: String,
    controlPlanes: Int = 1,
    isIPv6: Bool = false,
    isDualStack: Bool = false
  ) throws -> String {
    func nodeAddress(_ machine: Machine) -> PerFamily<IPAddress> {
      let ipv4 = machine.loopbacks.first?.address ?? machine.address
      let both = isIPv6 ? (machine.address6, ipv4) : (ipv4, machine.address6)
      return PerFamily(both.0, isDualStack ? both.1 : nil)
    }
    let nodes = lab.topology.machines.filter { $0.node != nil }
    guard let first = nodes.first else {
      throw Failure(
        .invalidInput,
        "no machine of the topology is a host of the cluster",
        remedy: "set node for a machine below kubewright.machines in the topology"
      )
    }
    guard (1...nodes.count).contains(controlPlanes) else {
      throw Failure(
        .invalidInput,
        "there cannot be \(controlPlanes) control planes on \(nodes.count) hosts",
        remedy: "set --control-planes to a number from 1 to \(nodes.count)"
      )
    }
    let endpoint = nodeAddress(first).first.host
    var lines = [
      "# Written by kubewright lab spec for the lab \(lab.topology.name).",
      "apiVersion: kubewright/v1alpha1",
      "kind: Cluster",
      "metadata: {name: \(lab.topology.name)}",
      "spec:",
      "  kubernetes: {version: \(version)}",
    ]
    // Nodes reach several control planes through haproxy, which cannot be installed on switches.
    let needsEndpoint = controlPlanes == 1 || nodes.contains { $0.system.isSwitch }
    if needsEndpoint, !lab.topology.cluster.contains(where: { $0.key == "controlPlane" }) {
      lines.append("  controlPlane: {endpoint: \"\(endpoint):6443\"}")
    }
    // A lab works without the internet, and kube-router can only be downloaded.
    if !lab.topology.cluster.contains(where: { $0.key == "network" }) {
      lines.append("  network: {policy: none}")
    }
    if !lab.topology.cluster.contains(where: { $0.key == "artifacts" }) {
      // No registry has the images that the lab builds.
      let directory = images.directory.jsonQuoted
      lines.append("  artifacts: {sources: [published, build, {directory: \(directory)}]}")
      if !images.dnsImages.allSatisfy(\.exists),
        !lab.topology.cluster.contains(where: { $0.key == "addons" })
      {
        lines.append("  addons: {dns: {type: none}}  # lab up could not get CoreDNS")
      }
    }
    lines += lab.topology.cluster.flatMap { Self.indented($0.text, by: 2) }
    lines.append("  hosts:")
    for (index, machine) in nodes.enumerated() {
      let host = try LabKeys(lab: lab).host(machine)
      lines += [
        "    - name: \(host.name.jsonQuoted)",
        "      ssh:",
        "        address: \(host.address)",
        "        user: \(host.user)",
        "        identityFile: \(host.identityFile.jsonQuoted)",
        "        hostKey: \(host.hostKey)",
      ]
      let given = machine.node ?? []
      if !given.contains(where: { $0.key == "nodeIP" }) {
        lines.append("      nodeIP: \(nodeAddress(machine))")
      }
      if !given.contains(where: { $0.key == "roles" }) {
        let isControlPlane = index < controlPlanes
        lines.append("      roles: [\(isControlPlane ? "etcd, control-plane, worker" : "worker")]")
      }
      lines += given.flatMap { Self.indented($0.text, by: 6) }
    }
    return lines.joined(separator: "\n")
  }

  private static func indented(_ text: String, by spaces: Int) -> [String] {
    text.split(separator: "\n").map { String(repeating: " ", count: spaces) + $0 }
  }
}
