// SPDX-License-Identifier: Apache-2.0

import Engine
import PKI
import Spec

extension SequenceRunner {
  /// A holder also has the certificates of a rotation that is unfinished at the theft.
  mutating func revoke(_ hosts: [String], _ faults: World.Faults, as step: Step) async {
    let continues = (try? owner.state.read().revocation) != nil
    let isWorker = !hosts.isEmpty && hosts.allSatisfy { applied[$0] ?? [.worker] == [.worker] }
    let authorities = owner.credentials.present.authorities.filter {
      !isWorker || $0.key == .cluster
    }
    if !continues { revokedAuthorities.formUnion(authorities.values.flatMap(\.all)) }
    guard await up(step, faults, .revoke(hosts)) == .applied else { return }
    for host in await world.hosts.values where host.isUp && roles[host.name] != nil {
      for (name, service) in host.services
      where !revokedAuthorities.isDisjoint(with: service.trusted.signers) {
        violate(.revokedKeysEnd, "\(name) on \(host.name)")
      }
    }
  }
}
