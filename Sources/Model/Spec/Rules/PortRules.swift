// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum PortRules {
  static let all = [apiPort, nodePorts, ephemeral, clusterPorts]

  private static let used =
    ([(port: 22, binary: "sshd")]
    + HostService.all().filter { $0.binary != "kube-apiserver" }.flatMap { service in
      service.ports.map { (port: $0, binary: service.binary) }
    }).sorted { $0.port < $1.port }

  private static let nodePortsPath = SpecPath("spec", "network", "nodePorts")

  /// Returns the key that sets the port of the API servers.
  private static func portPath(_ context: DecodingContext) -> SpecPath {
    let own = SpecPath("spec", "controlPlane", "apiPort")
    return context.isWritten(own) ? own : NetworkRules.endpoint
  }

  private static let apiPort = SpecRule(
    "The API servers do not use the port of another service on control-plane hosts "
      + "(\(used.map { String($0.port) }.joined(separator: ", ")))."
  ) { spec, context in
    let path = portPath(context)
    guard context.isSound(path),
      let other = used.first(where: { $0.port == spec.controlPlane.port })
    else { return }
    context.error(path, "port \(other.port) is used by \(other.binary)")
  }

  private static let nodePorts = SpecRule(
    "Before Kubernetes 1.14, the node ports do not include the port of the API servers or of these "
      + "other services. From 1.14 on, Kubewright reserves those ports, so that no Service gets them."
  ) { spec, context in
    guard context.isSound(nodePortsPath) else { return }
    let range = spec.network.nodePorts
    let text = "\(range.lowerBound)-\(range.upperBound)"
    if let minor = context.minor(of: spec), !Catalog.standard.has(.serviceProxyName, at: minor) {
      let api = (port: spec.controlPlane.port, binary: "the API server")
      let taken = ((context.isSound(portPath(context)) ? [api] : []) + used)
        .filter { range.contains($0.port) }.map { "\($0.port) (\($0.binary))" }
      guard !taken.isEmpty else { return }
      context.error(
        nodePortsPath,
        "\(text) contains ports in use: \(taken.joined(separator: ", "))"
      )
    } else if spec.freeNodePorts.isEmpty {
      context.error(nodePortsPath, "\(text) contains only ports that the hosts use themselves")
    }
  }

  /// With firewalld, a port in `clusterPorts` is closed to all other clients.
  private static let clusterPorts = SpecRule(
    "`clusterPorts` contain no SSH or etcd port. Node ports among them cause a warning."
  ) { spec, context in
    let path = SpecPath("spec", "network", "clusterPorts")
    guard context.isSound(path) else { return }
    let ssh = [22] + spec.hosts.compactMap { $0.ssh?.port }
    for (index, port) in spec.network.clusterPorts.map(\.open).enumerated() {
      if !port.isUDP, ssh.contains(where: { port.ports.contains($0) }) {
        context.error(path[index], "contains the SSH port, which must be reachable from outside")
      } else if !port.isUDP, port.ports.overlaps(OpenPort.etcd.ports) {
        context.error(path[index], "contains an etcd port, which pods must not reach")
      } else if spec.freeNodePorts.contains(where: { $0.overlaps(port.ports) }) {
        context.warning(path[index], "contains node ports, which workers open for everybody")
      }
    }
  }

  private static let ephemeral = SpecRule(
    "Node ports from 32768 to 60999 cause a warning: the kernel uses them for outgoing "
      + "connections."
  ) { spec, context in
    let range = spec.network.nodePorts
    guard context.isSound(nodePortsPath), range.overlaps(32768...60999) else { return }
    context.warning(
      nodePortsPath,
      "\(range.lowerBound)-\(range.upperBound) contains ports that the kernel uses for outgoing "
        + "connections (32768-60999): services there can fail"
    )
  }
}
