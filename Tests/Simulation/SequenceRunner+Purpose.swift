// SPDX-License-Identifier: Apache-2.0

import Findings
import PKI

/// What a replacement of keys is for, as the services on the hosts show it.
struct Purpose {
  /// The command that `status` must name until the purpose is achieved.
  fileprivate let command: Command
  /// What services accept before the operation, and not after it.
  fileprivate let oldKeys: Set<String>
  /// The keys of the state directory before the operation.
  fileprivate let start: [[Int]]

  /// Compares a play before and after the whole `operation`; nil if that replaces no keys.
  init?(of operation: Step, before: SequenceRunner, after: SequenceRunner) async {
    guard case .run(let command, _) = operation, command.isProcedure, !command.isRestore else {
      return nil
    }
    self.command = command
    oldKeys = await before.acceptedKeys.subtracting(after.acceptedKeys)
    start = before.owner.credentials.present.secrets
  }
}

extension SequenceRunner {
  /// The CAs and keys that any running service of the spec accepts.
  fileprivate var acceptedKeys: Set<String> {
    get async {
      var keys: Set<String> = []
      for host in await world.hosts.values where host.isUp && roles[host.name] != nil {
        for service in host.services.values {
          keys.formUnion(service.trusted.signers.map { "CA \($0)" })
          keys.formUnion(service.secretKeys + service.validTokens)
        }
      }
      return keys
    }
  }

  /// Checks that an operation that has made a key is unfinished, or has achieved its purpose.
  mutating func check(_ purpose: Purpose?) async {
    guard let purpose, owner.credentials.present.secrets != purpose.start,
      await !unfinishedWork.contains(where: purpose.command.finishes)
    else { return }
    let left: Set<String> = await acceptedKeys.intersection(purpose.oldKeys)
    if !left.isEmpty { violate(.purposeOrUnfinished, "\(left.sorted()) after \(purpose.command)") }
  }
}

extension Command {
  fileprivate func finishes(_ work: UnfinishedOperation) -> Bool {
    switch (self, work) {
    case (.replaceAuthority(let own), .rotation(.authority(let name))): own == name
    case (.replaceSecretsKey, .rotation(.secrets)), (.replaceTokenKey, .rotation(.tokens)),
      (.revoke, .revocation), (.recover, .recovery):
      true
    default: false
    }
  }
}
