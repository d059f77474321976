// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import PKI
import Resources
import Testing
import Values

@testable import Facts
@testable import Spec

/// OIDC, the signer of requests, and the virtual IP.
@Suite struct AccessTests {
  private static let configuration = "/etc/kubernetes/keepalived.conf"

  @Test(arguments: Catalog.standard.minors)
  func theProviderIsInFlagsOrInTheFile(_ minor: Minor) throws {
    var fixture = Fixture(minor)
    var oidc = OIDCSpec(issuerURL: "https://id.example.com", clientID: "1234")
    oidc.usernamePrefix = ""
    oidc.requiredClaims = ["hd": "example.com", "tier": "a,b"]
    fixture.cluster.controlPlane.oidc = [oidc]
    let resources = try fixture.resources("beta")
    let flags = resources.arguments(of: "kube-apiserver").filter { $0.hasPrefix("--oidc-") }
    let file = resources.text("/etc/kubernetes/authentication-config.yaml")
    #expect(flags.isEmpty != file.isEmpty)
    let wanted =
      file.isEmpty
      ? [
        "--oidc-client-id=1234", "--oidc-username-prefix=-", "--oidc-groups-prefix=oidc:",
        "--oidc-required-claim=hd=example.com", "--oidc-required-claim=tier=a,b",
      ] : ["- \"1234\"", "prefix: \"\"", "prefix: \"oidc:\"", "requiredValue: \"a,b\"", "/readyz"]
    #expect(wanted.filter { !flags.contains($0) && !file.contains($0) } == [])
  }

  @Test(arguments: [30, 31, 32, 34])
  func severalIssuersLeaveAnonymousAccessAsItIs(_ minor: Int) throws {
    var fixture = Fixture(Minor(1, minor))
    let urls = ["https://a.example", "https://b.example"]
    fixture.cluster.controlPlane.oidc = urls.map { OIDCSpec(issuerURL: $0, clientID: "k") }
    let resources = try fixture.resources("beta")
    let flags = resources.arguments(of: "kube-apiserver")
    let path = try #require(resources.value(of: "authentication-config", of: "kube-apiserver"))
    let file = resources.text(path)
    #expect(urls.filter { file.contains($0) } == urls)
    #expect(flags.filter { $0.hasPrefix("--oidc-") } == [])
    #expect(flags.contains("--anonymous-auth=false") == (minor < 32))
    #expect(file.contains("anonymous") == (minor >= 32))
  }

  @Test(arguments: Catalog.standard.minors, RequestSigner.allCases)
  func hostsGetTheKeyOfTheCAOnlyIfAsked(_ minor: Minor, _ signer: RequestSigner) throws {
    var fixture = Fixture(minor)
    fixture.cluster.pki.requestSigner = signer
    let key = fixture.pki.authorities[.cluster]?.key?.reveal()
    for (host, resources) in try fixture.everything() {
      let files = resources.files.filter { $0.bytes == key }
      let flag = resources.value(of: "cluster-signing-key-file", of: "kube-controller-manager")
      #expect(files.map(\.path) == [flag].compactMap(\.self))
      #expect(files.map(\.mode) == (signer == .controllerManager && host != "gamma" ? [0o600] : []))
    }
  }

  private static func withVirtualIP(_ address: String = "10.0.0.10") -> Fixture {
    var fixture = Fixture(Minor(1, 34))
    fixture.haveBothFamilies()
    fixture.cluster.controlPlane.endpoint = nil
    fixture.cluster.controlPlane.virtualIP = IPAddress(address)
    fixture.facts.filtersInput = true
    var setup = HostSetup()
    setup.networks = fixture.cluster.hosts.flatMap(\.nodeIPs.all).map {
      AddressOrRoute(.address($0), network: CIDR(base: $0, prefix: 24), interface: "ens3")
    }
    fixture.facts.setup = setup
    return fixture
  }

  @Test func keepalivedMatchesTheGoldenFile() throws {
    let resources = try VirtualIP.resources(Self.withVirtualIP().context("alpha"))
    try GoldenTests.compare(
      resources.map(GoldenTests.describe).joined(separator: "\n"),
      "virtual-ip.txt"
    )
  }

  @Test(arguments: [("10.0.0.10", "10.0.0.12/32"), ("fd00:1::100", "fd00:1::2/128")])
  func onlyControlPlanesExchangeVRRP(_ address: String, _ peer: String) throws {
    var fixture = Self.withVirtualIP(address)
    fixture.facts.firewalld = FirewalldFacts(version: "1.3.3")
    let alpha = try fixture.resources("alpha")
    let rules = alpha.text("/usr/local/libexec/kubewright-network").split(separator: "\n")
      .filter { $0.hasPrefix("-A") && $0.contains("-p 112") }
    #expect(rules == ["-A KUBEWRIGHT-INPUT -s \(peer) -p 112 -j ACCEPT"])
    let rich = "<source address=\"\(peer)\"/><protocol value=\"112\"/><accept/>"
    #expect(alpha.text("/etc/firewalld/policies/kubewright-in.xml").contains(rich))
    #expect(alpha.text(Self.configuration).contains("{\n    \(peer.prefix { $0 != "/" })"))
    #expect(alpha.text(Self.configuration).contains("min_ttl") == !address.contains(":"))
    let worker = try fixture.resources("gamma").files.map {
      String(decoding: $0.bytes, as: UTF8.self)
    }
    #expect(!worker.contains { $0.contains("-p 112") || $0.contains(address + ":") })
    let names = PKIProfile.leaves(for: fixture.cluster).filter {
      $0.names.contains(SubjectName(address))
    }
    #expect(names.map(\.name) == [.apiServer(host: "alpha"), .apiServer(host: "beta")])
  }

  @Test func nothingChangesWhenTheAddressMoves() throws {
    var fixture = Self.withVirtualIP()
    let before = try fixture.resources("alpha")
    let address = fixture.cluster.controlPlane.virtualIP
    var holder = HostFacts(hostname: "beta", addresses: [address].compactMap(\.self))
    holder.keepalived = KeepalivedFacts(virtualIP: address)
    fixture.sharedFacts["beta"] = holder
    #expect(try fixture.resources("alpha") == before)
  }

  /// If the others did not hear it, two hosts would have the address.
  @Test func aHostThatLosesItsRoleIsAPeerWhileItServes() throws {
    var fixture = Self.withVirtualIP()
    fixture.cluster.hosts[1].roles = [.etcd]
    #expect(try fixture.resources("alpha").text(Self.configuration).contains(" 10.0.0.10 min_ttl"))
    var leaving = HostFacts(hostname: "beta")
    leaving.serverUnits = ["kube-apiserver.service"]
    fixture.sharedFacts["beta"] = leaving
    #expect(try fixture.resources("alpha").text(Self.configuration).contains(" 10.0.0.12 min_ttl"))
  }

  @Test(arguments: ["eth0'; reboot", "$(x)", "a}b"])
  func refusesAnInterfaceThatIsNoPlainWord(_ name: String) {
    var fixture = Self.withVirtualIP()
    fixture.facts.setup?.networks[0].interface = name
    #expect(throws: Failure.self) { try fixture.resources("alpha") }
  }
}
