// SPDX-License-Identifier: Apache-2.0

import Conversion
import Facts
import Operations
import Spec
import TestSupport
import Testing
import Values

/// What `adopt` must not lose without a word.
@Suite struct AdoptionGapTests {
  private typealias Old = ExistingClusterTests

  private static let registry: [String: String] = [
    "containerd": """
    [plugins."io.containerd.grpc.v1.cri".registry.configs."r.example".tls]
      ca_file = "/etc/r.pem"
    """, "file:containerd:/etc/r.pem": "BEGIN CERTIFICATE",
  ]

  @Test(
    arguments: [
      ([], ["failed:services": "leader changed"], "leader changed"),
      ([], ["stopped:kubelet": "yes"], "kubelet.service does not run"),
      (["--encryption-provider-config=/keys"], [:], "/keys, which is missing"),
      ([], registry.filter { $0.key == "containerd" }, "/etc/r.pem (the file is missing)"),
    ] as [([String], [String: String], String)]
  )
  func anIncompleteReadingIsRefused(flags: [String], files: [String: String], text: String) {
    let error = #expect(throws: (any Error).self) {
      try Old.cluster(apiServer: Old.apiFlags + flags, others: files).takeover()
    }
    #expect(error.map { "\($0)" }?.contains(text) == true)
  }

  @Test func otherTokenKeysAndUnnamedMembersGetWarnings() throws {
    let cluster = try Old.cluster(
      apiServer: Old.apiFlags + ["--etcd-servers=https://10.0.0.1:2379,https://10.0.0.9:2379"],
      others: ["sa.pub": "BEGIN PUBLIC KEY\nBEGIN PUBLIC KEY", "failed:kubelet:two": "timeout"]
    )
    let losses = cluster.losses(try cluster.takeover().spec).joined()
    #expect(losses.contains("--service-account-key-file") && losses.contains("etcd on 10.0.0.9;"))
  }

  @Test(arguments: [(["cgroupfs"], true), (["systemd"], false), (["cgroupfs", "systemd"], false)])
  func podsKeepTheirCgroupDriver(used: [String], isRefused: Bool) throws {
    let files: [String: String] = Dictionary(used.map { ("cgroup-driver:\($0)", "yes") }) { $1 }
    let cluster = try Old.cluster(others: files)
    #expect(((try? cluster.takeover()) == nil) == isRefused)
  }

  /// Returns why a single host with this runtime is refused; empty if it is not.
  private static func refusal(
    _ runtime: String,
    networks: [String] = [],
    _ files: [String: String] = [:]
  ) -> String {
    let nodes: String = """
      {"items": [{"metadata": {"name": "one"}, "status": {
        "addresses": [{"type": "InternalIP", "address": "10.0.0.1"}],
        "nodeInfo": {"containerRuntimeVersion": "\(runtime)://1.20.0"}}}]}
      """
    var setup = HostSetup()
    setup.cniFiles = networks
    do {
      _ = try Old.cluster(hosts: [1], others: files.merging(["nodes": nodes]) { $1 }, setup: setup)
        .takeover()
      return ""
    } catch { return "\(error)" }
  }

  @Test(arguments: [
    ("cri-o", ["10-crio-bridge.conflist"], true), ("cri-o", ["00-10-crio-bridge.conflist"], false),
    ("cri-o", ["100-crio-bridge.conf", "10-calico.conflist"], false),
    ("containerd", ["10-crio-bridge.conflist"], false),
  ])
  func anExampleNetworkInUseIsRefused(runtime: String, networks: [String], isRefused: Bool) {
    let text: String = Self.refusal(runtime, networks: networks)
    #expect(isRefused ? text.contains("lose its pod network") : text.isEmpty, "\(text)")
  }

  @Test(
    arguments: [
      ("cri-o", [:], true), ("containerd", [:], false),
      ("cri-o", ["crio-policy-stays": "yes"], false),
      ("cri-o", ["crio-policy-stays": "yes", "version": #"{"gitVersion": "v1.16.2"}"#], true),
    ] as [(String, [String: String], Bool)]
  )
  func aStrictImagePolicyMustStay(runtime: String, files: [String: String], isRefused: Bool) {
    let text: String = Self.refusal(runtime, files.merging(["crio-policy": "/p.json"]) { $1 })
    #expect(isRefused ? text.contains("/p.json rejects") : text.isEmpty, "\(text)")
  }

  @Test func theLossesOfCRIOAreNamed() throws {
    let cluster = try Old.cluster()
    var spec = try cluster.spec()
    spec.hosts[1].runtime.engine = .crio
    #expect(
      cluster.losses(spec).joined().hasPrefix("CRI-O on two will use Kubewright's pause image")
    )
  }

  @Test func theTimerOfKubesprayIsNamed() throws {
    let cluster = try Old.cluster(others: ["renewal-timer": "yes"])
    #expect(cluster.losses(try cluster.spec()).joined().hasSuffix("renew.timer` on host-1"))
  }

  @Test func theCAOfARegistryIsCopied() throws {
    let (spec, settings) = try Old.cluster(others: Self.registry).takeover()
    #expect(spec.registries.map(\.caFile) == ["adopted/r.example-ca.crt"])
    #expect(settings.files == ["adopted/r.example-ca.crt": "BEGIN CERTIFICATE"])
    #expect(!settings.warnings.contains { $0.hasPrefix("containerd") })
  }

  @Test func aDirectoryThatCannotBeMadeIsNamed() throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    try scratch.write("", to: "adopted")
    let settings = try Old.cluster(others: Self.registry).takeover().settings
    let error = #expect(throws: Failure.self) {
      try AdoptedFiles(of: settings, in: scratch.path + "/").write()
    }
    #expect(
      error?.description.contains("cannot create the directory \(scratch.path)/adopted") == true
    )
  }

  @Test func containerdKeepsWhatItMigrates() throws {
    let dump = """
      [plugins.'io.containerd.cri.v1.images']
        max_concurrent_downloads = 9
        concurrent_layer_fetch_buffer = 8
      [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]
        cgroup_writable = true
      """
    let (spec, settings) = try Old.cluster(others: ["containerd": dump]).takeover()
    let kept: JSONValue = [
      "max_concurrent_downloads": 9,
      "containerd": ["runtimes": ["runc": ["cgroup_writable": true]]],
    ]
    #expect(
      spec.hosts[0].runtime.containerd.config["plugins"]?["io.containerd.grpc.v1.cri"] == kept
    )
    #expect(settings.warnings.contains { $0.contains("concurrent_layer_fetch_buffer") })
  }

  @Test func aFlagStaysThatEqualsTheDefaultOfALaterRelease() throws {
    let config = try Old.cluster(others: [
      "service:kubelet": "kubelet\0--kube-api-qps=50\0--node-status-update-frequency=4s",
      "kubelet:one": """
      {"kubeletconfig": {"kubeAPIQPS": 50, "nodeStatusUpdateFrequency": "4s",
        "nodeStatusReportFrequency": "5m0s"}}
      """,
    ]).takeover().spec.hosts[0].kubelet.config
    #expect(config["kubeAPIQPS"] == 50)
    #expect(config["nodeStatusReportFrequency"] == "5m0s")
    #expect(config["evictionHard"]?["imagefs.inodesFree"] == "5%")
  }
}
