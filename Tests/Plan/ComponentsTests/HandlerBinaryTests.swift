// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import TOMLKit
import Testing
import Values

@testable import Components
@testable import Spec

/// Where the binaries of handlers come from, and how runtimes call them.
@Suite struct HandlerBinaryTests {
  private static let gvisor = HandlerSpec(name: "a", type: .gvisor)
  private static let kata = HandlerSpec(name: "a", type: .kata)
  private static let packaged = HandlerSpec(name: "a", type: .kata, packages: ["kata-containers"])
  private static let nvidia = custom("/usr/bin/nvidia-container-runtime")
  private static let gvisorShim = "/opt/gvisor/containerd-shim-runsc-v1"
  private static let kataShim = "/opt/kata/runtime-rs/bin/containerd-shim-kata-v2"
  private static let goShim = "/opt/kata/bin/containerd-shim-kata-v2"

  private static func custom(_ path: String) -> HandlerSpec {
    HandlerSpec(name: "a", type: .custom, runtime: path)
  }

  private static func containerd(_ handlers: HandlerSpec...) -> Fixture {
    var fixture = Fixture(Minor(1, 36))
    fixture.cluster.hosts[2].runtime.handlers = handlers
    return fixture
  }

  /// Returns the table of the handler `a`.
  private static func table(_ fixture: Fixture) throws -> TOMLTable {
    let isCRIO = fixture.cluster.hosts[2].runtime.engine == .crio
    let text =
      try isCRIO
      ? fixture.crioConfiguration() : fixture.resources("gamma").text(Layout.containerdConfig)
    let keys =
      isCRIO ? ["crio", "runtime"] : ["plugins", "io.containerd.grpc.v1.cri", "containerd"]
    return try (keys + ["runtimes", "a"]).reduce(TOMLTable(string: text)) { table, key in
      try #require(table[key]?.table)
    }
  }

  private static func ids(_ fixture: Fixture) throws -> [String] {
    try Handlers.resources(fixture.context("gamma")).map(\.resource.id.description)
  }

  private static let types: [(HandlerSpec, String, String?)] = [
    (gvisor, gvisorShim, gvisorShim),
    (kata, kataShim, kataShim),
    (HandlerSpec(name: "a", type: .kata, runtime: goShim), goShim, goShim),
    (packaged, "io.containerd.kata.v2", nil),
    (HandlerSpec(name: "a", type: .gvisor, packages: ["runsc"]), "io.containerd.runsc.v1", nil),
    (
      custom("/usr/local/bin/containerd-shim-runsc-v1"), "io.containerd.runsc.v1",
      "/usr/local/bin/containerd-shim-runsc-v1"
    ),
    (nvidia, "io.containerd.runc.v2", nil),
  ]

  /// Debian 12's containerd ignores `runtime_path`, so the type alone must lead to the shim.
  @Test(arguments: types)
  func containerdFindsTheBinary(_ handler: HandlerSpec, _ type: String, _ path: String?) throws {
    let table = try Self.table(Self.containerd(handler))
    #expect(table["runtime_type"]?.string == type)
    #expect(table["runtime_path"]?.string == path)
  }

  @Test func containerdBefore16GetsNoPathAsType() throws {
    var fixture = Self.containerd(Self.custom(Self.goShim))
    fixture.facts.containerdVersion = "1.5.9"
    #expect(try Self.table(fixture)["runtime_type"]?.string == "io.containerd.kata.v2")
  }

  @Test(arguments: CgroupLayout.allCases)
  func handlersUseTheKubeletsCgroupDriver(_ layout: CgroupLayout) throws {
    var fixture = Self.containerd(Self.nvidia, HandlerSpec(name: "b", type: .gvisor))
    fixture.facts.cgroup = layout
    let resources = try fixture.resources("gamma")
    let isSystemd = resources.text(Layout.kubeletConfig).contains("\ncgroupDriver: systemd\n")
    #expect(isSystemd == (layout == .v2))
    let options = try Self.table(fixture)["options"]?.table
    #expect((options?["SystemdCgroup"]?.bool ?? false) == isSystemd)
    let runsc = try TOMLTable(string: resources.text("/etc/containerd/runsc/config.toml"))
    #expect(runsc["runsc_config"]?.table?["systemd-cgroup"]?.string == "\(isSystemd)")
  }

  @Test(arguments: [nil, "/etc/own.toml"])
  func gVisorReadsItsConfiguration(_ own: String?) throws {
    let fixture = Self.containerd(HandlerSpec(name: "a", type: .gvisor, configuration: own))
    let options = try Self.table(fixture)["options"]?.table
    #expect(options?["TypeUrl"]?.string == "io.containerd.runsc.v1.options")
    #expect(options?["ConfigPath"]?.string == own ?? "/etc/containerd/runsc/config.toml")
    #expect(try Self.ids(fixture).contains { $0.hasPrefix("file:") } == (own == nil))
  }

  @Test func crioRunsGVisorAsAShim() throws {
    let fixture = Fixture.crio(Minor(1, 37), handlers: [Self.gvisor])
    let table = try Self.table(fixture)
    #expect(table["runtime_path"]?.string == Self.gvisorShim)
    #expect(table["runtime_type"]?.string == "vm")
    #expect(table["runtime_root"]?.string == "/run/runsc")
    #expect(table["monitor_path"] == nil)
    let path = try #require(table["runtime_config_path"]?.string)
    #expect(try TOMLTable(string: fixture.resources("gamma").text(path))["grouping"]?.bool == true)
  }

  /// A path that does not exist stops CRI-O as surely as no conmon in PATH.
  @Test(arguments: [
    (CRIOSource.repository, 36, false, "/usr/libexec/crio/conmon" as String?),
    (.repository, 36, true, nil), (.repository, 26, false, nil), (.host, 36, true, nil),
  ])
  func crioFindsConmon(_ source: CRIOSource, _ minor: Int, _ inPATH: Bool, _ path: String?) throws {
    var fixture = Fixture.crio(Minor(1, minor), source: source, handlers: [Self.nvidia])
    fixture.facts.tools["conmon"] = inPATH ? "/usr/bin/conmon" : nil
    #expect(try Self.table(fixture)["monitor_path"]?.string == path)
  }

  private static let sources: [(HandlerSpec, [String])] = [
    (
      gvisor,
      [
        "package:zstd", "directory:/var/lib/kubewright/archives",
        "binary:/var/lib/kubewright/archives/gvisor.tar.zstd",
        "unpacked:/opt/gvisor", "link:/usr/local/bin/runsc",
        "file:/etc/containerd/runsc/config.toml",
      ]
    ),
    (
      kata,
      [
        "package:zstd", "module:vhost_vsock", "module:vhost_net",
        "directory:/var/lib/kubewright/archives",
        "binary:/var/lib/kubewright/archives/kata-static.tar.zst", "unpacked:/opt/kata",
      ]
    ),
    (packaged, ["package:kata-containers", "program:containerd-shim-kata-v2"]),
    (HandlerSpec(name: "a", type: .kata, runtime: goShim), ["program:\(goShim)"]),
    (nvidia, ["program:/usr/bin/nvidia-container-runtime"]),
  ]

  @Test(arguments: sources)
  func binariesAreInstalledOrRequired(_ handler: HandlerSpec, _ ids: [String]) throws {
    #expect(try Self.ids(Self.containerd(handler)) == ids)
  }

  @Test(arguments: PackageManager.allCases)
  func tarIsInstalledWhereItCanBeMissing(_ manager: PackageManager) throws {
    var fixture = Self.containerd(Self.gvisor)
    fixture.facts.packageManager = manager
    #expect(try Self.ids(fixture).contains("package:tar") == (manager != .apt))
  }

  @Test(arguments: [(kata, true), (packaged, true), (custom(goShim), true), (nvidia, false)])
  func resetUnmountsTheVolumesOfKata(_ handler: HandlerSpec, _ isKata: Bool) throws {
    let resources = try PodFootprint.resources(Self.containerd(handler).context("gamma"))
    let directories = resources.flatMap { item -> [String] in
      if case .footprint(let footprint) = item.resource { footprint.mountsBelow } else { [] }
    }
    #expect(directories.contains("/run/kata-containers") == isKata)
  }

  @Test(arguments: [
    ("3.10.0-1160.119.1.el7.x86_64", true), ("4.18.0-553.el8_10.x86_64", false),
    ("5.4.278-1.el7.elrepo.x86_64", false),
  ])
  func linux310GetsAnOlderKataWith9p(_ kernel: String, _ isLegacy: Bool) throws {
    let path = "/etc/kata-containers/configuration.toml"
    for var fixture in [Self.containerd(Self.kata), .crio(Minor(1, 34), handlers: [Self.kata])] {
      fixture.facts.kernel = kernel
      fixture.facts.packageManager = .yum
      let shim = try Self.table(fixture)["runtime_path"]?.string
      #expect(shim == (isLegacy ? Self.goShim : Self.kataShim))
      let ids = try Self.ids(fixture)
      let legacy = [
        "package:xz", "binary:/var/lib/kubewright/archives/kata-static.tar.xz", "file:\(path)",
      ]
      #expect(legacy.filter(ids.contains) == (isLegacy ? legacy : []))
      #expect(ids.contains("package:zstd") != isLegacy && ids.contains("module:vhost_vsock"))
      guard isLegacy else { continue }
      let settings = try TOMLTable(string: fixture.resources("gamma").text(path))
      #expect(settings["hypervisor"]?.table?["qemu"]?.table?["shared_fs"]?.string == "virtio-9p")
    }
  }

  @Test(arguments: [false, true]) func bundlesHaveTheOlderKataOnRequest(_ isNamed: Bool) {
    var cluster = Self.containerd(Self.kata).cluster
    if isNamed { cluster.artifacts.versions["kata-legacy"] = "3.2.0" }
    let archives = HandlerArchive.all(on: cluster.hosts[2], in: cluster, facts: nil)
    #expect(archives == (isNamed ? [.kata, .legacyKata] : [.kata]))
  }

  @Test func aKataThatTheHostHasStaysInUse() throws {
    var fixture = Self.containerd(Self.kata)
    fixture.facts.tools["containerd-shim-kata-v2"] = "/usr/local/bin/containerd-shim-kata-v2"
    #expect(try Self.ids(fixture) == ["program:containerd-shim-kata-v2"])
    #expect(try Self.table(fixture)["runtime_type"]?.string == "io.containerd.kata.v2")
    let both = Self.containerd(Self.packaged, HandlerSpec(name: "b", type: .kata))
    #expect(try Self.ids(both) == ["package:kata-containers", "program:containerd-shim-kata-v2"])
  }
}
