// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Facts
import Resources
import Testing
import Values

@testable import Spec

@Suite struct EKSTests {
  private static func text(_ path: String, _ fixture: Fixture) throws -> String {
    for case .file(let file) in try fixture.resources("worker").map(\.resource)
    where file.path == path {
      return String(decoding: file.bytes, as: UTF8.self)
    }
    return ""
  }

  private static let unit = "/etc/systemd/system/kubelet.service"
  private static let configuration = "/var/lib/kubelet/config.yaml"

  @Test(arguments: Catalog.standard.minors)
  func aWorkerHasNoKeysAndNoControlPlane(_ minor: Minor) throws {
    let fixture = Fixture.eks(minor)
    for item in try fixture.resources("worker") {
      if case .file(let file) = item.resource {
        #expect(!String(decoding: file.bytes, as: UTF8.self).contains("PRIVATE KEY"))
        if case .secret = file.content { Issue.record("\(file.path) is a secret") }
      }
      let name = item.resource.id.name
      #expect(!name.contains("kube-proxy") && !name.contains("etcd") && !name.contains("apiserver"))
      #expect(name != "/etc/hosts")
    }
  }

  @Test(arguments: Catalog.standard.minors)
  func theExternalCloudProviderNeedsTheInstancesName(_ minor: Minor) throws {
    let fixture = Fixture.eks(minor)
    let unit = try Self.text(Self.unit, fixture)
    let isExternal = minor >= Minor(1, 26)
    #expect(unit.contains("--cloud-provider=\(isExternal ? "external" : "aws")"))
    #expect(
      unit.contains("--hostname-override=ip-10-1-2-3.eu-west-1.compute.internal") == isExternal
    )
    #expect(unit.contains("--node-ip=10.1.2.3"))
    #expect(unit.contains("--node-labels=runtime=containerd"))
    #expect(unit.contains("--image-credential-provider-config=") == (minor >= Minor(1, 27)))
    let configuration = try Self.text(Self.configuration, fixture)
    #expect(
      configuration.contains("providerID: \"aws:///eu-west-1b/i-0123456789abcdef0\"") == isExternal
    )
    #expect(configuration.contains("serverTLSBootstrap: true"))
    #expect(
      configuration.contains("RotateKubeletServerCertificate: true") == (minor < Minor(1, 12))
    )
    #expect(configuration.contains("maxPods: 29"))
    #expect(configuration.contains("- \"172.20.0.10\""))
    #expect(configuration.contains("memory: \"574Mi\""))
    #expect(!configuration.contains("tlsCertFile"))
  }

  @Test func nodesOfAClusterWithIPv6HaveBothFamilies() throws {
    var fixture = Fixture.eks(Minor(1, 25))
    fixture.membership?.serviceNetwork = CIDR("fd30:1:2::/108")
    fixture.facts.instance?.address = try #require(IPAddress("2001:db8::5"))
    fixture.facts.filtersInput = true
    let resources = try fixture.resources("worker")
    #expect(resources.value(of: "node-ip", of: "kubelet") == "2001:db8::5")
    // The in-tree provider knows no IPv6 addresses.
    #expect(resources.value(of: "cloud-provider", of: "kubelet") == "external")
    #expect(resources.text(Self.configuration).contains("- \"fd30:1:2::a\"\n"))
    let script = resources.text("/usr/local/libexec/kubewright-network")
    #expect(script.contains("iptables=iptables\n") && script.contains("iptables=ip6tables\n"))
    #expect(
      script.split(separator: "\n").filter { $0.hasSuffix("--dport 10250 -j ACCEPT") }.count == 2
    )
  }

  @Test func olderKubeletsGetTheProviderIDAsAFlag() throws {
    let fixture = Fixture.eks(
      Minor(1, 18),
      EKSSpec(cluster: "production", cloudProvider: .external)
    )
    let unit = try Self.text(Self.unit, fixture)
    #expect(unit.contains("--provider-id=aws:///eu-west-1b/i-0123456789abcdef0"))
  }

  @Test(arguments: [
    (EKSSpec.Authenticator.iam, "/usr/local/bin/aws-iam-authenticator", "token"),
    (.kubewright, "/usr/local/bin/kubewright", "--cluster-name"), (.awsCLI, "aws", "get-token"),
    (.program("/opt/eks-token"), "/opt/eks-token", "production"),
  ])
  func tokensComeFromTheAuthenticator(
    _ authenticator: EKSSpec.Authenticator,
    command: String,
    word: String
  ) throws {
    let fixture = Fixture.eks(
      Minor(1, 20),
      EKSSpec(
        authenticator: authenticator,
        endpoints: EKSSpec.ServiceEndpoints(sts: "https://sts.example.com")
      )
    )
    let kubeconfig = try Self.text("/etc/kubernetes/kubelet.conf", fixture)
    #expect(kubeconfig.contains("command: \(command)\n"))
    #expect(kubeconfig.contains("- \(word)\n") || kubeconfig.contains("- \"\(word)\"\n"))
    #expect(kubeconfig.contains("AWS_ENDPOINT_URL_STS"))
    #expect(kubeconfig.contains("client.authentication.k8s.io/v1beta1"))
    let binaries = try fixture.resources("worker").map(\.resource.id.name)
    #expect(
      binaries.contains("/usr/local/bin/aws-iam-authenticator") == (authenticator == .iam)
    )
  }

  @Test(arguments: [
    ("eu-west-1", "602401143452.dkr.ecr.eu-west-1.amazonaws.com"),
    ("eu-south-1", "590381155156.dkr.ecr.eu-south-1.amazonaws.com"),
    ("cn-north-1", "918309763551.dkr.ecr.cn-north-1.amazonaws.com.cn"),
    ("us-iso-east-1", "725322719131.dkr.ecr.us-iso-east-1.c2s.ic.gov"),
    ("eu-isoe-west-1", "249663109785.dkr.ecr.eu-isoe-west-1.cloud.adc-e.uk"),
    // AWS does not document the registries of these regions.
    ("eusc-de-east-1", nil), ("us-isob-west-1", nil),
  ])
  func searchesTheRegionsRegistryFirst(region: String, registry: String?) throws {
    var fixture = Fixture.eks(Minor(1, 11))
    fixture.membership?.region = region
    fixture.cluster.hosts[0].runtime = RuntimeSpec(
      engine: .crio,
      crio: CRIOSpec(source: .distribution)
    )
    #expect(
      try Self.text("/etc/crio/crio.conf", fixture)
        .contains("registries = [\(registry.map { "\"\($0)\", " } ?? "")\"docker.io\"]")
    )
  }

  /// The boot script would undo an operator's changes; its own runs keep it.
  @Test(arguments: Catalog.standard.minors)
  func removesTheBootScriptFirst(_ minor: Minor) throws {
    var fixture = Fixture.eks(minor)
    let first = try #require(try fixture.resources("worker").first)
    #expect(first.stage == .prepare && first.resource.id.name == HostScript.bootScript)
    guard case .absence(let absence) = first.resource else { throw Unexpected() }
    #expect(absence.ours != nil && absence.id.kind == "file")
    fixture.isBoot = true
    #expect(
      try !fixture.resources("worker").contains { $0.resource.id.name == HostScript.bootScript }
    )
  }

  private struct Unexpected: Error {}

  @Test func rejectsHostsWithoutInstanceMetadata() throws {
    var fixture = Fixture.eks(Minor(1, 30))
    fixture.facts.instance = nil
    let failure = try #require(throws: Failure.self) { try fixture.resources("worker") }
    #expect(failure.kind == .preflight)
  }
}
