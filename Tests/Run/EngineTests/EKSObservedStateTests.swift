// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Components
import Facts
import TestSupport
import TestTraits
import Testing
import Values

@testable import Engine
@testable import Resources
@testable import Spec

/// Checks of EKS workers during an observed state.
@Suite(.needsLinux, .needsPackages) struct EKSObservedStateTests {
  private let membership = EKSMembership(
    cluster: "prod",
    region: "us-west-2",
    endpoint: "https://127.0.0.1:1",
    authority: "no certificate\n"
  )

  @Test(
    "the connection is checked in front of another script",
    arguments: ["dash", "bash", "busybox"]
  )
  func links(_ shell: String) async throws {
    let check = ConnectionCheck(of: "w", membership)
    let file = Resource.file(File(path: "/nonexistent/a", text: "1", reason: "a test"))
    let words = shell == "busybox" ? ["busybox", "sh"] : [shell]
    let result = try await Command.run(
      words,
      input: check.script + HostScript.observe([file])
    )
    #expect(result.exitCode == 0 && result.error.isEmpty, "\(result.error)")
    let (faults, rest) = try check.read(result.output)
    #expect(faults.count == 1 && faults[0].host == "w", "\(faults)")
    #expect(try HostScript.parse(observations: rest)[file.id]?.exists == false)
  }

  @Test("incomplete output is rejected")
  func truncated() {
    let check = ConnectionCheck(of: "w", membership)
    #expect(throws: Failure.self) { try check.read("kubewright-join 1\ncurl yes\n") }
    #expect(throws: Failure.self) { try check.read("end\n") }
  }

  @Test("AWS identities are shown in a line")
  func identities() {
    func facts(_ role: String?) -> HostFacts {
      var facts = HostFacts(hostname: "x")
      facts.instance = InstanceIdentity(
        id: "i-1",
        type: "m5.large",
        zone: "us-west-2a",
        region: "us-west-2",
        address: IPAddress(raw: 1),
        hostname: "x",
        profile: InstanceProfile(
          code: "Success",
          arn: "arn:aws:iam::123456789012:instance-profile/p",
          role: role
        )
      )
      return facts
    }
    let names = ["a", "b", "c", "d", "e", "f"]
    let cluster = ClusterSpec(
      name: "workers",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(eks: EKSSpec()),
      hosts: names.map { HostSpec(name: $0, ssh: nil, nodeIP: .unspecified, roles: [.worker]) }
    )
    let roles = ["a": "n", "b": "n", "c": "n", "d": "n", "e": "z"]
    let all = Dictionary(uniqueKeysWithValues: names.map { ($0, facts(roles[$0])) })
    let caller = CallerARN("arn:aws:iam::123456789012:user/me")
    #expect(
      AWSIdentities(caller: caller, unchecked: "").summary(of: cluster, facts: all)
        == "AWS identities: you are arn:aws:iam::123456789012:user/me; a, b, c and 1 more are"
        + " arn:aws:iam::123456789012:role/n; e is arn:aws:iam::123456789012:role/z"
    )
    #expect(AWSIdentities(unchecked: "").summary(of: cluster, facts: ["a": facts(nil)]) == nil)
  }

  @Test("an instance keeps the name that EC2 told an earlier run")
  func names() {
    func host(_ id: String, _ name: String) -> HostFacts {
      var facts = HostFacts(hostname: "x")
      facts.instance = InstanceIdentity(
        id: id,
        type: "m5.large",
        zone: "us-west-2a",
        region: "us-west-2",
        address: IPAddress(raw: 1),
        hostname: name
      )
      return facts
    }
    let found = [
      "a": host("i-1", "a.corp"), "b": host("i-2", "b.corp"), "c": host("i-3", "c.corp"),
    ]
    var facts = found
    // Another instance by the same name, and a name that is from the metadata.
    facts.keepNodeNames(of: [
      "old": host("i-1", "ip-1.ec2.internal"), "b": host("i-9", "ip-9.ec2.internal"),
      "c": host("i-3", "former.corp"),
    ])
    #expect(facts.nodeNames == ["a": "ip-1.ec2.internal", "b": "b.corp", "c": "c.corp"])
  }

  /// The spec's endpoint for EC2 is not a URL, so each request fails before it is sent.
  @Test(
    "a spec that describes the cluster needs EC2 only for names with another domain",
    arguments: [
      ("ip-1.eu-west-1.compute.internal", false), ("ip-1.corp.example", true),
      ("ip-1.ec2.internal", true),
    ]
  )
  func ownDomain(_ name: String, _ isAsked: Bool) async throws {
    var facts = ["a": HostFacts(hostname: "a")]
    facts["a"]?.instance = InstanceIdentity(
      id: "i-1",
      type: "m5.large",
      zone: "eu-west-1a",
      region: "eu-west-1",
      address: IPAddress(raw: 1),
      hostname: name
    )
    let spec = EKSSpec(
      endpoint: "https://127.0.0.1:1",
      certificateAuthority: "",
      endpoints: EKSSpec.ServiceEndpoints(ec2: "no URL", sts: "no URL")
    )
    let identities = try await AWSIdentities(spec, completing: &facts, recorded: [:])
    #expect((identities.unchecked != nil) == isAsked)
    #expect(identities.nameWarning?.what == (isAsked ? "EKS may reject the node names of: a" : nil))
    #expect(facts.nodeNames == ["a": name])
  }

  @Test(
    "a spec that describes the cluster keeps the service network that EKS told",
    arguments: [("prod", "10.9.0.0/16"), ("other", nil)] as [(String, String?)]
  )
  func serviceNetwork(_ cluster: String, _ network: String?) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    var workers = EKSWorkers()
    let state = workers.stateReader(in: scratch).state
    try state.create()
    workers.membership.authority = "-----BEGIN CERTIFICATE-----\n"
    workers.membership.serviceNetwork = CIDR("10.9.0.0/16")
    try state.record(eks: workers.membership)
    workers.cluster.controlPlane.eks = EKSSpec(
      cluster: cluster,
      region: "eu-west-1",
      endpoint: "https://private",
      certificateAuthority: workers.membership.authority
    )
    let stateReader = workers.stateReader(in: scratch)
    #expect(try await stateReader.discovery.membership([:]).serviceNetwork?.description == network)
  }

  @Test("nodes take the IPv6 address of their instance if the cluster has IPv6")
  func addresses() throws {
    let ipv6 = try #require(IPAddress("2001:db8::5"))
    var host = HostFacts(hostname: "x")
    host.instance = InstanceIdentity(
      id: "i-1",
      type: "m5.large",
      zone: "us-west-2a",
      region: "us-west-2",
      address: IPAddress(raw: 1),
      ipv6Address: ipv6,
      hostname: "x"
    )
    for (services, address) in [("10.100.0.0/16", IPAddress(raw: 1)), ("fd30::/108", ipv6)] {
      var membership = membership
      membership.serviceNetwork = CIDR(services)
      var facts = ["a": host, "b": HostFacts(hostname: "y")]
      facts.takeNodeAddresses(in: membership)
      #expect(facts["a"]?.instance?.address == address)
    }
  }

  @Test("hybrid nodes have the role of the spec, and need the signing helper for certificates")
  func hybrid() {
    let role = "arn:aws:iam::123456789012:role/nodes"
    var cluster = ClusterSpec(
      name: "workers",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 33, 1)),
      controlPlane: ControlPlaneSpec(eks: EKSSpec(hybrid: HybridSpec(roleARN: role))),
      hosts: [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])]
    )
    #expect(
      AWSIdentities(unchecked: "").summary(of: cluster, facts: [:])
        == "AWS identities: a is \(role)"
    )
    func needed() -> [String] { cluster.artifactRequest(for: .amd64).needed.map(\.rawValue) }
    #expect(!needed().contains("aws_signing_helper") && needed().contains("aws-iam-authenticator"))
    cluster.controlPlane.eks?.hybrid?.trustAnchorARN =
      "arn:aws:rolesanywhere:eu-west-1:1:trust-anchor/1"
    #expect(needed().contains("aws_signing_helper") && needed().contains("aws-iam-authenticator"))
  }
}
