// SPDX-License-Identifier: Apache-2.0

import Facts
import PKI
import Resources
import Spec
import Values

/// kube-router in its firewall mode, which enforces NetworkPolicy with iptables and ipsets.
///
/// Source: cloudnativelabs/kube-router v2.11.1, pkg/cmd/kube-router.go and pkg/controllers/netpol.
package enum KubeRouter: Component {
  static let name = PolicyEngine.kubeRouter.rawValue
  package static let unit = "\(name).service"
  static let kubeconfig = "\(Layout.kubernetes)/\(name).conf"

  static func runs(_ context: HostContext) -> Bool {
    context.isWorker && context.cluster.network.policy == .kubeRouter
  }

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard runs(context) else { return [] }
    let credentials = try credentials(context)
    let binary = try context.binary(name, reason: "Enforces NetworkPolicy.")
    let file = Resource.file(unitFile(context).file(reason: "Starts kube-router as a firewall."))
    let service = Unit(
      name: unit,
      dependsOn: ([binary, file] + credentials.read).dependencies,
      follows: credentials.followed.dependencies,
      // kube-router fails until the node has registered.
      waitsByRestarting: true,
      reason: "kube-router runs, now and after a reboot."
    )
    // Resources are removed in reverse order, so the rules are removed after kube-router stops.
    let own: [Resource] = [.footprint(footprint), binary] + credentials.files
    return CertificateFiles.directories(context).staged(.prepare)
      + (own + inputWatcher(context) + [file, Resource.unit(service)]).staged(.workers)
  }

  private static let inputUnit: String = "kubewright-router-input.service"

  /// Returns a service that keeps kube-router from accepting pods' packets before the host's
  /// firewall has seen them.
  private static func inputWatcher(_ context: HostContext) -> [Resource] {
    let network: NetworkSpec = context.cluster.network
    guard network.hasPodFirewall else { return [] }
    let reason = "The host's firewall applies to its own pods, despite kube-router."
    let path = "/usr/local/libexec/kubewright-router-input"
    let tools: [String] = network.byFamily.map { $0.isIPv6 ? "ip6tables" : "iptables" }
    let arguments: [String] = [String(context.cluster.controlPlane.port)] + tools
    let stop: String = ([path, "stop"] + arguments).joined(separator: " ")
    let unit = UnitFile(
      name: inputUnit,
      description: "The host's firewall for packets that kube-router allows",
      after: [PodRoutes.unit],
      command: [path, context.facts.filtersInput ? "guard" : "watch"] + arguments,
      service: UnitFile.alwaysRestarted + [("ExecStopPost", stop)]
    )
    let text = String(decoding: PackageResources.router_input_sh, as: UTF8.self)
    let files: [Resource] = [
      .file(File(path: path, text: text, mode: 0o755, reason: reason)),
      .file(unit.file(reason: reason)),
    ]
    return files + [.unit(Unit(name: unit.name, dependsOn: files.dependencies, reason: reason))]
  }

  package static func renewable(_ context: HostContext) throws -> [StagedResource] {
    guard runs(context) else { return [] }
    let credentials = try credentials(context)
    var service = credentials.unit(unit)
    service.waitsByRestarting = true
    return (credentials.files + [Resource.unit(service)]).staged(.workers)
  }

  private static func credentials(_ context: HostContext) throws -> Credentials {
    try context.access(
      at: kubeconfig,
      server: context.nearestAPIServer,
      user: WorkerRBAC.user(of: context.host.name),
      leaf: .kubeletClient(host: context.host.name),
      reason: "Credentials of kube-router for the API."
    )
  }

  /// The chains and ipsets to delete when kube-router is removed.
  ///
  /// Its own `--cleanup-config` is not used, because that also deletes kube-proxy's IPVS services.
  private static var footprint: Footprint {
    var result = Footprint(
      name: name,
      chainPrefixes: ["KUBE-ROUTER-", "KUBE-POD-FW-", "KUBE-NWPLCY-", "KUBEWRIGHT-GUARD-"],
      reason: "kube-router's rules go when it is removed."
    )
    result.ipsetPrefixes = ["KUBE-SRC-", "KUBE-DST-", "inet6:KUBE-SRC-", "inet6:KUBE-DST-"]
    return result
  }

  private static func unitFile(_ context: HostContext) -> UnitFile {
    let network = context.cluster.network
    let ports = network.nodePorts
    let command: [String] = [
      "\(Layout.binaries)/\(name)", "--run-firewall=true", "--run-router=false",
      "--run-service-proxy=false", "--enable-cni=false", "--kubeconfig=\(kubeconfig)",
      "--hostname-override=\(context.host.name)",
      "--enable-ipv4=\(!network.isIPv6 || network.isDualStack)", "--enable-ipv6=\(network.hasIPv6)",
      "--service-cluster-ip-range=\(network.serviceCIDRs.description)",
      // kube-router rejects a range of one port.
      "--service-node-port-range=\(min(ports.lowerBound, ports.upperBound - 1))-\(ports.upperBound)",
      // Each sync moves its chains ahead of those that other programs have inserted since.
      "--iptables-sync-period=1m",
      // These ports have no authentication.
      "--health-port=0", "--metrics-port=0",
    ]
    var service = UnitFile.alwaysRestarted
    service += [("NoNewPrivileges", "true"), ("ProtectHome", "true"), ("PrivateTmp", "true")]
    for family in network.isDualStack ? [" first", " second"] : [""] {
      service.append(("ExecStartPre", "\(Layout.networkScript) guard\(family)"))
    }
    var after: [String] = ["network.target", PodRoutes.unit, "\(KubeProxy.name).service"]
    // This also restarts kube-router when that service is removed, which restores its own rule.
    if network.hasPodFirewall { after.append(inputUnit) }
    return UnitFile(
      name: unit,
      description: "Firewall for NetworkPolicy",
      after: after,
      command: command,
      service: service
    )
  }

  /// Returns the network script's functions for a host with `filters`, in one IP family.
  ///
  /// kube-router accepts packets from the node's pods before they reach Kubewright's filter chains.
  /// So the rules that drop pod traffic are repeated in the mangle table, which is evaluated
  /// earlier.
  static func functions(beside filters: [FilterTable], _ context: HostContext) -> String {
    let pods = context.cluster.network.podCIDR
    var lines: [String] = []
    for filter in filters {
      for var rule in filter.rules where rule.verdict == .drop {
        guard rule.source == pods || rule.port?.clients == .tunnelEnds else { continue }
        rule.source = pods
        lines.append("KUBEWRIGHT-GUARD-\(filter.parent) \(rule.iptables)\n")
      }
    }
    return """
      guards() {
        cat <<'EOF'
      \(lines.joined())EOF
      }

      \(Shell.library(PackageResources.router_rules_sh))

      """
  }

  static func objects(_ cluster: ClusterSpec) -> [ClusterObject] {
    guard cluster.network.policy == .kubeRouter else { return [] }
    let verbs: JSONValue = ["list", "watch"]
    // kube-router starts only when it has listed all of these, although the firewall needs no
    // services.
    let rules: [JSONValue] = [
      ["apiGroups": [""], "resources": ["namespaces", "pods", "services"], "verbs": verbs],
      ["apiGroups": [""], "resources": ["nodes"], "verbs": ["get", "list", "watch"]],
      ["apiGroups": ["discovery.k8s.io"], "resources": ["endpointslices"], "verbs": verbs],
      ["apiGroups": ["networking.k8s.io"], "resources": ["networkpolicies"], "verbs": verbs],
    ]
    return [WorkerRBAC.role(name, rules, binary: name, in: cluster)]
  }
}
