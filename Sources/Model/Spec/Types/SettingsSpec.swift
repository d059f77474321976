// SPDX-License-Identifier: Apache-2.0

package import Values

/// A component's flags by name, without dashes, each with one or more values.
package typealias FlagValues = [String: [String]]

/// The settings of a component that has flags and a configuration file.
package struct ComponentSettings: Sendable, Equatable {
  package var flags: FlagValues = [:]
  /// A patch for the file that Kubewright writes: maps merge, lists replace, null removes.
  package var config: JSONValue = [:]
}

package struct ContainerdSpec: Sendable, Equatable {
  package enum Source: String, Sendable, CaseIterable {
    case distribution
    case project
  }

  package var source = Source.distribution
  /// The directory of images and containers; nil: keep the current directory.
  package var root: String?
  /// Settings for containerd's configuration file, in version 2.
  package var config: JSONValue = [:]

  package init() {}

  /// Each setting of `config`, with the names of its tables and its own key.
  package var settings: [(keys: [String], value: JSONValue)] { Self.settings(in: config, at: []) }

  private static func settings(
    in table: JSONValue,
    at keys: [String]
  ) -> [(keys: [String], value: JSONValue)] {
    guard case .object = table else { return [(keys, table)] }
    return table.entries.flatMap { settings(in: $0.value, at: keys + [$0.key]) }
  }
}

/// The proxy through which hosts download packages and images.
package struct HTTPProxySpec: Sendable, Equatable {
  /// Without a user or a password.
  package var url: String
  package var login: RegistryCredentials?
  /// Names, domains and networks to reach directly, in addition to the cluster's own.
  package var noProxy: [String] = []
}

extension ClusterSpec {
  /// The ports of the hosts' own services that fall within the NodePort range, ascending.
  ///
  /// No Service may use these ports, because kube-proxy would redirect the host services' traffic
  /// to it.
  package var reservedNodePorts: [Int] {
    let own =
      HostService.all(apiPort: controlPlane.port) + [network.podNetwork?.daemon].compactMap(\.self)
    let ports =
      own.flatMap { $0.open.flatMap(\.ports) + $0.local } + [22]
      + hostIndex.summary(of: hosts).sshPorts
    return Set(ports + presetPorts.flatMap(\.ports)).filter(network.nodePorts.contains).sorted()
  }

  /// The node ports that services may get.
  package var freeNodePorts: [ClosedRange<Int>] {
    var ranges: [ClosedRange<Int>] = []
    var next = network.nodePorts.lowerBound
    for port in reservedNodePorts + [network.nodePorts.upperBound + 1] {
      if next < port { ranges.append(next...port - 1) }
      next = port + 1
    }
    return ranges
  }
}

extension NetworkSpec {
  /// The number of pod addresses in a node's subnet: all but the first (network), the second
  /// (bridge) and the last (broadcast).
  package var podsPerNode: Int {
    byFamily.map { max(1, (1 << min(24, $0.podCIDR.family.width - $0.nodePrefix)) - 3) }.min() ?? 1
  }
}
