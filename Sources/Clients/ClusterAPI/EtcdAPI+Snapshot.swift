// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

extension EtcdAPI {
  /// Streams the member's database to `write`, in the format of `etcdctl snapshot save`.
  ///
  /// It works without quorum.
  /// - Throws: `Failure`: `unreachable`, or `step` with etcd's message.
  package func snapshot(_ write: ([UInt8]) throws -> Void) async throws {
    var problem: String?
    var size = 0
    func read(_ object: ArraySlice<UInt8>) throws {
      let answer = JSONValue.parse(Array(object))
      guard let blob = answer?["result"]?["blob"]?.string, let bytes = Data(base64Encoded: blob)
      else {
        problem = Self.error(in: answer) ?? problem
        return
      }
      size += bytes.count
      try write(Array(bytes))
    }
    for gateway in Self.gateways where size == 0 {
      let status = try await client.lines(
        "POST",
        "\(gateway)/maintenance/snapshot",
        body: Array("{}".utf8),
        deadline: .seconds(3600),
        // etcd 3.2 and 3.3 put no newline between the objects.
        framing: .objects,
        read
      )
      guard status == 404 else { break }
    }
    guard problem == nil, size > 0 else {
      throw Failure(
        .step,
        "etcd sent an incomplete snapshot",
        why: problem.map { TerminalText.escape($0) }
      )
    }
  }
}
