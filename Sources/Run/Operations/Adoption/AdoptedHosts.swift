// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Conversion
import Engine
import Facts
import Manifests
import Spec
import Values

/// The hosts of an existing cluster, as a spec describes them.
struct AdoptedHosts {
  let cluster: ExistingCluster

  /// - Throws: `Failures` for nodes without a host, and hosts without a node.
  func specs(_ network: NetworkSpec) throws -> [HostSpec] {
    guard let nodes = cluster.answer("nodes")?["items"]?.array else { throw cluster.silent() }
    var specs: [HostSpec] = []
    var faults: [Failure] = []
    for host in cluster.hosts {
      if let spec = node(of: host, nodes, network) ?? controlPlane(on: host, network)
        ?? member(on: host, network)
      {
        specs.append(spec)
      } else {
        let isOther = ExistingCluster.components.contains { host.flags(of: $0) != nil }
        faults.append(
          Failure.blocker(
            host,
            "is not a node of the cluster",
            isOther
              ? "it belongs to the control plane: run a kubelet there first, with a taint if it should "
                + "have no pods"
              : "leave it out"
          )
        )
      }
    }
    let others: [String] = Set(cluster.nodeNames).subtracting(specs.map(\.name)).sorted()
    if !others.isEmpty, faults.isEmpty {
      faults.append(
        Failure.blocker(
          nil,
          "the cluster has more nodes: \(others.map { TerminalText.escape($0) }.joined(separator: ", "))",
          "name their hosts too, or remove nodes that are gone with `kubectl delete node`, which "
            + "strands their local volumes"
        )
      )
    }
    guard faults.isEmpty else { throw Failures(faults) }
    return specs
  }

  /// Returns the spec of a host with a kubelet; nil if no Node has one of the host's addresses.
  private func node(
    of host: ExistingHost,
    _ nodes: [JSONValue],
    _ network: NetworkSpec
  ) -> HostSpec? {
    func addresses(_ node: JSONValue) -> [IPAddress] {
      NodeView(node).clusterAddresses.compactMap { IPAddress($0) }
    }
    let found = nodes.first { node in
      addresses(node).first.map(host.facts.addresses.contains) == true
    }
    guard let found, let first = addresses(found).first else { return nil }
    let name: String = NodeView(found).name
    var roles: Set<Role> = [.worker]
    if host.flags(of: "kube-apiserver") != nil { roles.insert(.controlPlane) }
    if host.flags(of: "etcd") != nil { roles.insert(.etcd) }
    var spec = HostSpec(
      name: name,
      ssh: host.ssh,
      nodeIP: first,
      roles: roles,
      runtime: Self.runtime(found)
    )
    if let pair = Self.perFamily(addresses(found), network) { spec.nodeIPs = pair }
    return spec
  }

  /// Returns the spec of a control plane host that has no kubelet, and so no Node.
  ///
  /// Returns nil unless the cluster lists the host's API server among its endpoints.
  private func controlPlane(on host: ExistingHost, _ network: NetworkSpec) -> HostSpec? {
    let announced = (cluster.answer("api-servers")?["items"]?[0]?["subsets"]?.array ?? [])
      .flatMap { $0["addresses"]?.array ?? [] }
      .compactMap { $0["ip"]?.string.flatMap(IPAddress.init) }
    guard host.flags(of: "kube-apiserver") != nil, host.flags(of: "kubelet") == nil,
      let address = announced.first(where: host.facts.addresses.contains)
    else { return nil }
    var spec = HostSpec(
      name: host.facts.hostname.lowercased(),
      ssh: host.ssh,
      nodeIP: address,
      roles: host.flags(of: "etcd") == nil ? [.controlPlane] : [.controlPlane, .etcd]
    )
    if let pair = Self.perFamily([address] + host.facts.addresses, network) { spec.nodeIPs = pair }
    return spec
  }

  /// Returns the spec of an etcd-only host; nil for any other host.
  private func member(on host: ExistingHost, _ network: NetworkSpec) -> HostSpec? {
    let url: String = host.flags(of: "etcd")?["initial-advertise-peer-urls"] ?? ""
    guard ExistingHost.all.allSatisfy({ $0 == "etcd" || host.flags(of: $0) == nil }),
      let name = url.split(separator: "/").last.flatMap({ HostAndPort(String($0)) }),
      let address = IPAddress(name.host), host.facts.addresses.contains(address)
    else { return nil }
    var spec = HostSpec(
      name: host.facts.hostname.lowercased(),
      ssh: host.ssh,
      nodeIP: address,
      roles: [.etcd]
    )
    if let pair = Self.perFamily([address] + host.facts.addresses, network) { spec.nodeIPs = pair }
    return spec
  }

  /// Returns the first address of each IP family that the pods have; nil if one is missing.
  private static func perFamily(
    _ addresses: [IPAddress],
    _ network: NetworkSpec
  ) -> PerFamily<IPAddress>? {
    let families = network.podCIDRs.all.map(\.family)
    let found = families.compactMap { family in addresses.first { $0.family == family } }
    return found.count == families.count ? PerFamily(found[0], found.dropFirst().first) : nil
  }

  /// The node's container runtime, which the adoption keeps.
  private static func runtime(_ node: JSONValue) -> RuntimeSpec {
    let found = NodeView(node).runtime
    if found.hasPrefix("cri-o:") {
      return RuntimeSpec(engine: .crio, crio: CRIOSpec(source: .host))
    }
    return RuntimeSpec(engine: found.hasPrefix("docker:") ? .docker : .containerd)
  }

  /// The data directories of etcd services, by host name in `spec`; nil if there are none.
  func etcdData(_ spec: ClusterSpec) -> [String: String]? {
    let directories = zip(cluster.hosts, spec.hosts).compactMap { host, spec in
      host.facts.etcdData.map { (spec.name, $0) }
    }
    return directories.isEmpty ? nil : Dictionary(directories) { $1 }
  }
}
