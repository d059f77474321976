// SPDX-License-Identifier: Apache-2.0

import Conversion
import Spec
import Testing
import Values

struct KubeadmTests {
  private static let file = """
    apiVersion: kubeadm.k8s.io/v1beta4
    kind: InitConfiguration
    bootstrapTokens: [{token: abcdef.0123456789abcdef}]
    localAPIEndpoint: {advertiseAddress: 192.0.2.1, bindPort: 6443}
    nodeRegistration:
      name: First
      criSocket: unix:///var/run/crio/crio.sock
      taints: []
      kubeletExtraArgs: [{name: node-labels, value: a=b}]
    ---
    apiVersion: kubeadm.k8s.io/v1beta4
    kind: ClusterConfiguration
    kubernetesVersion: stable-1.34
    controlPlaneEndpoint: k.example:6443
    networking: {podSubnet: 10.32.1.0/16}
    apiServer:
      extraArgs:
        - {name: feature-gates, value: InPlacePodVerticalScaling=true}
        - {name: enable-admission-plugins, value: "AlwaysPullImages"}
        - {name: event-ttl, value: 2h}
        - {name: etcd-servers, value: "https://e.example"}
    etcd: {local: {dataDir: /data}}
    dns: {}
    ---
    apiVersion: kubelet.config.k8s.io/v1beta1
    kind: KubeletConfiguration
    maxPods: 50
    syncFrequency: 0s
    maxPod: 1
    ---
    apiVersion: kubeproxy.config.k8s.io/v1alpha1
    kind: KubeProxyConfiguration
    mode: ipvs
    ipvs: {strictARP: true, scheduler: ""}
    """

  @Test func carriesOverWhatHasAKey() throws {
    let conversion = try Conversion(Self.file, file: "k")
    #expect(conversion.lost == ["apiServer.extraArgs[3]", "etcd.local.dataDir", "maxPod"])
    #expect(!conversion.text.contains("abcdef"))
    #expect(conversion.errors == [])
    let spec = try #require(SpecReader.read(text: conversion.text, file: "c").spec)
    #expect(spec.kubernetes.version == KubernetesVersion(1, 34, 0))
    #expect(spec.kubernetes.featureGates == ["InPlacePodVerticalScaling": true])
    #expect(spec.controlPlane.endpoint == Endpoint(host: "k.example"))
    #expect(spec.controlPlane.admissionPlugins == ["AlwaysPullImages"])
    #expect(spec.controlPlane.apiServerFlags == ["event-ttl": ["2h"]])
    #expect(spec.network.podCIDR == CIDR("10.32.0.0/16"))
    #expect(spec.network.cni == .none && spec.network.proxyMode == .ipvs)
    #expect(spec.network.proxyConfig == ["ipvs": ["strictARP": true]])
    let host = try #require(spec.hosts.first)
    #expect(host.name == "first" && host.ssh?.address == "192.0.2.1")
    #expect(host.runtime.engine == .crio && host.taints.isEmpty && host.labels == ["a": "b"])
    #expect(host.kubelet.config == ["maxPods": 50])
  }

  @Test(arguments: [0, 4]) func noChangeIsSilent(hosts: Int) throws {
    #expect(
      try UnreportedChanges.of([InputFile(path: "k", text: Self.file)], choices: .naming(hosts))
        == []
    )
  }

  @Test func namedHostsReplaceThoseOfTheFile() throws {
    var choices = Conversion.Choices()
    choices.logins = (5...8).map { SSHSpec(address: "192.0.2.\($0)", user: "u") }
    let text = try Conversion(Self.file, file: "k", choices: choices).text
    let hosts = try #require(SpecReader.read(text: text, file: "c").spec).hosts
    #expect(hosts.map(\.roles.count) == [3, 3, 3, 1])
    #expect(hosts.allSatisfy { $0.runtime.engine == .crio && $0.ssh?.user == "u" })
  }

  @Test(arguments: [
    file.replacing("192.0.2.1", with: "1.2.3.4"),
    "apiVersion: kubeadm.k8s.io/v1beta3\nkind: ClusterConfiguration",
  ])
  func noAddressIsMadeUp(text: String) throws {
    #expect(try Conversion(text, file: "k").errors == ["spec.hosts[0].ssh.address"])
  }
}
