// SPDX-License-Identifier: Apache-2.0

import Resources
import Testing
import Values

@Suite("The difference of two desired states") struct TwoStatesTests {
  /// Plans of later upgrades compare two desired states, because the hosts do not have the first yet.
  @Test func twoDesiredStatesAreCompared() {
    func state(_ text: String, _ script: String) -> [Resource] {
      let file = File(path: "/etc/a", text: text, reason: "test")
      let binary = Binary(
        path: "/bin/b",
        digest: Digest(of: script),
        size: 1,
        source: "",
        reason: ""
      )
      return [
        .file(file), .binary(binary), .file(File(path: "/etc/same", text: "same", reason: "test")),
        .unit(.init(name: "a.service", dependsOn: [file.id], reason: "test")),
        .unit(.init(name: "b.service", dependsOn: [binary.id], reason: "test")),
      ]
    }
    func changes(_ old: [Resource], _ new: [Resource]) -> [String] {
      HostScript.changes(from: old, to: new).map { "\($0.action.symbol) \($0.id)" }
    }
    let old = state("one\n", "1")
    #expect(changes(old, old) == [])
    #expect(changes(old, state("one\n", "2")) == ["~ binary:/bin/b", "! unit:b.service"])
    #expect(changes(old, state("two\n", "1")) == ["~ file:/etc/a", "! unit:a.service"])
    #expect(
      changes(old, Array(old.prefix(2))) == [
        "- unit:b.service", "- unit:a.service", "- file:/etc/same",
      ]
    )
    let diff = HostScript.changes(from: old, to: state("two\n", "1")).first?.diff
    #expect(diff?.contains("-one\n+two") == true)
  }

  /// Nodes may reach no registry, and pods of the previous release still start there.
  @Test func oldImagesStayOnNodes() {
    func image(_ tag: String) -> Resource {
      .image(
        ContainerImage(
          reference: "registry.k8s.io/pause:\(tag)",
          archive: "/a",
          engine: "containerd",
          reason: ""
        )
      )
    }
    let listed = [ManifestEntry(id: image("3.10").id, fields: [])]
    func removals(_ desired: [Resource]) -> Int {
      HostScript.changes(desired: desired, observed: [:], manifest: listed)
        .count { $0.action == .remove }
    }
    #expect(removals([image("3.10.1")]) == 0)
    #expect(removals([]) == 1, "the host is no node any more")
    #expect(HostScript.changes(from: [image("3.10")], to: [image("3.10.1")]).count == 1)
  }
}
