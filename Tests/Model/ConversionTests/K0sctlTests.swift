// SPDX-License-Identifier: Apache-2.0

import Conversion
import Testing
import Values

@testable import Spec

extension Conversion {
  var errors: [String] {
    SpecReader.read(text: text, file: "c").diagnostics.filter { $0.severity == .error }.map(
      \.keyPath
    )
  }

  /// The keys that are not carried over.
  var lost: [String] { notes.filter { $0.severity == .warning }.map(\.keyPath) }
}

struct K0sctlTests {
  private static let file = """
    apiVersion: k0sctl.k0sproject.io/v1beta1
    kind: Cluster
    metadata: {name: My_Lab}
    spec:
      hosts:
        - role: controller+worker
          ssh: {address: 192.0.2.1, port: 22, keyPath: id, bastion: {address: b.example, user: j}}
          hooks: {apply: {before: [date]}}
          files:
            - {src: a.yaml, dstDir: /var/lib/k0s/manifests/a}
            - {src: x/b.conf, dstDir: /etc/, perm: 0600, user: nobody}
        - role: worker
          privateAddress: 192.0.2.2
          ssh: {address: big.example, keyPath: id, bastion: {address: b.example, user: j}}
          installFlags:
            - --profile big
            - --labels=a=b,c=1
            - --kubelet-extra-args="--v=2 --no-such=1"
            - --debug
      k0s:
        version: v1.34.1+k0s.0
        config:
          spec:
            api:
              sans: k.example
              extraArgs:
                oidc-issuer-url: https://id.example
                oidc-client-id: k
                service-node-port-range: 20000-32767
            network:
              provider: custom
              kubeProxy: {disabled: true}
              controlPlaneLoadBalancing:
                enabled: true
                keepalived: {vrrpInstances: [{virtualIPs: [192.0.2.9/24], authPass: hunter2}]}
            workerProfiles: [{name: big, values: {maxPods: 200}}]
            telemetry: {enabled: false}
            future: {key: 1}
            extensions:
              helm:
                repositories: [{name: r, url: "https://r.example"}]
                charts:
                  - {name: b, chartname: "oci://o.example/c/b", version: 2.0.0, order: 2}
                  - {name: a, chartname: r/a, version: 1.0.0, namespace: one, values: "x: 1"}
    """

  @Test func carriesOverWhatHasAKey() throws {
    let conversion = try Conversion(Self.file, file: "k")
    #expect(conversion.errors == [])
    #expect(conversion.files == ["a-values.yaml": "x: 1"])
    let spec = try #require(SpecReader.read(text: conversion.text, file: "c").spec)
    #expect(spec.name == "my-lab")
    #expect(spec.kubernetes.version == KubernetesVersion(1, 34, 1))
    #expect(spec.controlPlane.virtualIP == IPAddress("192.0.2.9"))
    #expect(spec.controlPlane.extraSANs == ["k.example"])
    #expect(spec.controlPlane.oidc.first?.usernamePrefix == "https://id.example#")
    #expect(spec.network.serviceCIDR == CIDR("10.96.0.0/12"))
    #expect(spec.network.nodePorts == 20000...32767)
    #expect(spec.network.cni == .none && spec.network.proxyMode == .none)
    #expect(spec.charts.map(\.chart) == ["a", "b"])
    #expect(spec.charts.map(\.repository) == ["https://r.example", "oci://o.example/c"])
    #expect(spec.manifests == [.path("a.yaml")])
    #expect(spec.hosts.map(\.name) == ["controller-1", "big"])
    try conversion.expect(["hosts/0/nodeIP": .null, "hosts/1/nodeIP": "192.0.2.2"])
    #expect(spec.hosts.map(\.taints.count) == [1, 0])
    #expect(
      spec.hosts[0].system.files == [
        HostFileSpec(path: "/etc/b.conf", from: "x/b.conf", mode: 0o600)
      ]
    )
    #expect(spec.hosts[1].labels == ["a": "b", "c": "1"])
    #expect(
      spec.hosts[1].kubelet == ComponentSettings(flags: ["v": ["2"]], config: ["maxPods": 200])
    )
    #expect(
      conversion.text.contains(
        "  hostDefaults: {system: {swap: keep}, ssh: {user: root, identityFile: id, jump: \"j@b.example\"}}\n"
      )
    )
  }

  /// The last chart stays the last with a higher `order`.
  @Test func noChangeIsSilent() throws {
    let silent = try UnreportedChanges.of([InputFile(path: "k", text: Self.file)])
    #expect(silent == ["k, document 1: spec.k0s.config.spec.extensions.helm.charts[0].order "])
  }

  @Test func policiesKeepTheirEffect() throws {
    let file = Self.file.replacing("provider: custom", with: "provider: kuberouter")
      .replacing("disabled: true", with: "disabled: false")
    let text = try Conversion(file, file: "k").text
    #expect(SpecReader.read(text: text, file: "c").spec?.network.policy == .kubeRouter)
  }

  @Test func namesAllTheRest() throws {
    let conversion = try Conversion(Self.file, file: "k")
    #expect(
      conversion.lost == [
        "spec.hosts[0].hooks", "spec.hosts[0].files[1].user", "spec.hosts[1].installFlags[2]",
        "spec.hosts[1].installFlags[3]",
        "spec.k0s.config.spec.network.controlPlaneLoadBalancing.keepalived.vrrpInstances[0].authPass",
        "spec.k0s.config.spec.future.key",
      ]
    )
    #expect(!conversion.text.contains("hunter2"))
  }

  @Test func relativePathsStayWithTheSource() throws {
    var choices = Conversion.Choices()
    choices.directory = "/old/"
    let text = try Conversion(Self.file, file: "k", choices: choices).text
    #expect(["/old/id", "/old/a.yaml", "/old/x/b.conf"].filter { !text.contains($0) } == [])
  }

  /// A guess would be a valid spec for another cluster.
  @Test(arguments: [
    ("version: 1.0.0", "version: ~1.0.0", "spec.charts[0].version"),
    ("provider: custom", "provider: custom\n          podCIDR: ${NET}", "spec.network.podCIDR"),
  ])
  func whatCannotBeKnownStaysAnError(old: String, new: String, key: String) throws {
    #expect(try Conversion(Self.file.replacing(old, with: new), file: "k").errors == [key])
  }

  @Test(arguments: ["", "a: [", "[1]", "apiVersion: v1\nkind: Config", "a: 1\na: 2"])
  func otherFilesAreRefused(text: String) {
    #expect(throws: Failure.self) { try Conversion(text, file: "k") }
  }
}
