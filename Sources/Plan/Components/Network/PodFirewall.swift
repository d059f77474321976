// SPDX-License-Identifier: Apache-2.0

package import Facts
package import Spec
import Values

/// Keeps machines outside the cluster away from pods, and pods away from a cloud's metadata.
///
/// The rules are in the mangle table, because kube-proxy and kube-router accept packets early in
/// the filter table. In PREROUTING, packets for published ports are not translated yet, so the
/// rules do not affect them.
enum PodFirewall {
  /// The addresses of metadata services.
  ///
  /// Source: canonical/cloud-init, cloudinit/sources; it lacks Google's address for IPv6.
  private static let metadata: [IPAddress] = [
    "169.254.169.254",  // most clouds
    "100.100.100.200",  // Alibaba
    "168.63.129.16",  // Azure's WireServer
    "169.254.42.42", "fd00:42::42",  // Scaleway
    "fd00:ec2::254",  // AWS
    "fd20:ce::254",  // Google
    "fd00:c1::a9fe:a9fe",  // Oracle
    "fd00:a9fe:a9fe::1",  // Akamai
  ].compactMap { (text: String) in IPAddress(text) }

  /// Whether the network script manages the chains, which includes removing them.
  ///
  /// On EKS, pods have addresses of the VPC, and its security groups and hop limit apply.
  static func applies(_ context: HostContext) -> Bool {
    context.isWorker && !context.cluster.isEKS
  }

  static func limitsSources(_ context: HostContext) -> Bool {
    context.isWorker && context.cluster.limitsPodSources(onSwitch: context.isEOS)
  }

  static func hasRules(_ context: HostContext) -> Bool {
    limitsSources(context) || blocksMetadata(context)
  }

  private static func blocksMetadata(_ context: HostContext) -> Bool {
    applies(context) && !context.cluster.network.allowsCloudMetadata
  }

  /// Returns the network script's functions, for the one IP family of `context`.
  static func functions(_ context: HostContext) -> String {
    let network: NetworkSpec = context.cluster.network
    var lines: [String] = []
    if limitsSources(context) { lines += sourceRules(network).map { "KUBEWRIGHT-PODS \($0)\n" } }
    if blocksMetadata(context) {
      lines += metadataRules(network).map { "KUBEWRIGHT-METADATA \($0)\n" }
    }
    return """
      pod_rules() {
        cat <<'EOF'
      \(lines.joined())EOF
      }

      \(Shell.library(PackageResources.pod_firewall_sh))

      """
  }

  private static func sourceRules(_ network: NetworkSpec) -> [String] {
    let trusted: [CIDR] = network.trustedSources.filter { $0.family == network.podCIDR.family }
    var rules: [String] = [FilterRule(isFollowUp: true, verdict: .leave).iptables]
    for name in ["lo"] + network.podInterfaces { rules.append("-i \(name) -j RETURN") }
    for source in [network.podCIDR] + trusted { rules.append("-s \(source) -j RETURN") }
    for target in [network.podCIDR, network.serviceCIDR] {
      rules.append("-d \(target) -j KUBEWRIGHT-SOURCES")
    }
    return rules
  }

  /// Returns rules that spare DNS, NTP and replies to health checks, which use the same addresses.
  private static func metadataRules(_ network: NetworkSpec) -> [String] {
    let pods: CIDR = network.podCIDR
    var rules: [String] = [FilterRule(isReply: true, verdict: .leave).iptables]
    for address in metadata where address.family == pods.family && !pods.contains(address) {
      rules.append("-s \(pods) -d \(CIDR(only: address)) -p tcp ! --dport 53 -j DROP")
    }
    return rules
  }
}

extension ClusterSpec {
  /// Whether a worker drops packets from outside the cluster for pods and cluster IPs.
  ///
  /// With `bridge`, switches are the routers of the pod subnets, which others reach on purpose.
  fileprivate func limitsPodSources(onSwitch: Bool) -> Bool {
    limitsPodSources && !(onSwitch && network.routesPods)
  }

  /// Returns the settings that `host` would need to work without the table mangle.
  package func settingsWithoutMangle(for host: HostSpec, _ facts: HostFacts) -> [String] {
    guard host.roles.contains(.worker), !isEKS else { return [] }
    var settings: [String] = []
    if limitsPodSources(onSwitch: host.profile(by: facts) == .eos) {
      settings.append("network.podFirewall: false")
    }
    if !network.allowsCloudMetadata { settings.append("network.allowCloudMetadata: true") }
    if network.policy == .kubeRouter { settings.append("network.policy: none") }
    return settings
  }
}
