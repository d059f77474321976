// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Testing
import Values

/// A renewal renders the same credentials as `up`, from less.
struct RenewableTests {
  /// The credentials, and which unit uses them how.
  private func lines(_ resources: [StagedResource]) -> Set<String> {
    var lines = Set<String>()
    var ids = Set<ResourceID>()
    for item in resources {
      switch item.resource {
      case .file(let file) where file.isCredential:
        ids.insert(file.id)
        lines.insert("\(item.stage) \(file.path) \(file.fingerprint)")
      case .unit(let unit):
        let name = "\(item.stage) \(unit.name) \(unit.waitsByRestarting)"
        lines.formUnion(ids.intersection(unit.dependsOn).map { "\(name) reads \($0)" })
        lines.formUnion(ids.intersection(unit.follows).map { "\(name) follows \($0)" })
      default: continue
      }
    }
    return lines
  }

  @Test(arguments: [11, 20, 34], [false, true])
  func `it needs neither binaries nor files of the user`(minor: Int, isEOS: Bool) throws {
    let version = KubernetesVersion(1, minor, 1)
    var fixture = isEOS ? Fixture.eos(version) : Fixture(version)
    fixture.cluster.network.cni = .flannel
    if minor > 20, !isEOS { fixture.cluster.network.policy = .kubeRouter }
    fixture.supplied += ["flannel", "flanneld", "kube-router", "cri-dockerd"]
    var cluster = fixture.cluster
    cluster.audit.policyFile = "/gone"
    for host in cluster.hosts {
      let whole = fixture.context(host.name)
      var part = HostContext(
        cluster: cluster,
        host: host,
        facts: whole.facts,
        pki: whole.pki,
        binaries: [:]
      )
      part.scope = .credentials
      let expected = lines(try DesiredState.resources(for: whole))
      #expect(expected.count > 6)
      #expect(lines(try DesiredState.resources(for: part)) == expected)
    }
  }
}
