// SPDX-License-Identifier: Apache-2.0

package import Values

/// The state needed to resume validation once the hosts' addresses are known.
struct PostponedChecks: Sendable, Equatable {
  var context: DecodingContext?
  /// The index of the first host of `hostsFrom`.
  var firstFromFile: Int?

  /// Always true: source positions do not affect the equality of specs.
  static func == (_: Self, _: Self) -> Bool { true }
}

extension ClusterSpec {
  /// Whether hosts have no address yet, so that nothing may be rendered.
  package var lacksAddresses: Bool { !isEKS && hosts.contains { $0.nodeIP == .unspecified } }

  /// - Throws: `Failure` (`state`) if it `lacksAddresses`.
  package func requireAddresses() throws {
    guard lacksAddresses else { return }
    throw Failure(
      .state,
      host: hosts.first { $0.nodeIP == .unspecified }?.name,
      "has no nodeIP, and the state directory has no address for it",
      remedy: "set its nodeIP in the spec; otherwise `kubewright up` chooses one for a new host, "
        + "and `kubewright state pull` fetches the addresses that other operators have chosen"
    )
  }

  /// The cluster's IP families; nil if they depend on addresses that are not known yet.
  package var ipFamilies: [IPAddress.Family]? {
    if postponed.context?.isSound(NetworkRules.podCIDR) == false { return nil }
    return network.podCIDRs.all.map(\.family)
  }

  /// Returns the spec as if its file had these addresses, and the warnings that they cause.
  /// - Throws: `Failure` (`invalidInput`) if they break a rule.
  package func completed(with addresses: [String: PerFamily<IPAddress>]) throws -> (
    spec: ClusterSpec, warnings: [String]
  ) {
    guard var context = postponed.context else {
      throw Failure(.internalError, "only a spec from a file can get its addresses later")
    }
    // The caller may have changed the spec. Report only the diagnostics that the addresses cause.
    for rule in SpecRule.all { rule.check(self, &context) }
    let earlier = context.diagnostics.count
    var spec = self
    spec.postponed.context = nil
    if !addresses.isEmpty {
      context.postponed.subtract([NetworkRules.podCIDR, NetworkRules.serviceCIDR])
    }
    for (index, host) in hosts.enumerated() where host.nodeIP == .unspecified {
      guard let address = addresses[host.name] else { continue }
      spec.hosts[index].nodeIPs = address
      context.postponed.remove(SpecPath.host(index)["nodeIP"])
    }
    spec = NetworkRules.completed(spec, context)
    for rule in SpecRule.all { rule.check(spec, &context) }
    let first = postponed.firstFromFile ?? hosts.count
    let found = SpecReader.naming(
      hosts.dropFirst(first).map { $0.name },
      from: first,
      in: Array(context.diagnostics.dropFirst(earlier))
    )
    let errors = found.filter { $0.severity == .error }
    guard errors.isEmpty else {
      throw Failure(
        .invalidInput,
        "the spec conflicts with the addresses of its hosts",
        why: errors.map(\.description).joined(separator: "\n"),
        remedy: "correct these keys, or choose other addresses with nodeInterface or nodeIP"
      )
    }
    return (spec, found.map { "\($0.keyPath): \($0.message)" })
  }
}
