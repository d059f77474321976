// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Planner
import Testing
import Values

@testable import Spec

private let key: String = "kubernetes.io/cluster/prod"

/// Errors and warnings about EKS workers.
@Suite struct EKSPreflightTests {
  private func cluster(_ count: Int = 1, _ eks: EKSSpec = EKSSpec(cluster: "prod")) -> ClusterSpec {
    ClusterSpec(
      name: "workers",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(eks: eks),
      hosts: (1...count).map {
        HostSpec(name: "w\($0)", ssh: nil, nodeIP: .unspecified, roles: [.worker])
      }
    )
  }

  private func facts(
    _ number: Int = 1,
    tags: [String: String]? = [key: "owned"],
    profile: InstanceProfile? = InstanceProfile(
      code: "Success",
      arn: "arn:aws:iam::123456789012:instance-profile/nodes",
      role: "node"
    )
  ) -> HostFacts {
    var facts = HostFacts(hostname: "w\(number)", machineID: "m\(number)")
    facts.instance = InstanceIdentity(
      id: "i-0\(number)",
      type: "m5.large",
      zone: "eu-west-1b",
      region: "eu-west-1",
      address: IPAddress(raw: 0x0A00_0001),
      hostname: "ip-10-0-0-1.eu-west-1.compute.internal",
      tags: tags,
      profile: profile
    )
    return facts
  }

  private func membership(_ provider: EKSSpec.CloudProvider) -> EKSMembership {
    EKSMembership(
      cluster: "prod",
      region: "eu-west-1",
      endpoint: "https://e",
      authority: "",
      chosenCloudProvider: provider
    )
  }

  @Test(arguments: [(17, true, true), (17, false, false), (18, true, false)])
  func anOldKubeletNeedsIMDSv1(minor: Int, requiresTokens: Bool, isRefused: Bool) throws {
    var cluster = cluster()
    cluster.kubernetes.version = KubernetesVersion(1, minor, 0)
    var instance = try #require(facts().instance)
    instance.requiresTokens = requiresTokens
    let remedy: String = "--instance-id i-01 --http-tokens optional"
    let found: Failure? = EKSChecks.tokenFault(of: "w1", instance, in: cluster)
    #expect((found?.description.contains(remedy) == true) == isRefused)
  }

  // MARK: Roles

  struct Profile: Sendable, CustomTestStringConvertible {
    let name: String
    let profile: InstanceProfile?
    /// Parts of the message; empty if there is none.
    let says: [String]
    var testDescription: String { name }
  }

  static let profiles = [
    Profile(name: "not asked", profile: nil, says: []),
    Profile(
      name: "none",
      profile: .absent,
      says: [
        "w1: its instance has no instance profile", "AmazonEKSWorkerNodePolicy",
        "AmazonEC2ContainerRegistryReadOnly",
        "aws ec2 associate-iam-instance-profile --instance-id i-01 --iam-instance-profile 'Name=PROFILE'"
          + " --region eu-west-1",
      ]
    ),
    Profile(
      name: "of a role that may not be assumed",
      profile: InstanceProfile(
        code: "AssumeRoleUnauthorizedAccess",
        arn: "arn:aws:iam::123456789012:instance-profile/a/nodes"
      ),
      says: [
        "provides no credentials", "AssumeRoleUnauthorizedAccess", "trust policy",
        "--instance-profile-name nodes",
      ]
    ),
    Profile(
      name: "without a role",
      profile: InstanceProfile(code: "Success", arn: "$(id)"),
      says: ["provides no credentials"]
    ),
  ]

  @Test("an instance without a role is a fault", arguments: profiles)
  func profile(_ example: Profile) {
    let found = Preflight.faults(
      cluster: cluster(),
      facts: ["w1": facts(profile: example.profile)]
    )
    #expect(found.count == (example.says.isEmpty ? 0 : 1))
    for part in example.says {
      #expect(found.first?.description.contains(part) == true, "\(found)")
    }
    #expect(EKSChecks.eksWarnings(cluster: cluster(), facts: ["w1": facts(profile: .absent)]) == [])
  }

  @Test("it is a warning if the user's own command gets the tokens")
  func ownBinary() {
    let own = cluster(1, EKSSpec(cluster: "prod", authenticator: .program("/bin/token")))
    let facts = ["w1": facts(profile: .absent)]
    #expect(Preflight.faults(cluster: own, facts: facts) == [])
    #expect(EKSChecks.eksWarnings(cluster: own, facts: facts).count == 1)
    #expect(EKSChecks.eksWarnings(cluster: own, facts: ["w1": self.facts()]) == [])
  }

  @Test("the role's ARN has the account of the profile")
  func roleARN() {
    #expect(facts().instance?.profile?.roleARN == "arn:aws:iam::123456789012:role/node")
    #expect(InstanceProfile(code: "Success", arn: "x", role: "node").roleARN == nil)
  }

  // MARK: Releases

  @Test(
    "a warning tells of workers that do not go with the next release of the cluster",
    arguments: [
      (33, 32, "is newer than the cluster prod"), (33, 33, nil), (33, 35, nil),
      (33, 36, "kubelets of 1.33 do not work with 1.37"), (24, 25, nil), (24, 26, "with 1.27"),
      (33, nil, nil), (31, 34, "to which EKS upgrades the cluster after 2027-12-02"),
    ] as [(Int, Int?, String?)]
  )
  func releases(_ workers: Int, _ cluster: Int?, _ message: String?) {
    var membership = membership(.external)
    membership.version = KubernetesVersion(1, workers, 1)
    membership.clusterMinor = cluster.map { Minor(1, $0) }
    let warning = EKSChecks.releaseWarning(membership)
    #expect((warning == nil) == (message == nil))
    if let message { #expect(warning?.description.contains(message) == true) }
  }

  @Test(
    "a warning says until when EKS accepts a worker with an old kernel",
    arguments: [
      ("3.10.0-1160.el7.x86_64", true), ("4.14.355-275.amzn2", true), ("5.14.0-570.el9", false),
      ("", false),
    ]
  )
  func oldKernels(_ kernel: String, _ isOld: Bool) {
    let host = HostSpec(name: "w1", ssh: nil, nodeIP: .unspecified, roles: [.worker])
    let warnings = EKSChecks.kernelWarnings(
      cluster: ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 31, 0)),
        controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
        hosts: [host]
      ),
      facts: ["w1": HostFacts(hostname: "w1", kernel: kernel)]
    )
    let what = "after 2027-12-02, EKS accepts no kubelet that is tested with the kernel of w1"
    #expect(warnings.map(\.what) == (isOld ? ["\(what) (\(kernel))"] : []))
    #expect(warnings.allSatisfy { $0.remedy?.contains("Amazon Linux 2023") == true })
  }

  // MARK: IP families

  @Test(
    "nodes have addresses of the cluster's IP family",
    arguments: [
      ("10.100.0.0/16", "10.0.0.1", nil, nil), ("fd30::/108", "2001:db8::5", nil, nil),
      (nil, "10.0.0.1", "10.0.0.2", nil), ("fd30::/108", "10.0.0.1", "2001:db8::5", nil),
      ("fd30::/108", "10.0.0.1", nil, "w1: its instance has no IPv6 address"),
      ("fd30::/108", "2001:db8::5", "10.0.0.1", "w1: its nodeIP 10.0.0.1 is not an IPv6 address"),
      (nil, "10.0.0.1", "2001:db8::5", "w1: its nodeIP 2001:db8::5 is not an IPv4 address"),
    ] as [(String?, String, String?, String?)]
  )
  func families(_ services: String?, _ address: String, _ nodeIP: String?, _ message: String?)
    throws
  {
    var cluster = cluster()
    var facts = facts()
    var membership = membership(.external)
    membership.serviceNetwork = services.flatMap { CIDR($0) }
    facts.instance?.address = try #require(IPAddress(address))
    if let nodeIP { cluster.hosts[0].nodeIP = try #require(IPAddress(nodeIP)) }
    let found = EKSChecks.familyFaults(
      cluster: cluster,
      facts: ["w1": facts],
      membership: membership
    )
    #expect(found.count == (message == nil ? 0 : 1))
    if let message { #expect(found.first?.description.contains(message) == true, "\(found)") }
  }

  @Test("EKS accepts hybrid nodes in clusters with IPv4 only")
  func hybridFamily() {
    let cluster = cluster(2, EKSSpec(cluster: "prod", hybrid: HybridSpec()))
    var membership = membership(.external)
    func faults() -> [Failure] {
      EKSChecks.familyFaults(cluster: cluster, facts: [:], membership: membership)
        + HybridChecks.hybridFaults(cluster: cluster, membership: membership)
    }
    membership.remoteNodeNetworks = []
    #expect(faults().count == 2 && faults()[0].what.contains("is not in a remote node network"))
    membership.serviceNetwork = CIDR("fd30::/108")
    #expect(
      faults().map(\.what) == [
        "hybrid nodes cannot join the cluster prod, which has IPv6 addresses"
      ]
    )
  }

  // MARK: Hybrid nodes

  @Test("the control plane must have a route to hybrid nodes")
  func remoteNetworks() throws {
    var cluster = cluster(2, EKSSpec(cluster: "prod", hybrid: HybridSpec()))
    cluster.hosts[0].nodeIP = IPAddress(raw: 0x0A50_0001)
    cluster.hosts[1].nodeIP = IPAddress(raw: 0x0A51_0001)
    var membership = membership(.external)
    #expect(HybridChecks.hybridFaults(cluster: cluster, membership: membership) == [])
    membership.remoteNodeNetworks = [CIDR(base: IPAddress(raw: 0x0A50_0000), prefix: 16)]
    let faults = HybridChecks.hybridFaults(cluster: cluster, membership: membership)
    let text = try #require(faults.first).description
    #expect(faults.count == 1)
    for part in [
      "w2: its address 10.81.0.1 is not in a remote node network of the cluster prod",
      "its networks are 10.80.0.0/16",
      "'remoteNodeNetworks=[{cidrs=[10.80.0.0/16,NETWORK]}]'",
    ] { #expect(text.contains(part), "\(text)") }
    membership.remoteNodeNetworks = []
    #expect(HybridChecks.hybridFaults(cluster: cluster, membership: membership).count == 2)
  }

  @Test("without certificates, hosts must be registered in the cluster's region")
  func registrations() throws {
    let role = "arn:aws:iam::123456789012:role/service-role/nodes"
    let cluster = cluster(4, EKSSpec(cluster: "prod", hybrid: HybridSpec(roleARN: role)))
    let membership = membership(.external)
    var facts: [String: HostFacts] = [:]
    for (host, region) in [("w1", membership.region), ("w2", "us-east-1"), ("w3", "")] {
      facts[host] = HostFacts(hostname: host)
      facts[host]?.managedInstance = ManagedInstance(id: "mi-0123456789abcdef0", region: region)
    }
    func faults(_ cluster: ClusterSpec) -> [Failure] {
      HybridChecks.registrationFaults(cluster: cluster, facts: facts, membership: membership)
    }
    let found = faults(cluster)
    #expect(found.map(\.host) == ["w2", "w3"])
    #expect(found.first?.what.contains("in us-east-1, but the cluster is in eu-west-1") == true)
    #expect(found.last?.what == "is not registered in AWS Systems Manager")
    let remedy = try #require(found.last?.remedy)
    for command in [
      "aws ssm create-activation --iam-role service-role/nodes --registration-limit 4 --region eu-west-1",
      "amazon-ssm-agent -register -code CODE -id ID -region eu-west-1",
    ] { #expect(remedy.contains("\n\(command)\n"), "\(remedy)") }
    facts["w3"]?.osID = "ubuntu"
    #expect(
      faults(cluster).last?.remedy?.hasSuffix("restart snap.amazon-ssm-agent.amazon-ssm-agent")
        == true
    )
    var certified = cluster
    certified.controlPlane.eks?.hybrid?.trustAnchorARN = "arn"
    #expect(faults(certified) == [])
  }

  @Test("hybrid nodes need no instance, but the AWS CLI if it gets their tokens")
  func withoutInstance() {
    for (authenticator, count) in [(EKSSpec.Authenticator.iam, 0), (.awsCLI, 1)] {
      let eks = EKSSpec(cluster: "prod", authenticator: authenticator, hybrid: HybridSpec())
      let found = Preflight.faults(
        cluster: cluster(1, eks),
        facts: ["w1": HostFacts(hostname: "w1", machineID: "m1")]
      )
      #expect(found.count == count, "\(found)")
    }
  }

  // MARK: Tags

  struct Tags: Sendable, CustomTestStringConvertible {
    let name: String
    let tags: [String: String]?
    var provider = EKSSpec.CloudProvider.external
    var isFault = false
    let says: [String]
    var testDescription: String { name }
  }

  static let tags = [
    Tags(name: "owned", tags: [key: "owned", "Name": "x"], says: []),
    Tags(name: "shared", tags: [key: "shared"], says: []),
    Tags(
      name: "none",
      tags: ["Name": "kubernetes.io/cluster/prod"],
      says: [
        "the tag \(key) is missing on: w1", "the node joins without",
        "aws ec2 create-tags --resources i-01 --tags 'Key=\(key),Value=owned' --region eu-west-1",
      ]
    ),
    Tags(
      name: "none, in-tree",
      tags: [:],
      provider: .inTree,
      says: ["the in-tree cloud provider, load balancers"]
    ),
    Tags(
      name: "of another value",
      tags: [key: "yes"],
      says: ["w1: its instance's tag \(key) must be `owned` or `shared`: its value is 'yes'"]
    ),
    Tags(
      name: "another cluster's",
      tags: ["kubernetes.io/cluster/test": "owned"],
      says: [
        "w1: its instance is tagged for a cluster other than prod: test", "create-tags",
        "aws ec2 delete-tags --resources i-01 --tags 'Key=kubernetes.io/cluster/test' --region eu-west-1",
      ]
    ),
    Tags(
      name: "also another's",
      tags: [key: "owned", "kubernetes.io/cluster/b": "owned"],
      says: []
    ),
    Tags(
      name: "also another's, in-tree",
      tags: [key: "owned", "kubernetes.io/cluster/b": "x"],
      provider: .inTree,
      isFault: true,
      says: [
        "tagged for 2 clusters", "does not start", "kubernetes.io/cluster/b = x",
        "delete-tags --resources i-01 --tags 'Key=kubernetes.io/cluster/b' --region",
      ]
    ),
    Tags(
      name: "not known",
      tags: nil,
      says: [
        "the tag \(key) could not be checked: w1: EC2 said no",
        "aws ec2 describe-tags --filters 'Name=key,Values=\(key)' 'Name=resource-id,Values=i-01'",
      ]
    ),
  ]

  @Test("wrong tags are errors or warnings", arguments: tags)
  func tagged(_ example: Tags) {
    let report = TagChecks.tags(
      cluster: cluster(),
      facts: ["w1": facts(tags: example.tags)],
      membership: membership(example.provider),
      unchecked: "EC2 said no"
    )
    #expect(report.faults.count == (example.isFault ? 1 : 0))
    #expect(report.warnings.count == (example.isFault || example.says.isEmpty ? 0 : 1))
    let text = (report.faults + report.warnings).map(\.description).joined()
    for part in example.says { #expect(text.contains(part), "\(text)") }
  }

  @Test("tags in the metadata exclude the cluster's, and are turned off before it is added")
  func shownTags() throws {
    var shown = facts(tags: nil)
    shown.instance?.showsTags = true
    let report = TagChecks.tags(
      cluster: cluster(2),
      facts: ["w1": shown, "w2": facts(2, tags: nil)],
      membership: membership(.external),
      unchecked: nil
    )
    // Nobody asked EC2 about w2, so there is nothing to report.
    #expect(report.warnings.map(\.what) == ["the tag \(key) is missing on: w1"])
    #expect(
      report.warnings.first?.remedy?.hasPrefix(
        "aws ec2 modify-instance-metadata-options --instance-id i-01 --instance-metadata-tags"
          + " disabled --region eu-west-1\naws ec2 create-tags --resources i-01 "
      ) == true
    )
  }

  @Test("instances without the tag cause one warning with one command")
  func together() throws {
    let report = TagChecks.tags(
      cluster: cluster(3),
      facts: ["w1": facts(1, tags: [:]), "w2": facts(2), "w3": facts(3, tags: [:])],
      membership: membership(.external),
      unchecked: ""
    )
    let warning = try #require(report.warnings.first)
    #expect(report.warnings.count == 1 && warning.what.hasSuffix(": w1, w3"))
    #expect(warning.remedy?.contains("--resources i-01 i-03 --tags") == true)
  }
}
