// SPDX-License-Identifier: Apache-2.0

/// The format of a file that SOPS has encrypted, as `sops --input-type` names it.
///
/// SOPS relies on a file's extension, but people save its output under any name.
package enum SOPSFormat: String, Sendable, CaseIterable {
  case yaml
  case json
  case binary
  case dotenv
  case ini

  /// The start of each encrypted value.
  package static let marker = "ENC[AES256_GCM,"

  /// Returns nil unless the text has SOPS's metadata at its top level.
  package init?(of text: String) {
    guard Self.hasMetadata(text) else { return nil }
    if let document = JSONValue.parse(Array(text.utf8)) {
      guard document["sops"] != nil else { return nil }
      self = document.object.count == 2 && document["data"]?.string != nil ? .binary : .json
      return
    }
    let lines = text.split(whereSeparator: \.isNewline)
    // With a brace, this is flow-style YAML, or damaged JSON that must not be mistaken for
    // plaintext.
    let starts: [(String, SOPSFormat)] = [
      ("sops:", .yaml), ("sops_lastmodified=", .dotenv), ("[sops]", .ini), ("{", .yaml),
    ]
    guard let found = starts.first(where: { start in lines.contains { $0.hasPrefix(start.0) } })
    else { return nil }
    // Parsed as YAML, JSON with an extra comma would decrypt, and a password would become
    // `data: …`.
    self = found.0 == "{" && text.contains("\"sops\":") ? .json : found.1
  }

  /// Returns the number of the first line with an encrypted value that cannot be decrypted.
  ///
  /// A text may contain a whole encrypted file, as a ConfigMap does for its pods.
  package static func strayLine(in text: String) -> Int? {
    guard !hasMetadata(text) else { return nil }
    // Scripts and policies that look for encrypted values have the marker too, but no data.
    let value = /ENC\[AES256_GCM,data:[A-Za-z0-9+\/]/
    return text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
      .firstIndex { $0.contains(value) && !$0.drop(while: \.isWhitespace).hasPrefix("#") }
      .map { $0 + 1 }
  }

  private static func hasMetadata(_ text: String) -> Bool {
    text.contains(marker) && text.contains("sops") && text.contains("lastmodified")
  }
}
