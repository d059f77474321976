// SPDX-License-Identifier: Apache-2.0

import PKI
import Resources
import Spec
import Values

/// The configuration of a pod network.
///
/// `PodNetwork` has its binaries, ports and interfaces.
protocol PodNetworkFiles {
  /// The CNI plugin that connects a pod.
  static func plugin(_ network: PodNetwork, _ context: HostContext) throws -> JSONValue
  /// The files that its daemon reads.
  static func files(_ context: HostContext) -> [StagedResource]
  static func arguments(_ context: HostContext, kubeconfig: String) -> [String]
  /// More settings of its daemon's unit.
  static func service(_ context: HostContext) -> [(key: String, value: String)]
  /// What restarts its daemon after faults that the daemon overlooks.
  static func watch(_ context: HostContext) -> [StagedResource]
  /// The RBAC rules of its daemon.
  static var rules: [JSONValue] { get }
}

/// Defaults for a network without a daemon.
extension PodNetworkFiles {
  static func files(_ context: HostContext) -> [StagedResource] { [] }
  static func arguments(_ context: HostContext, kubeconfig: String) -> [String] { [] }
  static func service(_ context: HostContext) -> [(key: String, value: String)] { [] }
  static func watch(_ context: HostContext) -> [StagedResource] { [] }
  static var rules: [JSONValue] { [] }
}

extension CNIType {
  fileprivate var files: (any PodNetworkFiles.Type)? {
    switch self {
    case .none, .cilium, .calico: nil
    case .bridge, .vxlan: CNIBridge.self
    case .flannel: Flannel.self
    }
  }

  var kubeconfig: String { "\(Layout.kubernetes)/\(rawValue).conf" }
}

/// Installs the pod network of the spec on workers.
///
/// The network script forwards and masquerades traffic for every pod network.
enum InstalledPodNetwork: Component {
  static let configuration = "\(Layout.cniConfigurations)/10-kubewright.conflist"

  static func resources(_ context: HostContext) throws -> [StagedResource] {
    let spec = context.cluster.network
    guard context.isWorker, let files = spec.cni.files, let network = spec.podNetwork else {
      return []
    }
    let plugins: JSONValue = [
      "cniVersion": .string(try CNIPlugins.specification(context)),
      "name": "kubewright",
      "plugins": [
        try files.plugin(network, context),
        ["type": "portmap", "capabilities": ["portMappings": true], "snat": true],
      ],
    ]
    let file = File(
      path: configuration,
      text: plugins.json,
      mode: 0o600,
      reason: "Connects pods to the bridge \(network.bridge), with addresses of the node's "
        + "subnet."
    )
    return try CNIPlugins.resources(context) + [.init(.workers, .file(file))]
      + daemon(of: network, files, context)
  }

  static func renewable(_ context: HostContext) throws -> [StagedResource] {
    guard context.isWorker, let daemon = context.cluster.network.podNetwork?.daemon else {
      return []
    }
    let file = try kubeconfig(of: daemon.binary, context)
    var unit = Credentials(read: [file]).unit(daemon.unit)
    unit.waitsByRestarting = true
    return [file, .unit(unit)].staged(.workers)
  }

  private static func kubeconfig(of binary: String, _ context: HostContext) throws -> Resource {
    let type = context.cluster.network.cni
    return try context.kubeconfig(
      at: type.kubeconfig,
      server: context.nearestAPIServer,
      user: WorkerRBAC.user(of: context.host.name),
      leaf: .kubeletClient(host: context.host.name),
      reason: "Credentials of \(binary) for the API."
    )
  }

  private static func daemon(
    of network: PodNetwork,
    _ files: any PodNetworkFiles.Type,
    _ context: HostContext
  ) throws -> [StagedResource] {
    guard let daemon = network.daemon else { return [] }
    let type = context.cluster.network.cni
    let binary = try context.binary(
      daemon.binary,
      reason: "Connects the nodes' pod subnets."
    )
    let plugins = try network.plugins.map {
      try context.binary(
        $0,
        in: Layout.cniPlugins,
        reason: "The CNI plugin \($0), called for each pod."
      )
    }
    let kubeconfig = try kubeconfig(of: daemon.binary, context)
    let unit = Resource.file(
      UnitFile(
        name: daemon.unit,
        description: "\(type.rawValue) pod network",
        after: ["network.target"],
        command: ["\(Layout.binaries)/\(daemon.binary)"]
          + files.arguments(context, kubeconfig: type.kubeconfig),
        service: [("Environment", "NODE_NAME=\(context.host.name)")] + UnitFile.alwaysRestarted
          + [("LimitNOFILE", "65536")] + files.service(context)
      ).file(reason: "Starts \(daemon.binary), which reads the nodes' subnets from the API.")
    )
    let read = files.files(context)
    return (CertificateFiles.directories(context) + plugins).staged(.prepare) + read
      + [
        binary, kubeconfig, unit,
        .unit(
          Unit(
            name: daemon.unit,
            dependsOn: ([binary, kubeconfig] + read.map(\.resource) + [unit]).dependencies,
            // The daemon fails until the node has its subnet.
            waitsByRestarting: true,
            reason: "\(daemon.binary) runs, now and after a reboot."
          )
        ),
      ].staged(.workers) + files.watch(context)
  }

  static func objects(_ cluster: ClusterSpec) -> [ClusterObject] {
    let type = cluster.network.cni
    guard let daemon = cluster.network.podNetwork?.daemon, let files = type.files else { return [] }
    return [WorkerRBAC.role(type.rawValue, files.rules, binary: daemon.binary, in: cluster)]
  }
}
