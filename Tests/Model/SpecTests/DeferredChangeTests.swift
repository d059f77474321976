// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Spec

struct DeferredChangeTests {
  private static func spec(_ keys: String, host: String = "a") throws -> ClusterSpec {
    let text = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: demo}
      spec:
        kubernetes: {version: v1.34.3}
        hosts: [{name: \(host), nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}]
        \(keys)
      """
    return try #require(SpecReader.read(text: text, file: "c.yaml").spec)
  }

  @Test(arguments: [true, false]) func eksKeepsTheClassOfARemovedHandler(isEKS: Bool) throws {
    var new = try Self.spec("")
    new.controlPlane.eks = isEKS ? EKSSpec() : nil
    var old = new
    old.hosts[0].runtime.handlers = [HandlerSpec(name: "box", type: .kata)]
    let warnings = DeferredChanges.warnings(from: old, to: new)
    #expect(warnings.contains { $0.contains("`kubectl delete runtimeclass box`") } == isEKS)
  }

  private static let names = "controlPlane: {extraSANs: [a.example"
  private static let crio = "hostDefaults: {runtime: {engine: crio"
  private static let dns = "hostDefaults: {kubelet: {config: {clusterDNS: [192.0.2.53]}}}"

  @Test(
    arguments: [
      ("", "network: {mtu: 1400}", "network.mtu"), ("network: {mtu: 1400}", "", "network.mtu"),
      ("", "pki: {algorithm: rsa2048}", "pki.algorithm"), ("", "pki: {algorithm: ecdsaP256}", nil),
      ("", "audit: {maxAge: 1}", nil), ("", names + "]}", nil),
      (names + ", b.example]}", names + "]}", "controlPlane.extraSANs"),
      ("pki: {userAuthorities: a}", "", "pki.userAuthorities"),
      ("", "pki: {userAuthorities: a}", nil), ("", dns, "hosts[].kubelet.config"),
      ("", "hostDefaults: {kubelet: {config: {maxPods: 50}}}", nil),
      (crio + "}}", crio + ", crio: {registries: [quay.io]}}}", nil),
      (crio + "}}", crio + ", crio: {source: distribution}}}", "hosts[].runtime.crio.source"),
    ] as [(String, String, String?)]
  )
  func onlyAnIncompleteChangeIsNamed(old: String, new: String, key: String?) throws {
    let warnings = try DeferredChanges.warnings(from: Self.spec(old), to: Self.spec(new))
    #expect(
      warnings.map { String($0.split(separator: " ")[3]) } == (key.map { ["spec.\($0)"] } ?? [])
    )
  }

  @Test func aNewHostKeepsNothing() throws {
    let old = try Self.spec("")
    let new = try Self.spec(Self.dns, host: "b")
    #expect(DeferredChanges.warnings(from: old, to: new) == [])
  }

  @Test(arguments: [("v1.21.0", false), ("v1.22.0", true)])
  func severalTokenIssuersNeedTheirRelease(release: String, isValid: Bool) {
    let text = SpecFixture.text.replacing("v1.30.4", with: release)
      .replacing("  controlPlane:\n", with: "  controlPlane:\n    tokenIssuer: [new, old]\n")
    #expect(SpecFixture.read(text).spec?.tokenIssuers == (isValid ? ["new", "old"] : nil))
  }
}
