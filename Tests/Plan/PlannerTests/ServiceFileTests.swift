// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Testing
import Values

@testable import Planner

/// The stages of files that services read, on two hosts.
struct ServiceFileTests {
  private static func host(
    _ service: String,
    _ stage: Stage,
    flag: String,
    _ files: [String: String]
  )
    -> [StagedResource]
  {
    let unitFile = File(path: "/etc/systemd/system/\(service)", text: "--a=\(flag)\n", reason: "")
    let own = files.sorted(by: <).map { Resource.file(File(path: $0, text: $1, reason: "")) }
    var unit = Unit(name: service, dependsOn: [unitFile.id], reason: "")
    unit.otherFiles = FileConsumers(own + [.file(unitFile)]).files(
      among: own.map(\.id),
      readBy: unit
    )
    return own.map { StagedResource(.prepare, $0) }
      + [StagedResource(stage, .file(unitFile)), StagedResource(stage, .unit(unit))]
  }

  /// Returns a line for each batch.
  private static func plan(from old: [StagedResource], to new: [StagedResource]) -> [String] {
    let resources = old.map(\.resource)
    var observed: [ResourceID: Observation] = [:]
    for case .file(let file) in resources {
      let attributes = [
        "type": "file", "mode": "0644", "owner": "root", "group": "root", "sha256": file.digest.hex,
      ]
      observed[file.id] = Observation(exists: true, attributes: attributes, content: file.bytes)
    }
    for case .unit(let unit) in resources {
      let configHash = unit.configHash(HostScript.fingerprints(of: resources))
      let attributes = ["active": "active", "enabled": "enabled", "stamp": configHash]
      observed[unit.id] = Observation(exists: true, attributes: attributes)
    }
    let manifest = resources.map { ManifestEntry(id: $0.id) }
    let hosts = ["a", "b"].map { HostState($0, new, observed, manifest) }
    return Planner.stages(hosts: hosts, objects: [:]).flatMap { stage in
      stage.batches.map { batch -> String in
        let changes = batch[0].changes.map(\.action.symbol).joined()
        return "\(stage.stage.rawValue) \(batch.map(\.host).joined()) \(changes)"
      }
    }
  }

  @Test(arguments: [
    "/etc/containerd/certs.d/m.example/ca.crt", "/etc/containers/certs.d/m.example/ca.crt",
    "/etc/docker/certs.d/m.example/ca.crt", "/var/lib/kubelet/config.json",
  ])
  func aRegistrysFileStaysUntilItsNodeChanges(path: String) {
    let old = Self.host("kubelet.service", .workers, flag: "1", [path: ""])
    let new = Self.host("kubelet.service", .workers, flag: "2", [:])
    #expect(Self.plan(from: old, to: new) == ["workers a -~!", "workers b -~!"])
  }

  @Test(arguments: [
    ("etcd.service", Stage.etcd), ("kube-apiserver.service", .controlPlane),
    ("kubelet.service", .workers),
  ])
  func aFileChangesHostByHostWithItsService(service: String, stage: Stage) {
    func host(flag: String = "1", _ files: [String: String]) -> [StagedResource] {
      Self.host(service, stage, flag: flag, files)
    }
    func oneByOne(_ changes: String) -> [String] {
      ["a", "b"].map { "\(stage.rawValue) \($0) \(changes)" }
    }
    let named = host(flag: "/etc/x", ["/etc/x": "ca: /etc/y", "/etc/y": "1"])
    let edited = host(flag: "/etc/x", ["/etc/x": "ca: /etc/y", "/etc/y": "2"])
    let dropIn = host(["/etc/systemd/system/\(service).d/a.conf": ""])
    #expect(Self.plan(from: named, to: named) == [])
    #expect(Self.plan(from: host([:]), to: named) == oneByOne("++~!"))
    #expect(Self.plan(from: named, to: edited) == oneByOne("~!"))
    #expect(Self.plan(from: named, to: host([:])) == oneByOne("--~!"))
    #expect(Self.plan(from: named, to: host(flag: "/etc/x", [:])) == oneByOne("--!"))
    #expect(Self.plan(from: host([:]), to: dropIn) == oneByOne("+!"))
    #expect(Self.plan(from: dropIn, to: host([:])) == oneByOne("-!"))
    // Packages may need the files of a new host, and those that no service reads.
    #expect(Self.plan(from: [], to: named).first == "prepare ab ++")
    let repository = host(["/etc/apt/sources.list.d/a.list": ""])
    #expect(Self.plan(from: dropIn, to: repository) == ["prepare ab +"] + oneByOne("-!"))
    #expect(Self.plan(from: repository, to: dropIn) == ["prepare ab -"] + oneByOne("+!"))
  }
}
