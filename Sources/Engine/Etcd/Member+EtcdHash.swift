// SPDX-License-Identifier: Apache-2.0

import Components
import Values

extension Fleet.Member {
  /// Returns a hash of the data of this host's etcd member.
  ///
  /// Hashes are comparable while etcd accepts no writes.
  func etcdHash() async throws -> Digest {
    let line: String = try await run(
      Etcd.hashScript,
      or: "cannot compare its etcd member with the others",
      remedy: "the member must run, and the host needs etcdctl"
    )
    return Digest(of: line)
  }
}
