// SPDX-License-Identifier: Apache-2.0

import Facts
import TestSupport
import TestTraits
import Testing

@Suite(.needsRoot) struct SnapshotProbeTests {
  @Test(arguments: Userland.allCases) func findsTheNewestWholeSnapshot(_ userland: Userland)
    async throws
  {
    let sandbox = try await Sandbox(userland)
    func probe() async throws -> HostSnapshot? {
      let result = try await sandbox.run(Probe.script())
      #expect(result.error.isEmpty, "\(result.error)")
      return try Probe.parse(result.output).facts.newestSnapshot
    }
    #expect(try await probe() == nil)
    for name in ["20260102T000000Z.db", "20260101T000000Z.db", "20260103T000000Z.db.part"] {
      try sandbox.write("", to: "/var/lib/etcd-snapshots/etcd-\(name)")
    }
    let found = try #require(try await probe())
    #expect(found.path == "/var/lib/etcd-snapshots/etcd-20260102T000000Z.db")
    #expect(found.ageSeconds < 3600)
  }

  @Test(arguments: [(90, "90 s"), (600, "10 minutes"), (90000, "25 hours"), (400_000, "4 days")])
  func adviceNamesTheNewestOfAllHosts(seconds: Int, age: String) {
    var facts = ["a": HostFacts(hostname: "a"), "b": HostFacts(hostname: "b")]
    #expect(HostSnapshot.advice(facts) == nil)
    facts["a"]?.newestSnapshot = HostSnapshot(path: "/a.db", ageSeconds: seconds + 1)
    facts["b"]?.newestSnapshot = HostSnapshot(path: "/b.db", ageSeconds: seconds)
    #expect(
      HostSnapshot.advice(facts) == "restore the newest snapshot, which is \(age) old: "
        + "`kubewright restore --from b --snapshot /b.db`"
    )
  }
}
