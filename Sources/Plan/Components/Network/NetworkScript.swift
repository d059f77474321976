// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Spec
import Values

/// The POSIX sh script of `PodRoutes`.
///
/// The script is idempotent: it changes rules in one transaction and removes obsolete routes.
struct NetworkScript {
  let text: String

  static let filterChains = ["KUBEWRIGHT-FORWARD", "KUBEWRIGHT-INPUT"]
  static let masqueradeChain = "KUBEWRIGHT-MASQ"

  /// Marks Kubewright's rules in configuration that is shared with other tools.
  static let mark = "kubewright"

  /// Whether the script can check for rules and routes that other tools may have removed.
  static func checks(_ context: HostContext) -> Bool {
    checksRoutes(context) || !filters(context).isEmpty || WireGuardLeakFilter.applies(context)
      || PodFirewall.hasRules(context) || PodForwarding.hasRules(context)
  }

  private static func checksRoutes(_ context: HostContext) -> Bool {
    context.cluster.network.routesPods || KubeProxy.runs(context)
  }

  init(_ context: HostContext) throws {
    let families = context.byFamily
    let filters = Self.filters(families[0])
    // In start order.
    var filtering: [String] = context.needsNodeList ? ["nodes"] : []
    if PodFirewall.applies(context) { filtering.append("pod_firewall") }
    if !filters.isEmpty { filtering.append("filters") }
    if WireGuardLeakFilter.applies(context) { filtering.insert("fallback", at: 0) }
    if families.count == 1, context.needsNodeList { filtering.append("other_family") }
    if KubeRouter.runs(context) { filtering.append("router") }
    if SwitchFilter.applies(context) { filtering.append("order") }
    if PodTunnels.applies(context) { filtering.append("tunnels") }
    // `stop` keeps the rules during a shutdown, because tunnels and pods run longer than this unit.
    let exitAtShutdown: String =
      context.facts.systemdVersion < SystemdRelease.minimum
      ? "    case $(systemctl show -p Job shutdown.target) in Job=[1-9]*) exit 0 ;; esac\n"
      : "    [ \"$(systemctl is-system-running 2>/dev/null)\" != stopping ] || exit 0\n"
    let staying: String = PodRoutes.guardsPods(context) ? exitAtShutdown : ""
    let guarding = KubeRouter.runs(context) ? "  guard) guard ;;\n" : ""
    var checked: [String] = filtering.map { "check_\($0)" }
    if PodForwarding.hasRules(context) { checked.append("check_forwarding") }
    if Self.checksRoutes(context) { checked.append("check_routes") }
    let parts = (PodForwarding.applies(context) ? ["forwarding"] : []) + filtering + ["routes"]
    let started: [String] = SwitchFilter.retrying(
      ((Self.repairsProxy(families[0]) ? ["proxy"] : []) + parts).map { "start_\($0)" }
    )
    let functions = families.map { Self.functions($0, isOnly: families.count == 1) }
    text = """
      #!/bin/sh
      # Written by kubewright: this host's pod routes and filter rules.
      #   start  makes them so, and takes away what is no longer wanted
      #   stop   takes all of them away
      \(checked.isEmpty ? "" : "#   check  says what of them is in force no longer\n#   mend   starts again if something is not\n")\
      set -eu

      \(ProxyRetry.functions(context))\
      \(functions.count == 1 ? functions[0] : Self.choice(functions))
      case ${1-} in
        start)
      \(started.map { "    \($0)" }.joined(separator: "\n"))
          ;;
        stop)
      \(staying)\(parts.reversed().map { "    stop_\($0)" }.joined(separator: "\n"))
          ;;
      \(checked.isEmpty ? "" : "  check)\n    \(checked.joined(separator: " && "))\n    ;;\n"
        + Self.repairScript(context))\
      \(guarding)\
      \(ProxyRetry.scriptCase(context))\
        *)
          echo "usage: $0 start|stop\(checked.isEmpty ? "" : "|check|mend")" >&2
          exit 64
          ;;
      esac

      """
  }

  /// Returns the script's `mend` case, which the timer runs, and which also admits new tunnel
  /// peers.
  private static func repairScript(_ context: HostContext) -> String {
    let retry: String = ProxyRetry.applies(context) ? "\"$0\" \(ProxyRetry.verb); " : ""
    let repair: String = "  mend) \(retry)\"$0\" check || exec \"$0\" start"
    // The peers of `vxlan` come from the list of nodes.
    guard !PodTunnels.applies(context),
      context.portsToOpen.contains(where: { $0.clients == .tunnelEnds })
    else {
      return "\(repair) ;;\n"
    }
    let families: [String] = context.byFamily.count == 1 ? [""] : [" first", " second"]
    let calls: String = families.map { "; \"$0\" peers\($0)" }.joined()
    return "\(repair)\(calls) ;;\n  peers) start_nodes ;;\n"
  }

  /// The functions for one IP family.
  private static func functions(_ context: HostContext, isOnly: Bool) -> String {
    let filters = filters(context).map { filter in
      var filter = filter
      let first = filter.parent == "FORWARD" ? PortLimits.forwardingRules(context) : []
      let last = filter.parent == "INPUT" ? redirections(context) : []
      filter.rules = first + filter.rules.flatMap { PortLimits.rules(for: $0, context) } + last
      return filter
    }
    var filtering: [String] =
      filters.isEmpty ? [] : [filterFunctions(filters + WireGuardLeakFilter.filters(context))]
    if !filters.isEmpty || context.isWorker {
      filtering.insert(Shell.library(PackageResources.filter_rules_sh) + "\n", at: 0)
    }
    if PodFirewall.applies(context) { filtering.append(PodFirewall.functions(context)) }
    if WireGuardLeakFilter.applies(context) {
      filtering.append(WireGuardLeakFilter.functions(context))
    }
    if SwitchFilter.applies(context) { filtering.append(SwitchFilter.functions(for: filters)) }
    if PodTunnels.applies(context) { filtering.append(PodTunnels.functions(context)) }
    if KubeRouter.runs(context) { filtering.append(KubeRouter.functions(beside: filters, context)) }
    // Each IP family has its own FORWARD policy, so its previous value is recorded separately.
    let record =
      isOnly || !context.cluster.network.isIPv6 ? "" : "was_dropped=$was_dropped-ipv6\n"
    var all: [String] = [binaries(context) + "\n" + routes(context, isOnly: isOnly)] + filtering
    if repairsProxy(context) { all.append(Shell.library(PackageResources.mend_proxy_sh) + "\n") }
    if context.needsNodeList { all.append(nodeFunctions(context)) }
    if PodForwarding.applies(context) { all.append(PodForwarding.functions(context) + record) }
    // These come last, because shellcheck takes their `iptables` for that of later functions.
    if isOnly, context.needsNodeList { all.append(PortLimits.otherFamilyFunctions(context)) }
    return all.joined(separator: "\n")
  }

  /// Returns the rules for kube-proxy's mode `userspace`, which redirects Service traffic to random
  /// ports of the node.
  private static func redirections(_ context: HostContext) -> [FilterRule] {
    let network: NetworkSpec = context.cluster.network
    guard KubeProxy.runs(context), network.proxyMode == .userspace, context.facts.filtersInput
    else { return [] }
    return [.init(redirection: .to(network.serviceCIDR), verdict: .accept)]
      + context.cluster.freeNodePorts.map { .init(redirection: .at($0), verdict: .accept) }
  }

  private static func repairsProxy(_ context: HostContext) -> Bool {
    KubeProxy.runs(context) && !filters(context).isEmpty
  }

  /// Returns a `case` that reruns the script for each IP family, whose functions share their names.
  private static func choice(_ functions: [String]) -> String {
    """
    case ${1-}-${2-} in
      start- | stop- | check-)
        "$0" "$1" first
        exec "$0" "$1" second
        ;;
      *-first)
    \(functions[0])
        ;;
      *-second)
    \(functions[1])
        ;;
    esac

    """
  }

  /// Returns the commands for the cluster's IP family.
  private static func binaries(_ context: HostContext) -> String {
    context.cluster.network.isIPv6
      ? "ip='ip -6' iptables=ip6tables" : "ip='ip -4' iptables=iptables"
  }

  private static let multicast = (
    v4: CIDR(base: IPAddress(raw: 0xE000_0000), prefix: 4),
    v6: CIDR(base: IPAddress(groups: [0xFF00]), prefix: 8)
  )

  // MARK: Routes

  /// Waits for the host's address, which only hosts that set routes from that address need.
  private static func awaiting(_ context: HostContext) -> String {
    guard context.cluster.network.routesPods else { return "await_address() { :; }\n" }
    return """
      # At boot the address may come late.
      await_address() {
        n=0
        while ! $ip addr show | grep -qF ' \(context.host.nodeIP)/'; do
          n=$((n + 1))
          [ "$n" -lt 300 ] || { echo "the address \(context.host.nodeIP) is not on this host" >&2; return 1; }
          sleep 1
        done
      }

      """
  }

  private static func routes(_ context: HostContext, isOnly: Bool) -> String {
    let list = Layout.podRoutes
    // Skip the host's own subnet: it is routed to the bridge, and old kernels would replace that
    // route.
    let own = "grep -v ' \(context.host.nodeIP)$'"
    // With two families, the list has the subnets of both.
    let ofFamily = "grep -\(context.cluster.network.isIPv6 ? "" : "v")F : \(list)"
    let others =
      !context.cluster.network.routesPods
      ? ":" : (isOnly ? "\(own) \(list)" : "\(ofFamily) | \(own)") + " || test -r \(list)"
    let services = KubeProxy.runs(context) ? context.cluster.network.serviceCIDR.description : "''"
    return """
      node=\(context.host.nodeIP) services=\(services)

      # SUBNET NODE, a line for each other node.
      routes() { \(others); }

      \(awaiting(context))
      \(Shell.library(PackageResources.start_routes_sh))

      \(Shell.library(PackageResources.check_routes_sh))

      \(Shell.library(PackageResources.stop_routes_sh))

      """
  }

  // MARK: Filters

  /// Returns the rules of each Kubewright chain.
  static func filters(_ context: HostContext) -> [FilterTable] {
    let pods = context.cluster.network.podCIDR
    var filters: [FilterTable] = []
    let isOurs = context.cluster.network.podNetwork != nil
    if context.isWorker, isOurs {
      let members = context.shared.members.filter { $0.family == pods.family }.map {
        FilterRule(
          source: pods,
          destination: CIDR(only: $0),
          port: .etcd,
          verdict: .drop
        )
      }
      filters.append(
        FilterTable(
          table: "filter",
          parent: "FORWARD",
          chain: "KUBEWRIGHT-FORWARD",
          rules: members + [
            FilterRule(source: pods, verdict: .accept),
            FilterRule(destination: pods, verdict: .accept),
          ]
        )
      )
      filters.append(
        FilterTable(
          table: "nat",
          parent: "POSTROUTING",
          chain: masqueradeChain,
          rules: [
            FilterRule(source: pods, destination: pods, verdict: .leave),
            FilterRule(
              source: pods,
              destination: context.cluster.network.isIPv6 ? multicast.v6 : multicast.v4,
              verdict: .leave
            ),
            FilterRule(source: pods, verdict: .masquerade),
          ]
        )
      )
    }
    // A member that is being removed stays protected from pods. On a host with ports to open, the
    // rules change in the first stage, long before that member stops.
    let runsEtcd =
      context.isEtcd
      || !context.portsToOpen.isEmpty && context.host.servedRoles(by: context.facts).contains(.etcd)
    let guarded =
      runsEtcd && isOurs ? [FilterRule(source: pods, port: .etcd, verdict: .drop)] : []
    let peers = context.facts.filtersInput ? VirtualIP.peers(context) : []
    let opened =
      context.portsToOpen.map { FilterRule(port: $0, verdict: .accept) }
      + peers.filter { $0.family == pods.family }
      .map { FilterRule(source: CIDR(only: $0), isVRRP: true, verdict: .accept) }
    if !(guarded + opened).isEmpty || context.needsNodeList {
      filters.append(
        FilterTable(
          table: "filter",
          parent: "INPUT",
          chain: "KUBEWRIGHT-INPUT",
          rules: guarded + opened
        )
      )
    }
    return filters
  }
}
