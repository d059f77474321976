// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Values

extension Failure {
  /// Returns a readable reason for a library's error.
  ///
  /// Foundation's own descriptions are for debugging: a domain, a number and a dictionary.
  package static func reason(of error: any Error) -> String {
    switch error {
    case let error as CocoaError: fileReason(error)
    case let error as DecodingError: decodingReason(error)
    default: String(describing: error)
    }
  }
}

/// Returns the system's message if there is one: `Is a directory`.
private func fileReason(_ error: CocoaError) -> String {
  if let cause = error.underlying as? POSIXError {
    return String(cString: strerror(cause.code.rawValue))
  }
  switch error.code {
  case .fileNoSuchFile, .fileReadNoSuchFile: return "no such file"
  case .fileReadNoPermission, .fileWriteNoPermission: return "permission denied"
  case .fileWriteOutOfSpace: return "no space left on device"
  case .fileReadTooLarge: return "the file is too large"
  default: return "file system error \(error.code.rawValue)"
  }
}

/// Returns the key path and the error: `at roles: wrong type`.
private func decodingReason(_ error: DecodingError) -> String {
  func place(_ context: DecodingError.Context) -> String {
    let keys = context.codingPath.map { $0.intValue.map { "[\($0)]" } ?? $0.stringValue }
    return keys.isEmpty ? "" : "at \(TerminalText.escape(keys.joined(separator: "."))): "
  }
  return switch error {
  case .keyNotFound(let key, let context):
    place(context) + "the key \(TerminalText.escape(key.stringValue)) is missing"
  case .valueNotFound(_, let context): place(context) + "a value is missing"
  case .typeMismatch(_, let context): place(context) + "wrong type"
  case .dataCorrupted(let context):
    context.codingPath.isEmpty
      ? "it is not JSON" : place(context) + "invalid value"
  @unknown default: "unexpected content"
  }
}
