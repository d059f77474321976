// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Facts
import Platform
import Resources
import Spec
import Testing
import Values

/// The complete state of three hosts as readable text.
///
/// Secrets are fingerprints.
@Suite struct GoldenTests {
  @Test(arguments: [(KubernetesVersion(1, 20, 2), "v1.20.2"), (Catalog.standard.newest, "newest")])
  func hostsMatchTheGoldenFiles(_ version: KubernetesVersion, _ name: String) throws {
    let fixture = Fixture(version)
    for (host, resources) in try fixture.everything() {
      try Self.compare(
        resources.map(Self.describe).joined(separator: "\n"),
        "\(name)-\(host).txt"
      )
    }
    let objects =
      ClusterObjects.all(fixture.cluster)
      + ClusterObjects.nodePatches(fixture.cluster, podSubnets: fixture.podSubnets)
    try Self.compare(
      objects.map {
        "\($0.name)\n  # \($0.reason)\n  # \($0.summary)\n  \($0.path)\n\($0.content.json)"
      }
      .joined(separator: "\n"),
      "\(name)-objects.txt"
    )
  }

  /// A worker with CRI-O on CentOS 7, and its RuntimeClass.
  @Test(arguments: [Minor(1, 11), Minor(1, 20), Minor(1, 36)])
  func workersWithCRIOMatchTheGoldenFile(_ minor: Minor) throws {
    let fixture = Fixture.crio(minor)
    let runtime = try CRIO.resources(fixture.context("gamma"))
    let classes = ClusterObjects.all(fixture.cluster).filter {
      $0.name.hasPrefix("runtimeclass/")
    }
    try Self.compare(
      runtime.map(Self.describe).joined(separator: "\n")
        + classes.map { "\n\($0.name)\n  # \($0.reason)\n  \($0.path)\n\($0.content.json)" }
        .joined(),
      "crio-\(minor).txt"
    )
  }

  /// Workers of systems that EKS users have: one complete file, and a diff for each other worker.
  @Test(arguments: RecordedWorker.all)
  func recordedWorkersMatchTheGoldenFile(_ worker: RecordedWorker) throws {
    func text(_ worker: RecordedWorker) throws -> String {
      try worker.fixture().resources("worker").map(Self.describe).joined(separator: "\n")
    }
    let base = try #require(RecordedWorker.all.first { $0.host == .rhel9 })
    let file = "worker-\(base).txt"
    if "\(worker)" == "\(base)" { return try Self.compare(text(base), file) }
    let old = Array(try text(base).utf8)
    let new = Array(try text(worker).utf8)
    let diff = try #require(UnifiedDiff(old: old, new: new, path: file)?.text)
    #expect(!diff.contains("\n…"), "the diff is truncated")
    try Self.compare(diff, "worker-\(worker).diff")
  }

  /// A machine outside AWS that joins an EKS cluster.
  @Test func hybridNodesMatchTheGoldenFile() throws {
    var fixture = Fixture.hybrid(Minor(1, 33))
    fixture.facts = try RecordedHost.debian12.facts()
    fixture.facts.instance = nil
    try Self.compare(
      try fixture.resources("rack-1").map(Self.describe).joined(separator: "\n"),
      "hybrid-node.txt"
    )
  }

  @Test func switchesMatchTheGoldenFiles() throws {
    let fixture = Fixture.eos()
    for host in ["veos-b", "veos-l1"] {
      try Self.compare(
        try fixture.resources(host).map(Self.describe).joined(separator: "\n"),
        "\(KubernetesVersion(1, 20, 2))-eos-\(host).txt"
      )
    }
  }

  /// The resources and API objects of flannel.
  @Test func workersWithFlannelMatchTheGoldenFile() throws {
    var fixture = Fixture()
    fixture.cluster.network.cni = .flannel
    fixture.facts.filtersInput = true
    fixture.supplied = ["flannel", "flanneld"]
    let resources = try fixture.resources("gamma").filter { item in
      ["flannel", "cni", "footprint", "network"].contains { "\(item.resource.id)".contains($0) }
    }
    let objects = ClusterObjects.all(fixture.cluster).filter { $0.name.contains("flannel") }
    try Self.compare(
      resources.map(Self.describe).joined(separator: "\n")
        + objects.map { "\n\($0.name)\n  # \($0.reason)\n  \($0.path)\n\($0.content.json)" }
        .joined(),
      "flannel.txt"
    )
  }

  /// What differs on a host of a cluster with IPv6 addresses, or with IPv4 and IPv6 addresses.
  @Test(arguments: ["ipv6.txt", "dual-stack.txt"])
  func hostsWithIPv6MatchTheGoldenFile(_ name: String) throws {
    var fixture = Fixture()
    fixture.cluster.controlPlane.endpoint = nil
    if name == "ipv6.txt" {
      fixture.cluster.network = .ipv6
      for index in fixture.cluster.hosts.indices {
        fixture.cluster.hosts[index].nodeIP = Fixture.ipv6Address(of: index)
      }
    } else {
      fixture.haveBothFamilies()
    }
    fixture.facts.filtersInput = true
    let shown = [
      "network", "conflist", "etcd.service", "kube-apiserver.service", "kubelet/config.yaml",
      "kube-proxy/config.yaml", "haproxy", "sysctl:net", "/etc/hosts",
    ]
    let resources = try ["alpha", "gamma"].flatMap { try fixture.resources($0) }.filter { item in
      shown.contains { "\(item.resource.id)".contains($0) }
    }
    try Self.compare(resources.map(Self.describe).joined(separator: "\n"), name)
  }

  static func compare(_ text: String, _ name: String) throws {
    let path = #filePath.replacing("GoldenTests.swift", with: "Goldens/\(name)")
    if let wish = getenv("KUBEWRIGHT_REGENERATE_GOLDENS"), String(cString: wish) == "1" {
      try Tool.write(text, to: path)
    }
    #expect(Tool.read(path) == text, "\(name) differs")
  }

  static func describe(_ item: StagedResource) -> String {
    let detail: String
    var body = ""
    switch item.resource {
    case .file(let file):
      detail = " \(file.mode) \(file.owner):\(file.group)"
      switch file.content {
      case .open(let bytes): body = String(decoding: bytes, as: UTF8.self)
      case .secret(let secret): body = "\(secret)\n"
      }
    case .directory(let directory):
      detail =
        " \(directory.mode) \(directory.owner):\(directory.group)"
        + (directory.ownsContents ? " with contents" : "")
    case .link(let link): detail = " -> \(link.target)"
    case .block(let block):
      detail = " \(block.label)"
      body = block.lines.map { "\($0)\n" }.joined()
    case .sysctl(let sysctl): detail = " = \(sysctl.value)" + (sysctl.optional ? " optional" : "")
    case .kernelModule(let module): detail = module.shownBy.map { " shown by \($0)" } ?? ""
    case .package(let package): detail = " by \(package.manager)"
    case .aptKey(let key): detail = " from \(key.url)"
    case .rpmKey(let key): detail = " from \(key.url)"
    case .keptPackages(let kept):
      detail = ""
      body = kept.packages.map { "\($0)\n" }.joined()
    case .binary(let binary): detail = " \(binary.mode) from \(binary.source)"
    case .unpacked(let unpacked): detail = " from \(unpacked.archive)"
    case .requiredBinary: detail = " is required"
    case .programs(let called): detail = " \(called.programs.joined(separator: " "))"
    case .user(let user):
      detail = " home \(user.home)" + (user.uid.map { " number \($0)" } ?? "")
    case .authorizedKey(let key): detail = " \(key.line)"
    case .swap, .staticPod, .etcdData: detail = ""
    case .flashImage(let image): detail = "\(image.mebibytes) MiB"
    case .memoryMount(let mount): detail = " \(mount.mebibytes) MiB as \(mount.source)"
    case .absence(let absence): detail = absence.ours == nil ? "" : " taken away"
    case .image(let image): detail = " from \(image.archive) into \(image.engine)"
    case .footprint(let footprint):
      detail =
        " \((footprint.interfaces + footprint.mountsBelow + footprint.chainPrefixes).joined(separator: " "))"
        + (footprint.dockerContainers ? " docker" : "")
        + footprint.nftTables.map { " table \($0)" }.joined()
        + (footprint.vpcCNI ? " and the VPC CNI's" : "")
    case .firewalld(let policies): detail = " \(policies.names.joined(separator: " "))"
    case .firewalldDirect(let direct):
      detail = ""
      body = direct.rules.map { "\($0)\n" }.joined()
    case .unit(let unit):
      detail = unit.reloads ? " reloads" : ""
      body =
        unit.dependsOn.map { "reads \($0)\n" }.joined()
        + unit.rereads.map { "rereads \($0.path)\n" }.joined()
        + unit.follows.map { "follows \($0)\n" }.joined()
    }
    let header =
      "\(item.stage.rawValue) \(item.resource.id)\(detail)\n  # \(item.resource.reason)\n"
    return header + body.indented(by: 4)
  }
}
