// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Facts
import Resources
import Testing
import Values

@testable import Spec

/// EKS workers get what AWS's own image has.
@Suite struct EKSImageTests {
  private static let units = "/etc/systemd/system"
  private static let kubelet = "/var/lib/kubelet/config.yaml"

  @Test(arguments: [
    (
      InterfaceManager.ec2NetUtils,
      [
        "file:\(units)/policy-routes@.service.d/80-kubewright.conf",
        "file:\(units)/refresh-policy-routes@.service.d/80-kubewright.conf",
      ]
    ),
    (
      .ec2NetScripts,
      [
        "file:\(units)/ec2net-ifup@.service.d/80-kubewright.conf",
        "file:\(units)/ec2net-scan.service.d/80-kubewright.conf",
        "absence:/etc/dhcp/dhclient.d/ec2dhcp.sh",
      ]
    ),
    (.nmCloudSetup, ["file:\(units)/nm-cloud-setup.service.d/80-kubewright.conf"]),
    (
      .networkManager,
      [
        "file:/usr/local/libexec/kubewright-vpc-dhcp",
        "file:\(units)/kubewright-vpc-network.service.d/80-kubewright.conf",
      ]
    ),
    (.cloudInit, ["file:/etc/cloud/cloud.cfg.d/99-kubewright-hotplug.cfg"]),
    (.cloudNetconfig, ["file:/etc/default/cloud-netconfig"]),
  ])
  func turnsOffWhatIsInstalled(_ manager: InterfaceManager, _ added: [String]) throws {
    var fixture = Fixture.eks(Minor(1, 34))
    let before = try fixture.resources("worker").map(\.resource.id.description)
    fixture.facts.paths.append(manager.path)
    let after = try fixture.resources("worker").map(\.resource.id.description)
    #expect(after.filter { !before.contains($0) } == added)
    let unit = try #require(after.firstIndex(of: "unit:kubewright-vpc-network.service"))
    #expect(added.allSatisfy(after[..<unit].contains))
    #expect(after[unit...].contains("unit:kubelet.service"))
  }

  @Test func leavesTheNetworkOfOtherHostsAlone() throws {
    var hybrid = Fixture.eks(Minor(1, 34))
    hybrid.membership?.hybrid = HybridSpec()
    hybrid.facts.managedInstance = ManagedInstance(id: "mi-0123456789abcdef0", region: "eu-west-1")
    for (fixture, host) in [(hybrid, "worker"), (Fixture(Minor(1, 34)), "gamma")] {
      var fixture = fixture
      let before = try fixture.resources(host)
      fixture.facts.paths += InterfaceManager.allCases.map(\.path)
      #expect(try fixture.resources(host) == before)
      #expect(!before.contains { $0.resource.id.name.contains("vpc-network") })
    }
  }

  @Test func kubeletsSignNoTokensForAVPCEndpoint() throws {
    let sts = "https://vpce-0abc.sts.eu-west-1.vpce.amazonaws.com"
    let fixture = Fixture.eks(Minor(1, 34), EKSSpec(endpoints: EKSSpec.ServiceEndpoints(sts: sts)))
    let kubeconfig = try fixture.resources("worker").text("/etc/kubernetes/kubelet.conf")
    #expect(kubeconfig.contains("AWS_REGION") && !kubeconfig.contains(sts))
    #expect(EKSKubeconfig.text(try #require(fixture.membership)).contains(sts))
  }

  @Test(arguments: Catalog.standard.minors)
  func podsOfCRIOHaveALimitOfProcesses(_ minor: Minor) throws {
    var fixture = Fixture.eks(minor)
    fixture.cluster.hosts[0].runtime = RuntimeSpec(engine: .crio, crio: CRIOSpec(source: .host))
    #expect(try fixture.resources("worker").text(Self.kubelet).contains("\npodPidsLimit: 4096\n"))
  }

  @Test(arguments: [(PackageManager.yum, true), (.dnf, true), (.apt, false)])
  func instancesLikeAWSsMountNFS(_ manager: PackageManager, _ mounts: Bool) throws {
    var fixture = Fixture.eks(Minor(1, 34))
    fixture.facts.packageManager = manager
    let ids = try fixture.resources("worker").map(\.resource.id.description)
    #expect(ids.contains("package:nfs-utils") == mounts)
  }

  @Test(arguments: Catalog.standard.minors)
  func limitsPodsNoMoreThanAWS(_ minor: Minor) throws {
    let resources = try Fixture.eks(minor).resources("worker")
    let kubelet = resources.text(Self.kubelet)
    #expect(!kubelet.contains("podPidsLimit") && !kubelet.contains("seccompDefault"))
    #expect(kubelet.contains("\nserializeImagePulls: false\n"))
    #expect(kubelet.contains("DynamicResourceAllocation: true") == (minor == Minor(1, 33)))
    #expect(kubelet.contains("MutableCSINodeAllocatableCount: true") == (minor == Minor(1, 34)))
    let containerd = resources.text("/etc/containerd/config.toml")
    #expect(containerd.contains("\n  enable_cdi = true\n"))
    #expect(containerd.contains("config_path = \"/etc/containerd/certs.d\""))
    let limits = "\(Self.units)/containerd.service.d/81-kubewright-eks.conf"
    #expect(resources.text(limits).contains("\nLimitNOFILE=1048576\n"))
  }
}
