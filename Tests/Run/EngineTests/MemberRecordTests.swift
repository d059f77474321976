// SPDX-License-Identifier: Apache-2.0

import Engine
import Spec
import Testing
import Values

struct MemberRecordTests {
  private func spec(_ more: String) throws -> ClusterSpec {
    let text = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: c}
      spec:
        kubernetes: {version: v1.34.1}
        hosts: [{name: a, ssh: {address: a}, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}]
        \(more)
      """
    return try #require(SpecReader.read(text: text, file: "c.yaml").spec)
  }

  @Test func theRecordAddsTheMembersOfOpenGroups() throws {
    let open = try spec("groups: {pool: {join: {networks: [192.0.2.0/24], max: 3}}}")
    let group = try #require(open.openGroup("pool"))
    let members = [("m", 2), ("a", 3), ("same-address", 1)].map { name, number in
      let address = IPAddress(raw: 0xC000_0200 + UInt32(number))
      return group.member(name, at: address, hostKey: "key", providerID: "a://b", phase: .joined)
    }
    var record = StateRecord()
    record.hosts = members.compactMap(KnownHost.init)
    #expect(record.completing(open).hosts == open.hosts + members.prefix(1))
    #expect(record.completing(record.completing(open)) == record.completing(open))
    #expect(record.completing(try spec("")).members.isEmpty)
  }

  @Test(arguments: [("v1.34.3", "v1.34.3"), ("v1.34.0", "v1.34.1"), ("v1.33.9", "v1.34.1")])
  func anAutomaticPatchOnlyRaisesTheSameMinor(patch: String, wanted: String) throws {
    var record = StateRecord()
    record.patching = PatchRecord()
    record.patching?.release = KubernetesVersion(patch)
    let patched = try spec("maintenance: {patches: {window: 'Sat 02:00-06:00'}}")
    #expect(record.completing(patched).kubernetes.version.description == wanted)
    #expect(record.completing(try spec("")).kubernetes.version.description == "v1.34.1")
  }
}
