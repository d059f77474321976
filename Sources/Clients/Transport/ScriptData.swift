// SPDX-License-Identifier: Apache-2.0

/// Takes the next piece of a stream, and returns when there is room for more.
package typealias ByteSink = @Sendable ([UInt8]) async throws -> Void

/// Passes a whole stream to a sink.
package typealias ByteSource = @Sendable (@escaping ByteSink) async throws -> Void

/// Data of any size that a script reads or prints, and that is never whole in memory.
package enum ScriptData: Sendable {
  /// The script's standard input, which ends early if the source fails.
  case input(ByteSource)
  /// The script's standard output.
  case output(ByteSink)
}
