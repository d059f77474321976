// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Testing
import Values

@testable import Planner

/// Changes of a kubelet's resource managers and of sandboxes, on two nodes.
struct NodeDisruptionTests {
  private static func node(_ config: String = "", flag: String = "v=0", sandbox: String? = nil)
    -> [StagedResource]
  {
    let files = [
      File(path: RunningNode.config, text: "a: 1\n\(config)\nz: 1\n", reason: ""),
      File(path: "/etc/systemd/system/kubelet.service", text: RunningNode.unit(flag), reason: ""),
    ]
    let unit = Unit(name: "kubelet.service", dependsOn: files.map(\.id), reason: "")
    var prepared: [Resource] = []
    if let sandbox {
      let archive = UnpackedArchive(
        directory: "/opt/a",
        archive: "/a",
        digest: Digest(of: sandbox),
        top: ".",
        binaries: [],
        reason: ""
      )
      prepared = [.unpacked(archive)]
    }
    return prepared.map { StagedResource(.prepare, $0) }
      + (files.map(Resource.file) + [.unit(unit)]).map { StagedResource(.workers, $0) }
  }

  private static func stages(
    from old: [StagedResource],
    to new: [StagedResource],
    isWhole: Bool = true
  )
    -> [PlannedStage]
  {
    let resources = old.map(\.resource)
    var observed: [ResourceID: Observation] = [:]
    for resource in resources {
      var found = Observation(exists: true)
      switch resource {
      case .file(let file):
        found.attributes = ["type": "file", "mode": "0644", "owner": "root", "group": "root"]
        found.attributes["sha256"] = file.digest.hex
        found.content = file.bytes
      case .unit(let unit):
        found.attributes = ["active": "active", "enabled": "enabled"]
        found.attributes["stamp"] = unit.configHash(HostScript.fingerprints(of: resources))
      case .unpacked(let archive):
        found.attributes["stamp"] = archive.digest.hex
        found.attributes["value"] = isWhole ? nil : "missing"
      default: break
      }
      observed[resource.id] = found
    }
    let manifest = resources.map { ManifestEntry(id: $0.id) }
    return Planner.stages(
      hosts: ["a", "b"].map { HostState($0, new, observed, manifest) },
      objects: [:]
    )
  }

  @Test(arguments: [true, false])
  func dockerWithTheHostsOwnSettingsRestartsAfterADrain(hasOurs: Bool) {
    func node(proxy: String) -> [StagedResource] {
      let paths = ["/etc/proxy.conf"] + (hasOurs ? ["/etc/docker/daemon.json"] : [])
      let files = paths.map { File(path: $0, text: proxy, reason: "") }
      let unit = Unit(name: "docker.service", dependsOn: files.map(\.id), reason: "")
      return (files.map(Resource.file) + [.unit(unit)]).map { StagedResource(.workers, $0) }
        + Self.node()
    }
    let hosts = Self.stages(from: node(proxy: "a"), to: node(proxy: "b")).flatMap(\.hosts)
    #expect(hosts.map { $0.disruptions.contains(.runtimeRestart) } == [!hasOurs, !hasOurs])
  }

  private static let pinned = "cpuManagerPolicy: \"static\"\n"
  private static let numa = "memoryManagerPolicy: \"Static\"\nreservedMemory:\n  - numaNode: "

  @Test(arguments: [
    ("", pinned, true), (pinned, "", true), ("", "cpuManagerPolicy: \"none\"", false),
    ("", "topologyManagerPolicy: \"restricted\"", true), (numa + "0", numa + "1", true),
    ("", "reservedSystemCPUs: \"0\"", false), (pinned, pinned + "reservedSystemCPUs: \"0\"", true),
    (pinned + "kubeReserved:\n  cpu: 1", pinned + "kubeReserved:\n  cpu: 2", true),
    (pinned + "kubeReserved:\n  a: 1\n  b: 2", pinned + "kubeReserved:\n  b: 2\n  a: 1", false),
    (pinned, pinned + "containerLogMaxFiles: 3", false),
  ])
  func aFieldOfAManagerNeedsADrain(old: String, new: String, drains: Bool) {
    let plans = Self.stages(from: Self.node(old), to: Self.node(new)).flatMap(\.hosts)
    #expect(plans.map { $0.disruptions == [.resourceManagers] } == [drains, drains])
  }

  @Test(arguments: [("", true), (pinned, false)])
  func aFlagCountsLikeItsField(old: String, drains: Bool) {
    let new = Self.node(flag: "cpu-manager-policy=static")
    let plans = Self.stages(from: Self.node(old), to: new).flatMap(\.hosts)
    #expect(plans.map { $0.disruptions == [.resourceManagers] } == [drains, drains])
  }

  @Test(arguments: [
    (["cpu=none"], pinned, true), (["cpu=static"], "", true), (["memory=None"], numa + "0", true),
    (["cpu=static", "memory=None"], pinned, false), (["cpu=none"], "", false), ([], pinned, false),
  ])
  func theStateTellsAnAdoptedKubeletsPolicies(policies: [String], new: String, drains: Bool) {
    let observed = [Planner.kubeletUnit: Observation(exists: true)]
    let host = HostState("a", Self.node(new), observed, [], policies: policies)
    #expect(host.changes.flatMap(\.disruptions) == (drains ? [.resourceManagers] : []))
  }

  @Test(arguments: [true, false]) func anEditAfterAdoptNeedsADrain(hasKubelet: Bool) {
    let observed = [Planner.kubeletUnit: Observation(exists: hasKubelet)]
    let host = HostState("a", Self.node(), observed, [], editsManagers: true)
    #expect(host.changes.flatMap(\.disruptions) == (hasKubelet ? [.resourceManagers] : []))
  }

  @Test func theStateGoesBeforeTheSettingsChange() throws {
    let new = Self.node(Self.pinned)
    let plan = try #require(Self.stages(from: Self.node(), to: new).first?.hosts.first)
    let request = ApplyRequest(
      cluster: "c",
      host: "a",
      stage: "workers",
      desired: new.map(\.resource),
      changes: plan.changes,
      manifest: []
    )
    let script = HostScript.apply(request)
    let removal = try #require(script.firstRange(of: "systemctl stop kubelet.service && rm -f"))
    #expect(script[removal.upperBound...].contains("cpuManagerPolicy"))
    #expect(!script[..<removal.lowerBound].contains("cpuManagerPolicy"))
  }

  @Test(
    arguments: [
      ("1", "2", true, ["workers a drain", "workers b drain"]),
      ("1", nil, true, ["workers a drain", "workers b drain"]),
      (nil, "1", true, ["prepare ab", "workers a", "workers b"]), ("1", "1", false, ["prepare ab"]),
    ] as [(String?, String?, Bool, [String])]
  )
  func aSandboxChangesOnOneDrainedNode(old: String?, new: String?, isWhole: Bool, lines: [String]) {
    // A handler that comes or goes also changes the settings of a service.
    let before = Self.node(old == nil ? "" : "b: 1", sandbox: old)
    let after = Self.node(new == nil ? "" : "b: 1", sandbox: new)
    let found = Self.stages(from: before, to: after, isWhole: isWhole).flatMap { stage in
      stage.batches.map { batch -> String in
        let drain = batch[0].disruptions == [.sandbox] ? " drain" : ""
        return "\(stage.stage.rawValue) \(batch.map(\.host).joined())\(drain)"
      }
    }
    #expect(found == lines)
  }
}
