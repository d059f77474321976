// SPDX-License-Identifier: Apache-2.0

package import Values

/// The versions and settings that node software supports.
extension Catalog {
  /// The first containerd that supports mirrors with a path in hosts.toml.
  ///
  /// Source: containerd remotes/docker/config/hosts.go of 1.5.18 and 1.6.0.
  package static let firstContainerdWithHosts = Minor(1, 6)

  /// Returns the version of the CNI specification for our configuration, based on the version of
  /// the CNI plugins.
  ///
  /// It is not the newest that the plugins support: containerd 1.4 and 1.5 (libcni 0.8) read
  /// results only up to 0.4.0, and every later runtime reads that too. Source:
  /// containernetworking/plugins v0.6.0, v0.8.5, v1.7.1 README; containerd v1.4.13, v1.6.20
  /// vendor.conf and go.mod.
  package func cniSpecification(plugins version: KubernetesVersion) -> String {
    version < KubernetesVersion(0, 8, 0) ? "0.3.1" : "0.4.0"
  }

  /// Whether a kubelet works with API servers of a newer minor.
  ///
  /// Source: kubernetes.io, version skew policy.
  package func kubelet(of minor: Minor, worksWith servers: Minor) -> Bool {
    servers.minor - minor.minor <= (minor < Minor(1, 25) ? 2 : 3)
  }

  /// Whether a kubelet may set `label` on its own node.
  ///
  /// From 1.16 on, the kubelet does not start with other labels in Kubernetes' own domains, and
  /// NodeRestriction rejects them at every minor. Source: pkg/kubelet/apis/well_known_labels.go.
  package func kubeletMaySet(label: String) -> Bool {
    guard let slash = label.firstIndex(of: "/") else { return true }
    let domain = label[..<slash]
    func lies(in parent: String) -> Bool { domain == parent || domain.hasSuffix(".\(parent)") }
    if lies(in: "node-restriction.kubernetes.io") { return false }
    if lies(in: "kubelet.kubernetes.io") || lies(in: "node.kubernetes.io") { return true }
    guard lies(in: "kubernetes.io") || lies(in: "k8s.io") else { return true }
    return Self.kubeletLabels.contains(label)
  }

  /// Whether users may set the label: a label that a kubelet may set, a role label, or a node
  /// restriction label.
  package func usersMaySet(label: String) -> Bool {
    kubeletMaySet(label: label) || label.hasPrefix("node-role.kubernetes.io/")
      || label == "kubernetes.io/role"
      || ".\(label)".contains(".node-restriction.kubernetes.io/")
  }

  private static let kubeletLabels: Set<String> = [
    "kubernetes.io/hostname", "kubernetes.io/os", "kubernetes.io/arch",
    "beta.kubernetes.io/os", "beta.kubernetes.io/arch", "beta.kubernetes.io/instance-type",
    "failure-domain.beta.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/region",
    "topology.kubernetes.io/zone", "topology.kubernetes.io/region",
  ]
}

/// The regional registry for EKS images (pause, kube-proxy, the VPC CNI).
package enum EKSRegistry {
  /// `602401143452.dkr.ecr.eu-west-1.amazonaws.com`; nil if AWS does not document it.
  package static func host(in region: String) -> String? {
    let partition = AWSPartition.of(region: region)
    guard let account = accounts[region] ?? (partition == .standard ? usualAccount : nil) else {
      return nil
    }
    return "\(account).dkr.ecr.\(region).\(partition.suffix)"
  }

  /// Source: Amazon EKS User Guide, "View Amazon container image registries for Amazon EKS add-ons".
  private static let usualAccount = "602401143452"

  /// Opt-in regions and other partitions have their own accounts.
  ///
  /// Same source; for the isolated partitions, aws/eks-hybrid, internal/aws/ecr.
  private static let accounts = [
    "af-south-1": "877085696533", "ap-east-1": "800184023465",
    "ap-east-2": "533267051163", "ap-south-2": "900889452093",
    "ap-southeast-3": "296578399912", "ap-southeast-4": "491585149902",
    "ap-southeast-5": "151610086707", "ap-southeast-6": "333609536671",
    "ap-southeast-7": "121268973566",
    "ca-west-1": "761377655185", "cn-north-1": "918309763551", "cn-northwest-1": "961992271922",
    "eu-central-2": "900612956339", "eu-isoe-west-1": "249663109785",
    "eu-south-1": "590381155156", "eu-south-2": "455263428931",
    "il-central-1": "066635153087", "me-central-1": "759879836304", "me-south-1": "558608220178",
    "mx-central-1": "730335286997",
    "us-gov-east-1": "151742754352", "us-gov-west-1": "013241004608",
    "us-iso-east-1": "725322719131", "us-iso-west-1": "608367168043",
    "us-isob-east-1": "187977181151", "us-isof-south-1": "676585237158",
  ]
}
