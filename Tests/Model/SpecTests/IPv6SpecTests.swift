// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Spec

/// Specs whose hosts have IPv6 addresses, or IPv4 and IPv6 addresses.
struct IPv6SpecTests {
  private func read(_ spec: String, nodeIP: String = "2001:db8::11", version: String = "v1.20.2")
    -> SpecResult
  {
    let text = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: six}
      spec:
        kubernetes: {version: \(version)}
        \(spec)
        hosts:
          - name: node-1
            ssh: {address: "2001:db8::11"}
            nodeIP: \(nodeIP)
            roles: [etcd, control-plane, worker]
      """
    return SpecFixture.read(text)
  }

  @Test func networksFollowFromTheHosts() throws {
    let spec = try #require(read("controlPlane: {endpoint: \"[2001:DB8::10]:443\"}").spec)
    #expect(spec.network == .ipv6 && spec.network.isIPv6)
    #expect(spec.network.dnsServiceAddress.description == "fd00:10:96::a")
    #expect(spec.apiAddress.url == "https://[2001:db8::10]:443")
    #expect(spec.hosts[0].nodeIP.description == "2001:db8::11")
  }

  @Test(arguments: [
    ("network: {podCIDR: 10.0.0.0/16}", "10.0.0.0/16 and the address 2001:db8::11 of a host"),
    (
      "network: {serviceCIDR: \"fd00::/64\"}",
      "fd00::/64 is too large: the API server supports a /108"
    ),
    ("network: {podCIDR: \"fd00::/40\"}", "fd00::/40 contains more than 65536 subnets of /64"),
    ("controlPlane: {endpoint: \"2001:db8::10\"}", "did you mean '[2001:db8::10]'?"),
    ("controlPlane: {endpoint: \"[2001:db8::10]:0\"}", "is not a port"),
    ("controlPlane: {eks: {hybrid: {}}}", "EKS accepts hybrid nodes with IPv4 addresses only"),
  ])
  func refusesWhatCannotWork(_ spec: String, _ message: String) {
    let messages = read(spec).diagnostics.map(\.description)
    #expect(messages.contains { $0.contains(message) }, "\(messages)")
  }

  @Test(arguments: [
    ("192.0.2.11,2001:db8::11", "10.244.0.0/16,fd00:10:244::/48", "24,64", "10.96.0.10"),
    ("\"2001:db8::11, 192.0.2.11\"", "fd00:10:244::/48,10.244.0.0/16", "64,24", "fd00:10:96::a"),
  ])
  func aPairGivesBothFamilies(nodeIP: String, pods: String, prefixes: String, dns: String) throws {
    let spec = try #require(read("network: {}", nodeIP: nodeIP).spec)
    #expect(spec.hosts[0].nodeIPs.second != nil && spec.network.isDualStack)
    #expect(spec.network.podCIDRs.description == pods)
    #expect(spec.network.nodePrefixes.description == prefixes)
    #expect(spec.network.dnsServiceAddress.description == dns)
    #expect(SpecFixture.read(spec.text).spec == spec)
  }

  @Test(arguments: [
    (
      "network: {podCIDR: 10.0.0.0/16}",
      "c.yaml:6:22: error: spec.network.podCIDR: 10.0.0.0/16 and the address "
        + "192.0.2.11,2001:db8::11 of a host differ in their IP families or their order"
    ),
    ("network: {podCIDR: \"fd00::/48,10.0.0.0/16\"}", "differ in their IP families or their order"),
    (
      "network: {serviceCIDR: \"10.0.0.0/16,fd00::/64\"}",
      "fd00::/64 is too large: the API server supports a /108"
    ),
    ("network: {podCIDR: \"10.0.0.0/16,x\"}", "'x' is not an IP network"),
    ("network: {podCIDR: \"10.0.0.0/16,fd00::/48,fd01::/48\"}", "is not an IP network"),
    ("network: {podCIDR: \"10.0.0.0/16,fd00::/65\"}", "a /64 for each node is larger than"),
    ("network: {nodePrefix: \"24,200\"}", "'200' is not a number from 8 to 126"),
    ("network: {podCIDR: \"10.0.0.0/16,2001:db8::/48\"}", "2001:db8::11 is inside"),
    ("controlPlane: {eks: {}}", "nodes of an EKS cluster have one address"),
  ])
  func refusesPairsThatCannotWork(_ spec: String, _ message: String) {
    let messages = read(spec, nodeIP: "192.0.2.11,2001:db8::11").diagnostics.map(\.description)
    #expect(messages.contains { $0.contains(message) }, "\(messages)")
  }

  @Test(arguments: [
    ("192.0.2.11,192.0.2.12", "v1.24.3", "are of one IP family"),
    ("192.0.2.11,2001:db8::11", "v1.19.7", "does not support IPv4 and IPv6 together"),
  ])
  func refusesAddressesThatCannotWork(nodeIP: String, version: String, message: String) {
    let result = read("network: {}", nodeIP: nodeIP, version: version)
    #expect(result.spec == nil)
    #expect(
      result.diagnostics.map(\.description)
        .contains {
          $0.contains("c.yaml:10:15: error: spec.hosts[0].nodeIP") && $0.contains(message)
        },
      "\(result.diagnostics)"
    )
  }

  @Test func aPairOfLengthsNeedsAPairOfNetworks() {
    let messages = read("network: {nodePrefix: \"64,64\"}").diagnostics.map(\.description)
    #expect(messages.contains { $0.contains("two lengths need two pod networks") }, "\(messages)")
  }

  @Test func linkLocalAddressesAreRefused() {
    let messages = read("network: {}", nodeIP: "fe80::1").diagnostics.map(\.description)
    #expect(
      messages.contains { $0.contains("it is in the reserved range fe80::/10") },
      "\(messages)"
    )
  }
}
