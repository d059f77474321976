// SPDX-License-Identifier: Apache-2.0

import Components
import Planner
import Resources
import Spec
import Testing
import Values

@testable import Facts

@Suite struct DiscardedSettingTests {
  private static func file(_ path: String, _ text: String = "ours") -> Resource {
    .file(File(path: path, text: text, reason: ""))
  }

  private static func found(_ text: String) -> Observation {
    let state = ["type": "file", "mode": "0644", "sha256": Digest(of: text).hex]
    return Observation(exists: true, attributes: state)
  }

  /// Returns the warnings for a host; `owned` says whether its manifest lists the resources.
  private static func warnings(
    _ resources: [(Resource, Observation?)],
    owned: Bool = false,
    edit: (inout HostFacts) -> Void = { _ in }
  ) -> [String] {
    var facts = HostFacts(hostname: "a", manifestCluster: owned ? "demo" : nil)
    facts.setup = HostSetup()
    edit(&facts)
    let desired = resources.map(\.0)
    let manifest = owned ? desired.map { ManifestEntry(id: $0.id) } : []
    let observed = Dictionary(uniqueKeysWithValues: resources.map { ($0.0.id, $0.1) })
      .compactMapValues(\.self)
    let host = HostState(
      host: "a",
      desired: desired.map { StagedResource(.workers, $0) },
      observed: observed,
      changes: HostScript.changes(desired: desired, observed: observed, manifest: manifest)
    )
    let cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 0)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: []
    )
    return Preflight.warnings(
      cluster: cluster,
      facts: ["a": facts],
      hosts: [host],
      manifests: ["a": manifest]
    )
  }

  @Test(arguments: [
    ("encrypted", "0600", "a: `up` replaces the encrypted file /a with its clear text"),
    ("former", "0644", "a: the mode 0644 lets every user read the decrypted file /a"),
    ("former", "0600", ""),
  ])
  func unexpectedClearTextIsAnnounced(onHost: String, mode: String, start: String) throws {
    var file = File(path: "/a", content: .secret(Sensitive("clear")), reason: "")
    file.mode = try #require(FileMode(mode))
    file.decryptedFrom = Digest(of: "encrypted")
    let found = Self.warnings([(.file(file), Self.found(onHost))], owned: true)
    let starts = found.map { text in String(text.prefix { $0 != ";" }) }
    #expect(starts.joined() == start)
  }

  @Test func filesOfOthersAreNamed() {
    let files = [
      (Self.file("/a"), Self.found("theirs")), (Self.file("/b"), Self.found("ours")),
      (Self.file("/c"), nil),
    ]
    #expect(
      Self.warnings(files) == [
        "a: `up` replaces files that Kubewright did not write, and `reset` restores them: /a"
      ]
    )
    #expect(Self.warnings(files, owned: true) == [])
    #expect(Self.warnings(files) { $0.manifestCluster = "demo" } == [], "it was adopted")
  }

  @Test(arguments: [("ours", 1), ("of the previous spec", 0)])
  func anEditOnTheHostIsToldFromOneOfTheSpec(_ startedWith: String, _ count: Int) {
    let unit = Unit(name: "a.service", dependsOn: [Self.file("/a").id], reason: "")
    let configHash = unit.configHash(HostScript.fingerprints(of: [Self.file("/a", startedWith)]))
    let running = Observation(exists: true, attributes: ["active": "active", "stamp": configHash])
    let found = Self.warnings(
      [(Self.file("/a"), Self.found("other")), (.unit(unit), running)],
      owned: true
    )
    #expect(
      found.map { $0.hasSuffix("made on the host to /a") } == Array(repeating: true, count: count)
    )
  }

  @Test func onlyTheKeysThatContainerdLosesAreNamed() {
    let file = [(Self.file("/etc/containerd/config.toml"), Self.found("theirs") as Observation?)]
    let replaced = ["root", "version", "plugins.cri.cni.bin_dir", "plugins.internal.v1.opt.path"]
    func warnings(_ keys: [String]) -> [String] {
      Self.warnings(file) {
        $0.setup?.containerdKeys = keys
        $0.setup?.containerdFolders = ["root": "/data"]
      }
    }
    #expect(warnings(replaced) == [])
    let found = warnings(replaced + ["metrics.address"])
    #expect(found.map { $0.contains("config.toml: metrics.address;") } == [true])
  }

  @Test func overriddenSettingsAreNamedOnce() {
    let resources: [(Resource, Observation?)] = [
      (.sysctl(Sysctl(key: "kernel.panic", value: "10", reason: "")), nil),
      (.sysctl(Sysctl(key: "vm.panic_on_oom", value: "0", reason: "")), nil),
      (Self.file("/etc/crio/crio.conf.d/50.conf", "[crio]\nstorage_driver = \"overlay\"\n"), nil),
      (.swap(SwapOff(reason: "")), Observation(exists: true, attributes: ["active": "1"])),
    ]
    func edit(_ facts: inout HostFacts) {
      facts.swaps = ["/swap.img"]
      facts.setup?.settings = [("kernel.panic", "0"), ("vm.panic_on_oom", "0"), ("driver", "zfs")]
        .map { HostSetup.Setting(key: $0, value: $1, file: "/own") }
    }
    #expect(
      Self.warnings(resources, edit: edit) == [
        """
        a: `up` turns off the swap on /swap.img, even after a reboot; `system: {swap: keep}` keeps \
        it
        """,
        "a: `up` sets kernel.panic to 10, which overrides 0 of /own",
        "a: `up` sets driver to overlay, which overrides zfs of /own",
      ]
    )
    #expect(Self.warnings(resources, owned: true, edit: edit) == [])
  }

  @Test func theFirstRestartOfDockerIsNamed() {
    let file = Self.file("/etc/docker/daemon.json")
    let unit = Resource.unit(Unit(name: "docker.service", dependsOn: [file.id], reason: ""))
    let running = Observation(exists: true, attributes: ["active": "active"])
    let found = Self.warnings([(file, nil), (unit, running)])
    #expect(found.map { $0.contains("restarts Docker") } == [true])
    #expect(Self.warnings([(file, nil), (unit, nil)]) == [])
  }
}
