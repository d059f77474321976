// SPDX-License-Identifier: Apache-2.0

package import Facts
package import Spec

extension HostSpec {
  /// Returns the profile of the spec, or else the one that the facts show.
  package func profile(by facts: HostFacts) -> Profile {
    profile ?? (facts.isEOS ? .eos : .generic)
  }

  /// Whether the host loses its disk at each boot, except flash.
  ///
  /// Without facts, only the profile of the spec counts.
  package func losesDisk(by facts: HostFacts?) -> Bool {
    (facts.map(profile(by:)) ?? profile) == .eos
  }

  /// Returns the tools that a host must already have if Kubewright installs no packages, each with
  /// its reason.
  package func requiredPrograms(
    in cluster: ClusterSpec,
    on facts: HostFacts
  ) -> [(program: String, need: String)] {
    let network = cluster.network
    var programs: [(program: String, need: String)] = []
    if network.podNetwork != nil || roles.contains(.worker) || facts.filtersInput {
      programs.append(("ip", "the network script calls it"))
      programs.append(("iptables", "the network script calls it"))
    }
    if roles.contains(.etcd) { programs.append(("useradd", "etcd runs as a dedicated user")) }
    guard roles.contains(.worker) else { return programs }
    switch network.proxyMode {
    case .userspace, .iptables: programs.append(("iptables", "kube-proxy calls it"))
    case .ipvs:
      programs += [("iptables", "kube-proxy calls it"), ("ipset", "its mode ipvs calls it")]
    case .nftables: programs.append(("nft", "kube-proxy's mode nftables calls it"))
    case .none: break
    }
    if network.cni == .vxlan { programs.append(("bridge", "it sets up the tunnels of pods")) }
    if runtime.engine == .docker { programs.append(("docker", "it runs the containers")) }
    return programs
  }
}
