// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Values

/// Lets a worker forward the traffic of a pod network that Kubewright does not run itself.
///
/// Docker and firewalls block that traffic. The rules admit it, and leave other traffic to them.
/// Without `network.podFirewall`, the worker forwards everything.
enum PodForwarding {
  /// The bridges of other containers and of virtual machines.
  private static let otherBridges: [String] = [
    "docker+", "br-+", "podman+", "cni-podman+", "nerdctl+", "virbr+", "lxdbr+", "incusbr+",
  ]

  static func applies(_ context: HostContext) -> Bool {
    context.isWorker && context.cluster.network.podNetwork == nil
  }

  static func hasRules(_ context: HostContext) -> Bool {
    applies(context) && context.cluster.network.hasPodFirewall
  }

  /// Returns the rules that accept traffic, for the one IP family of `context`.
  static func rules(_ context: HostContext) -> [FilterRule] {
    guard hasRules(context) else { return applies(context) ? [FilterRule(verdict: .accept)] : [] }
    var rules: [FilterRule] = addressRules(context)
    for name in context.cluster.network.podInterfaces {
      rules.append(FilterRule(interface: name, verdict: .accept))
      // On EKS, security groups decide who may connect to a pod.
      rules.append(FilterRule(exit: name, isFollowUp: !context.cluster.isEKS, verdict: .accept))
    }
    // A node port may lead to a pod on another node.
    return rules + [FilterRule(redirection: .any, verdict: .accept)]
  }

  /// Returns the rules for a policy of firewalld, which can match no interface.
  ///
  /// There are none on EKS, where pods have addresses of the VPC like other machines.
  static func addressRules(_ context: HostContext) -> [FilterRule] {
    guard hasRules(context), !context.cluster.isEKS else { return [] }
    let pods: CIDR = context.cluster.network.podCIDR
    return [
      FilterRule(source: pods, verdict: .accept), FilterRule(destination: pods, verdict: .accept),
    ]
  }

  /// Returns the rules that drop other machines' traffic, if firewalld's policy must accept all.
  private static func closingRules(_ context: HostContext) -> [FilterRule] {
    guard Firewalld.method(context.facts) == .policies, addressRules(context).isEmpty else {
      return []
    }
    var rules: [FilterRule] = []
    for name in otherBridges { rules.append(FilterRule(interface: name, verdict: .leave)) }
    return rules + [FilterRule(isFollowUp: true, verdict: .leave), FilterRule(verdict: .drop)]
  }

  /// Returns the network script's functions, for the one IP family of `context`.
  static func functions(_ context: HostContext) -> String {
    let all: [FilterRule] = hasRules(context) ? rules(context) + closingRules(context) : []
    let lines: String = all.map { "KUBEWRIGHT-FORWARD \($0.iptables)\n" }.joined()
    return """
      forward_rules() {
        cat <<'EOF'
      \(lines)EOF
      }

      \(Shell.library(PackageResources.forward_policy_sh))

      """
  }
}

extension NetworkSpec {
  /// The interfaces of pods, which may send from addresses outside `podCIDR`: link-local ones, or
  /// those of further pools.
  ///
  /// For `none`, these are the interfaces of the VPC CNI, Cilium, Calico and the plugin `bridge`.
  var podInterfaces: [String] {
    let cilium: [String] = ["lxc+", "cilium_+"]
    let calico: [String] = ["cali+", "vxlan.calico", "vxlan-v6.calico"]
    switch cni {
    case .cilium: return cilium
    case .calico: return calico
    case .none: return ["eni+", "vlan.eth.+", "v4if+", "v6if+", "cni0"] + cilium + calico
    case .bridge, .vxlan, .flannel: return podNetwork.map { [$0.bridge] } ?? []
    }
  }
}
