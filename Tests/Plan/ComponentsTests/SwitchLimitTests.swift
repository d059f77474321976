// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Testing
import Values

@testable import Facts

/// A switch keeps memory and flash for its own job.
@Suite struct SwitchLimitTests {
  private static let flash = "/mnt/flash/kubernetes"

  @Test(arguments: [
    (1950, "veos-b", 1088, 384 + 192, 128), (3889, "veos-b", 2176, 768 + 256, 256),
    (3950, "veos-b", 2176, 768 + 256, 256), (3889, "veos-l1", 2176, 192 + 448, 256),
    (7862, "veos-l1", 3072, 192 + 1344, 256),
  ])
  func reservesMemory(total: Int, host: String, system: Int, kube: Int, eviction: Int) throws {
    var fixture = Fixture.eos()
    fixture.facts.memoryMiB = total
    let text = try fixture.resources(host).text("\(Self.flash)/var/lib/kubelet/config.yaml")
    #expect(text.contains("\nsystemReserved:\n  memory: \"\(system)Mi\"\n"))
    #expect(text.contains("\nkubeReserved:\n  memory: \"\(kube)Mi\"\n"))
    #expect(text.contains("\n  memory.available: \"\(eviction)Mi\"\n  nodefs.available: "))
  }

  @Test func theSpecTakesPrecedence() throws {
    var fixture = Fixture.eos()
    fixture.cluster.hosts[0].kubelet.config = ["systemReserved": ["memory": "1Gi"]]
    fixture.cluster.audit.maxSize = 50
    let resources = try fixture.resources("veos-b")
    let kubelet = resources.text("\(Self.flash)/var/lib/kubelet/config.yaml")
    #expect(kubelet.contains("\nsystemReserved:\n  memory: \"1Gi\"\n"))
    #expect(!kubelet.contains("kubeReserved"))
    let unit = resources.text("\(Self.flash)/etc/systemd/system/kube-apiserver.service")
    #expect(unit.contains("--audit-log-maxsize=50 ") && unit.contains("--audit-log-maxbackup=2 "))
  }

  @Test(arguments: [(12, true), (23, true), (24, false)])
  func anOldKubeletCannotLowerItsOOMScore(minor: Int, isConfined: Bool) throws {
    var fixture = Fixture.eos(KubernetesVersion(1, minor, 0))
    fixture.supplied += ["cri-dockerd"]
    let path: String = "\(Self.flash)/etc/systemd/system/kubelet.service"
    let unit = try fixture.resources("veos-l1").text(path)
    let lines: String = "\nOOMScoreAdjust=500\nCapabilityBoundingSet=~CAP_SYS_RESOURCE\n"
    #expect(unit.contains("\nExecStart=") && unit.contains(lines) == isConfined)
  }

  @Test func noServiceIsProtectedFromTheOOMKiller() throws {
    let texts = try Fixture.eos().resources("veos-b").files
      .map { String(decoding: $0.bytes, as: UTF8.self) }
    #expect(texts.count { $0.contains("\nOOMScoreAdjust=500\n") } == 5)
    #expect(texts.count { $0.contains("\noomScoreAdj: 500\n") } == 2)
    #expect(!texts.contains { $0.contains("OOMScoreAdjust=-") })
  }

  @Test(
    arguments: [
      ("ext4", nil, false), ("vfat", nil, true), ("fuseblk", nil, true), ("vfat", .mount, false),
      ("vfat", .image, true),
    ] as [(String, FlashFacts.Home?, Bool)]
  )
  func onlyFATGetsAnImage(fileSystem: String, home: FlashFacts.Home?, hasImage: Bool) throws {
    var fixture = Fixture.eos()
    fixture.facts.flash?.fileSystem = fileSystem
    fixture.facts.flash?.home = home
    let resources = try fixture.resources("veos-b").map(\.resource)
    #expect((FlashImage(in: resources) != nil) == hasImage)
    for case .block(let block) in resources where block.path == "/mnt/flash/rc.eos" {
      #expect(block.lines.contains { $0.contains("mount -t ext4") } == hasImage)
    }
  }

  /// Otherwise each plan would change the boot script.
  @Test func onlyTheImageDependsOnTheFreeSpace() throws {
    func resources(free: Int) throws -> [Resource] {
      var fixture = Fixture.eos()
      fixture.facts.flash = FlashFacts(fileSystem: "vfat", freeMiB: free)
      return try fixture.resources("veos-b").map(\.resource)
    }
    let small = try resources(free: 700)
    let large = try resources(free: 3000)
    #expect(FlashImage(in: small)?.mebibytes == 572)
    #expect(FlashImage(in: large)?.mebibytes == 896)
    #expect(HostScript.fingerprints(of: small) == HostScript.fingerprints(of: large))
  }

  @Test func namesTheLinesOfTheACL() {
    var cluster = Fixture.eos().cluster
    cluster.network.cni = .vxlan
    cluster.hosts.removeLast()
    let first = cluster.hosts[0].nodeIP
    let second = cluster.hosts[1].nodeIP
    #expect(
      ControlPlaneACL.lines(for: cluster.hosts[0], in: cluster, facts: [:]) == [
        "permit tcp any any eq 6443", "permit tcp host \(first) any range 2379 2380",
        "permit tcp host \(first) any eq 10250", "permit tcp host \(second) any eq 10250",
        "permit tcp 10.244.0.0/16 any eq 10250", "permit tcp any any range 30000 32767",
        "permit udp any any range 30000 32767", "permit udp host \(first) any eq 8472",
        "permit udp host \(second) any eq 8472",
      ]
    )
  }
}
