// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import TOMLKit
import Testing
import Values

/// What CRI-O needs on old kernels, and for images that no registry has.
@Suite struct CRIOHostTests {
  @Test(arguments: RecordedHost.allCases)
  func centOS7MayDetachMounts(host: RecordedHost) throws {
    var fixture = Fixture.crio(Minor(1, 31), handlers: [])
    fixture.facts.kernel = try host.facts().kernel
    let setting = try fixture.resources("gamma").first {
      $0.resource.id.name == "fs.may_detach_mounts"
    }
    #expect(setting?.stage == (host == .centOS7 ? .prepare : nil))
  }

  @Test(
    arguments: [
      (CgroupLayout.v1, [], true), (.hybrid, [], true), (.v2, [], false),
      (.v1, ["/var/lib/kubelet/pods"], false),
      (.v2, ["/var/lib/kubelet/pods", Probe.crioRuntime], true),
    ] as [(CgroupLayout, [String], Bool)]
  )
  func newNodesWithOldCgroupsGetRunc(cgroup: CgroupLayout, paths: [String], isRunc: Bool) throws {
    var fixture = Fixture.crio(Minor(1, 31), handlers: [])
    fixture.cluster.hosts[2].runtime.crio = nil
    fixture.facts.cgroup = cgroup
    fixture.facts.paths = .init(paths)
    let text = try fixture.resources("gamma").text(Probe.crioRuntime)
    #expect(text.contains("default_runtime = \"runc\"") == isRunc)
  }

  @Test func centOS7GetsRuncFromAnyMirror() throws {
    var fixture = Fixture.crio(Minor(1, 34), handlers: [])
    fixture.facts = try RecordedHost.centOS7.facts()
    #expect(try fixture.resources("gamma").text(Probe.crioRuntime).contains("= \"runc\""))
  }

  @Test(arguments: CRIOSource.allCases)
  func containersOutliveARestart(source: CRIOSource) throws {
    let resources = try Fixture.crio(Minor(1, 34), source: source, handlers: []).resources("gamma")
    let files = resources.filter {
      $0.resource.id.name.hasPrefix("/etc/systemd/system/crio.service")
        && resources.text($0.resource.id.name).contains("\nKillMode=process\n")
    }
    // An existing node loads the drop-in in an earlier stage than any restart.
    #expect(files.map(\.stage) == [source == .host ? .workers : .prepare])
  }

  @Test(arguments: [(27, false), (28, true), (37, true)])
  func loadedImagesArePinned(minor: Int, isPinned: Bool) throws {
    let text = try Fixture.crio(Minor(1, minor), handlers: []).resources("gamma")
      .text("/etc/crio/crio.conf.d/51-kubewright-images.conf")
    let names = try TOMLTable(string: text)["crio"]?.table?["image"]?.table?["pinned_images"]?.array
    #expect((names?.contains { $0.string == ShellImage.delivered } == true) == isPinned)
  }
}
