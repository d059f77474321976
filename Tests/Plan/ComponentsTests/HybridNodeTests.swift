// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Facts
import PKI
import Resources
import Testing
import Values

@testable import Spec

extension Fixture {
  /// A machine outside AWS that joins EKS, by the name of rack-1.
  static func hybrid(_ minor: Minor) -> Fixture {
    let arn = "arn:aws:rolesanywhere:eu-west-1:123456789012"
    let hybrid = HybridSpec(
      trustAnchorARN: "\(arn):trust-anchor/1",
      profileARN: "\(arn):profile/2",
      roleARN: "arn:aws:iam::123456789012:role/nodes",
      certificates: "/certificates"
    )
    var fixture = Fixture.eks(minor, EKSSpec(cluster: "production", hybrid: hybrid))
    fixture.cluster.hosts[0].name = "rack-1"
    fixture.cluster.hosts[0].nodeIP = IPAddress(raw: 0x0A01_0203)
    fixture.facts.instance = nil
    fixture.facts.memoryMiB = 15_900
    fixture.supplied.append("aws_signing_helper")
    fixture.membership?.hybrid = hybrid
    fixture.membership?.maxPods = nil
    fixture.certificate = Credential(
      certificate: "-----BEGIN CERTIFICATE-----\nrack-1\n-----END CERTIFICATE-----\n",
      key: Sensitive("-----BEGIN PRIVATE KEY-----\nrack-1\n-----END PRIVATE KEY-----\n")
    )
    return fixture
  }

  /// The same machine without a certificate, but registered in AWS Systems Manager.
  static func registered(_ minor: Minor) -> Fixture {
    let hybrid = HybridSpec(roleARN: "arn:aws:iam::123456789012:role/nodes")
    var fixture = Fixture.hybrid(minor)
    fixture.cluster.controlPlane.eks?.hybrid = hybrid
    fixture.membership?.hybrid = hybrid
    fixture.facts.managedInstance = ManagedInstance(id: "mi-0123456789abcdef0", region: "eu-west-1")
    fixture.supplied.removeAll { $0 == "aws_signing_helper" }
    fixture.certificate = nil
    return fixture
  }
}

@Suite struct HybridNodeTests {
  private static let key = "/etc/kubernetes/pki/roles-anywhere.key"
  private static let configuration = "/etc/kubernetes/aws-config"

  @Test(arguments: Catalog.standard.minors)
  func kubeletsNeedNoInstance(_ minor: Minor) throws {
    let resources = try Fixture.hybrid(minor).resources("rack-1")
    #expect(resources.value(of: "cloud-provider", of: "kubelet") == "")
    #expect(resources.value(of: "hostname-override", of: "kubelet") == "rack-1")
    #expect(resources.value(of: "node-ip", of: "kubelet") == "10.1.2.3")
    #expect(
      resources.value(of: "node-labels", of: "kubelet")
        == "eks.amazonaws.com/compute-type=hybrid,"
        + "eks.amazonaws.com/hybrid-credential-provider=iam-ra,runtime=containerd"
    )
    let provider = "eks-hybrid:///eu-west-1/production/rack-1"
    let settings = resources.text("/var/lib/kubelet/config.yaml")
    if minor < Minor(1, 19) {
      #expect(resources.value(of: "provider-id", of: "kubelet") == provider)
    } else {
      #expect(settings.contains("providerID: \"\(provider)\"\n"))
    }
    #expect(settings.contains("serverTLSBootstrap: true\n") && settings.contains("maxPods: 110\n"))
    #expect(settings.contains("- \"172.20.0.10\"\n") && settings.contains("memory: \"2559Mi\"\n"))
  }

  @Test(arguments: Catalog.standard.minors)
  func clientsGetCredentialsForTheHostsCertificate(_ minor: Minor) throws {
    let resources = try Fixture.hybrid(minor).resources("rack-1")
    let arn = "arn:aws:rolesanywhere:eu-west-1:123456789012"
    #expect(
      resources.text(Self.configuration) == """
        # Written by kubewright.
        [profile hybrid]
        region = eu-west-1
        credential_process = /usr/local/bin/aws_signing_helper credential-process \
        --certificate /etc/kubernetes/pki/roles-anywhere.crt \
        --private-key \(Self.key) --trust-anchor-arn \(arn):trust-anchor/1 \
        --profile-arn \(arn):profile/2 --role-arn arn:aws:iam::123456789012:role/nodes \
        --role-session-name rack-1

        """
    )
    let readers = ["/etc/kubernetes/kubelet.conf", "/etc/kubernetes/image-credentials.yaml"]
      .map(resources.text).filter { !$0.isEmpty }
    #expect(readers.count == (minor < Minor(1, 27) ? 1 : 2))
    for reader in readers {
      #expect(reader.contains("name: AWS_CONFIG_FILE\n"), "\(reader)")
      #expect(reader.contains("value: \(Self.configuration)\n"), "\(reader)")
      #expect(reader.contains("name: AWS_PROFILE\n"), "\(reader)")
    }
    #expect(resources.contains { $0.resource.id.name == "/usr/local/bin/aws_signing_helper" })
  }

  @Test(arguments: Catalog.standard.minors)
  func registeredHostsNeedNoCertificate(_ minor: Minor) throws {
    var fixture = Fixture.registered(minor)
    let resources = try fixture.resources("rack-1")
    let name = "mi-0123456789abcdef0"
    #expect(resources.value(of: "hostname-override", of: "kubelet") == name)
    #expect(
      resources.value(of: "node-labels", of: "kubelet")
        == "eks.amazonaws.com/compute-type=hybrid,"
        + "eks.amazonaws.com/hybrid-credential-provider=ssm,runtime=containerd"
    )
    let provider = "eks-hybrid:///eu-west-1/production/\(name)"
    #expect(
      resources.value(of: "provider-id", of: "kubelet") == provider
        || resources.text("/var/lib/kubelet/config.yaml").contains("providerID: \"\(provider)\"\n")
    )
    let readers = ["/etc/kubernetes/kubelet.conf", "/etc/kubernetes/image-credentials.yaml"]
      .map(resources.text).filter { !$0.isEmpty }
    #expect(readers.count == (minor < Minor(1, 27) ? 1 : 2))
    for reader in readers {
      #expect(reader.contains("name: AWS_SHARED_CREDENTIALS_FILE\n"), "\(reader)")
      #expect(reader.contains("value: /root/.aws/credentials\n"), "\(reader)")
      #expect(!reader.contains("AWS_PROFILE"), "\(reader)")
    }
    #expect(!resources.files.contains { [Self.key, Self.configuration].contains($0.path) })
    fixture.facts.managedInstance = nil
    let unknown = try #require(throws: Failure.self) { try fixture.resources("rack-1") }
    #expect(unknown.what == "its registration in AWS Systems Manager is unknown")
  }

  @Test func onlyTheKeyIsSecret() throws {
    for file in try Fixture.hybrid(Minor(1, 33)).resources("rack-1").files {
      let isKey = file.path == Self.key
      #expect(String(decoding: file.bytes, as: UTF8.self).contains("PRIVATE KEY") == isKey)
      if case .secret = file.content {
        #expect(isKey && file.mode == 0o600, "\(file.path)")
      } else {
        #expect(!isKey)
      }
    }
  }

  /// A new certificate counts from the next credentials on.
  @Test func theKubeletDoesNotRestartForANewCertificate() throws {
    let units = try Fixture.hybrid(Minor(1, 33)).resources("rack-1").compactMap {
      item -> Resources.Unit? in
      if case .unit(let unit) = item.resource { unit } else { nil }
    }
    let kubelet = try #require(units.first { $0.name == "kubelet.service" })
    #expect(kubelet.dependsOn.contains { $0.name == "/etc/kubernetes/kubelet.conf" })
    #expect(!kubelet.dependsOn.contains { [Self.key, Self.configuration].contains($0.name) })
  }

  @Test func resetLeavesForeignPodNetworksAlone() throws {
    func removesVPCCNI(_ fixture: Fixture, _ host: String) throws -> [Bool] {
      try fixture.resources(host).compactMap { item -> Bool? in
        if case .footprint(let footprint) = item.resource { footprint.vpcCNI } else { nil }
      }
    }
    #expect(try removesVPCCNI(Fixture.hybrid(Minor(1, 33)), "rack-1") == [false])
    #expect(try removesVPCCNI(Fixture.eks(Minor(1, 33)), "worker") == [true])
  }

  @Test func peopleUseTheirOwnCredentials() throws {
    let membership = try #require(Fixture.hybrid(Minor(1, 33)).membership)
    #expect(!EKSKubeconfig.text(membership).contains("AWS_CONFIG_FILE"))
  }

  @Test func whatIsMissingIsNamed() throws {
    var fixture = Fixture.hybrid(Minor(1, 33))
    fixture.certificate = nil
    let certificate = try #require(throws: Failure.self) { try fixture.resources("rack-1") }
    #expect(certificate.remedy?.contains("eks.hybrid.certificates") == true)
    fixture = Fixture.hybrid(Minor(1, 33))
    fixture.membership?.serviceNetwork = nil
    let network = try #require(throws: Failure.self) { try fixture.resources("rack-1") }
    #expect(network.remedy == "set spec.controlPlane.eks.serviceCIDR")
  }

  @Test(arguments: [
    (0, 255), (1, 256), (4, 1024), (8, 1843), (16, 2662), (128, 9543), (256, 12164),
  ])
  func largerMachinesReserveASmallerPart(memoryGiB: Int, reserved: Int) {
    #expect(ReservedResources(cpus: 4, memoryGiB: memoryGiB).memoryMiB == reserved)
    #expect(
      ReservedResources(cpus: 4, memoryGiB: memoryGiB).milliCPU
        == ReservedResources(cpus: 4, maxPods: 1).milliCPU
    )
  }
}
