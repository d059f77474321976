// SPDX-License-Identifier: Apache-2.0

package import Facts
package import Spec

extension HostSpec {
  /// Returns the profile set in the spec, or else the one detected from the facts.
  package func profile(by facts: HostFacts) -> Profile {
    profile ?? (facts.isEOS ? .eos : .generic)
  }

  /// Whether the host loses all files outside flash at each boot.
  ///
  /// Without facts, only the profile of the spec counts.
  package func losesDisk(by facts: HostFacts?) -> Bool {
    (facts.map(profile(by:)) ?? profile) == .eos
  }

  /// Returns the tools that a host must already have if Kubewright installs no packages, each with
  /// its reason.
  package func requiredBinaries(
    in cluster: ClusterSpec,
    on facts: HostFacts
  ) -> [(binary: String, need: String)] {
    let network = cluster.network
    var binaries: [(binary: String, need: String)] = []
    if network.podNetwork != nil || roles.contains(.worker) || facts.filtersInput {
      binaries.append(("ip", "the network script calls it"))
      binaries.append(("iptables", "the network script calls it"))
    }
    if roles.contains(.etcd) { binaries.append(("useradd", "etcd runs as a dedicated user")) }
    guard roles.contains(.worker) else { return binaries }
    switch network.proxyMode {
    case .userspace, .iptables: binaries.append(("iptables", "kube-proxy calls it"))
    case .ipvs:
      binaries += [("iptables", "kube-proxy calls it"), ("ipset", "its mode ipvs calls it")]
    case .nftables: binaries.append(("nft", "kube-proxy's mode nftables calls it"))
    case .none: break
    }
    if network.cni == .vxlan { binaries.append(("bridge", "it sets up the tunnels of pods")) }
    if runtime.engine == .docker { binaries.append(("docker", "it runs the containers")) }
    return binaries
  }
}
