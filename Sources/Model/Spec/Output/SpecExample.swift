// SPDX-License-Identifier: Apache-2.0

package import Values

/// Example specs for `kubewright init`.
package enum SpecExample {
  /// The names of the examples; the first is the default.
  package static let names = all.map(\.name)

  /// Returns a commented, valid cluster.yaml that installs `release`; nil if there is no
  /// example of that name.
  package static func text(named name: String, release: KubernetesVersion) -> String? {
    guard let example = all.first(where: { $0.name == name }) else { return nil }
    var spec = example.spec
    spec.kubernetes.version = release
    spec.network.policy = spec.defaultPolicy
    return ExampleWriter.text(of: spec, introduction: example.introduction)
  }

  private struct Example: Sendable {
    let name: String
    let introduction: String
    let spec: ClusterSpec
  }

  private static let all = [
    Example(
      name: "three-hosts",
      introduction: "Three hosts with all roles: any one of them may fail.",
      spec: spec(
        hosts: (1...3).map { number in
          HostSpec(
            name: "node-\(number)",
            ssh: SSHSpec(address: "192.0.2.1\(number)", user: "admin"),
            nodeIP: IPAddress(raw: 0xC000_020A + UInt32(number)),
            roles: Set(Role.allCases)
          )
        }
      )
    ),
    Example(
      name: "eks-worker",
      introduction:
        "A worker of an Amazon EKS cluster. Kubewright looks up missing details in AWS.",
      spec: eksWorker
    ),
    Example(
      name: "eks-hybrid",
      introduction:
        "A machine outside AWS that joins an Amazon EKS cluster as a hybrid node. Put "
        + "aws_signing_helper into the directory programs, as amd64/aws_signing_helper.",
      spec: eksHybrid
    ),
    Example(
      name: "single-host",
      introduction: "One host with all roles: this machine. Replace 192.0.2.11 with its own "
        + "address.",
      spec: spec(
        hosts: [
          HostSpec(
            name: "node-1",
            ssh: nil,
            nodeIP: IPAddress(raw: 0xC000_020B),
            roles: Set(Role.allCases)
          )
        ]
      )
    ),
  ]

  /// A worker that joins an EKS cluster.
  private static let eksWorker: ClusterSpec = {
    var spec = Self.spec(
      hosts: [
        HostSpec(
          name: "worker-1",
          ssh: SSHSpec(address: "192.0.2.11", user: "ec2-user"),
          nodeIP: .unspecified,
          roles: [.worker],
          labels: ["runtime": "containerd"]
        )
      ]
    )
    spec.controlPlane = ControlPlaneSpec(eks: EKSSpec(cluster: "production", region: "eu-west-1"))
    spec.network.cni = .none
    return spec
  }()

  /// A machine outside AWS that joins an EKS cluster.
  private static let eksHybrid: ClusterSpec = {
    var spec = eksWorker
    let iam = "arn:aws:rolesanywhere:eu-west-1:123456789012"
    spec.controlPlane.eks?.hybrid = HybridSpec(
      trustAnchorARN: "\(iam):trust-anchor/0123",
      profileARN: "\(iam):profile/0123",
      roleARN: "arn:aws:iam::123456789012:role/hybrid-nodes",
      certificates: "certificates"
    )
    spec.artifacts.sources = [.directory("programs"), .published]
    spec.hosts[0].name = "rack-1"
    spec.hosts[0].ssh?.user = "admin"
    spec.hosts[0].nodeIP = IPAddress(raw: 0xC000_020B)
    spec.hosts[0].labels = [:]
    return spec
  }()

  /// Returns the roles of a host in a new cluster of `count` hosts.
  package static func roles(ofHost index: Int, among count: Int) -> Set<Role> {
    // Two etcd members tolerate no more failures than one, and five slow down each write.
    index < (count < 3 ? 1 : 3) ? Set(Role.allCases) : [.worker]
  }

  /// Returns a spec without a release.
  package static func spec(hosts: [HostSpec]) -> ClusterSpec {
    ClusterSpec(
      name: "example",
      kubernetes: KubernetesSpec(version: KubernetesVersion(0, 0, 0)),
      controlPlane: ControlPlaneSpec(),
      hosts: hosts
    )
  }
}
