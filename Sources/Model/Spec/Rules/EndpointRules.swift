// SPDX-License-Identifier: Apache-2.0

import Values

enum EndpointRules {
  static let all = [singlePoint, elsewhere, otherPort, unreachable, staticPods]

  /// Returns the endpoint; nil if it or a host's roles are invalid.
  private static func endpoint(_ spec: ClusterSpec, _ context: DecodingContext) -> Endpoint? {
    guard context.isSound(NetworkRules.endpoint), areRolesSound(spec, context) else { return nil }
    return spec.controlPlane.endpoint
  }

  private static func host(of spec: ClusterSpec, _ context: DecodingContext) -> HostSpec? {
    guard let endpoint = endpoint(spec, context) else { return nil }
    return spec.hosts.first { host in
      [host.name, host.nodeIP.description, host.ssh?.address].contains(endpoint.host)
    }
  }

  private static func areRolesSound(_ spec: ClusterSpec, _ context: DecodingContext) -> Bool {
    context.hosts(of: spec, with: "roles").count == spec.hosts.count
  }

  private static let without = "remove endpoint, and nodes use all control-plane hosts"

  private static let singlePoint = SpecRule(
    "An endpoint that is one of several control-plane hosts causes a warning: if that host "
      + "fails, nodes lose API access."
  ) { spec, context in
    let members = spec.hosts(with: .controlPlane)
    guard members.count > 1, let host = host(of: spec, context), members.contains(host) else {
      return
    }
    context.warning(
      NetworkRules.endpoint,
      "is the host \(host.name), one of \(members.count) with the role control-plane: if it "
        + "fails, other nodes lose API access; \(without), or let switches use an address that "
        + "all of these hosts have (docs/eos.md)"
    )
  }

  private static let elsewhere = SpecRule(
    "An endpoint that is a host without the role control-plane causes a warning."
  ) { spec, context in
    guard let host = host(of: spec, context), !host.roles.contains(.controlPlane) else { return }
    context.warning(
      NetworkRules.endpoint,
      "is the host \(host.name), which lacks the role control-plane: no API server listens there"
    )
  }

  private static let otherPort = SpecRule(
    "An endpoint that is a control-plane host, with a port other than `apiPort`, causes a warning."
  ) { spec, context in
    guard let host = host(of: spec, context), host.roles.contains(.controlPlane),
      spec.apiAddress.port != spec.controlPlane.port
    else { return }
    context.warning(
      NetworkRules.endpoint,
      "is the host \(host.name), whose API server listens on port \(spec.controlPlane.port): use "
        + "that port, unless a load balancer runs there"
    )
  }

  private static let unreachable = SpecRule(
    "The endpoint is outside 0.0.0.0/8, 224.0.0.0/3 and ff00::/8, which no host can use. A loopback "
      + "address causes a warning if hosts lack the role control-plane."
  ) { spec, context in
    guard let endpoint = endpoint(spec, context) else { return }
    if let address = endpoint.address, !address.isLoopback, !NetworkRules.isUsable(address) {
      context.error(
        NetworkRules.endpoint,
        "\(endpoint.host) is not an address that a host can have"
      )
    }
    guard endpoint.address?.isLoopback == true || endpoint.host == "localhost",
      let host = spec.hosts.first(where: { !$0.roles.contains(.controlPlane) })
    else { return }
    context.warning(
      NetworkRules.endpoint,
      "is a loopback address, but \(host.name) runs no API server: run a load balancer there, or "
        + "\(without)"
    )
  }

  private static let staticPods = SpecRule(
    "`controlPlane.staticPodPath` causes a warning if no control-plane host has the role "
      + "worker."
  ) { spec, context in
    let path = SpecPath("spec", "controlPlane", "staticPodPath")
    guard spec.controlPlane.staticPodPath != nil, !spec.isEKS, areRolesSound(spec, context),
      !spec.hosts(with: .controlPlane).contains(where: { $0.roles.contains(.worker) })
    else { return }
    context.warning(path, "has no effect: a kubelet runs only on hosts with the role worker")
  }
}
