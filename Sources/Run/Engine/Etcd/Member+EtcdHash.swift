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
      remedy: """
        if the host lacks etcdctl, add a source that has it to spec.artifacts.sources; else start \
        its member; then run `kubewright up`
        """
    )
    return Digest(of: line)
  }
}
