// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Values

/// The HTTP proxy for packages and images: one environment file, which sh and systemd both read.
///
/// Only the container runtime and the package manager, when Kubewright runs it, get these
/// variables. Kubernetes components and the pods do not.
enum HTTPProxy: Component {
  static func resources(_ context: HostContext) throws -> [StagedResource] {
    try variables(context).staged(.prepare)
  }

  /// Returns the files that make the host's runtime use the proxy; none without one.
  static func runtimeFiles(_ context: HostContext) throws -> [Resource] {
    guard context.cluster.network.httpProxy != nil else { return [] }
    // `EnvironmentFile` hides a proxy password, whereas any user can read `Environment` values. The
    // dash makes the file optional, because it is removed before this drop-in.
    let dropIn = File(
      path: "\(UnitFile.directory)/\(context.host.runtime.engine.unit).d/82-kubewright-proxy.conf",
      text: "# Written by kubewright.\n[Service]\nEnvironmentFile=-\(Package.proxySettings)\n",
      reason: "The runtime pulls images through the proxy."
    )
    return try variables(context) + [.file(dropIn)]
  }

  private static func variables(_ context: HostContext) throws -> [Resource] {
    guard let proxy = context.cluster.network.httpProxy else { return [] }
    var url = proxy.url
    if let login = proxy.login, let start = url.firstRange(of: "://")?.upperBound {
      var password = UserText.utf8(try context.userFiles.bytes(of: login.passwordFile))
      while password.last == 0x0A || password.last == 0x0D { password.removeLast() }
      // `~` is encoded too: a changed byte would restart the runtime.
      let parts = [Array(login.username.utf8), password].map { $0.percentEncoded(keeping: "-._") }
      url.insert(contentsOf: parts.joined(separator: ":") + "@", at: start)
    }
    let direct = exceptions(context) + serverExceptions(context) + proxy.noProxy
    let text = [
      ("http_proxy", url), ("https_proxy", url), ("no_proxy", direct.joined(separator: ",")),
    ]
    .map { "\($0)='\($1)'\n\($0.uppercased())='\($1)'\n" }.joined()
    return [
      .file(
        File(
          path: Package.proxySettings,
          content: proxy.login == nil ? .open(Array(text.utf8)) : .secret(Sensitive(text)),
          mode: 0o600,
          reason: "The proxy for the package manager and the container runtime."
        )
      )
    ]
  }

  /// Returns the destinations that the runtime and its CNI plugins reach without the proxy.
  ///
  /// It names the host's subnet and not each host, so that adding a worker does not restart any
  /// runtime.
  private static func exceptions(_ context: HostContext) -> [String] {
    let cluster = context.cluster
    let network = context.cluster.network
    let subnets = context.host.nodeIPs.all.map { address in
      context.facts.subnets?.first { $0.contains(address) } ?? CIDR(only: address)
    }
    // EKS has its own networks, and the networks of the spec have no effect.
    let inside = context.eks == nil ? network.podCIDRs.all + network.serviceCIDRs.all : []
    let servers = cluster.hosts(with: .controlPlane).map(\.nodeIP)
      .filter { address in !subnets.contains { $0.contains(address) } }
    return ["localhost", "127.0.0.1", "::1", "169.254.169.254", ".svc", ".\(network.dnsDomain)"]
      + (subnets + inside).map(\.description) + servers.map(\.description)
      + [cluster.controlPlane.endpoint?.host].compactMap(\.self)
  }

  /// Returns the API server's proxy exceptions, in case a user's drop-in sets the proxy variables.
  private static func serverExceptions(_ context: HostContext) -> [String] {
    let dropIns = "\(UnitFile.directory)/\(APIServer.name).service.d/"
    guard context.host.system.files.contains(where: { $0.path.hasPrefix(dropIns) }),
      let name = EtcdServers.usedName(on: context.host, in: context.cluster)
    else { return [] }
    return [name]
  }
}
