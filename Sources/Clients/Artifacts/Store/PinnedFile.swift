// SPDX-License-Identifier: Apache-2.0

import Platform
package import Values

extension ArtifactStore {
  /// Returns the file at `url`, which must have `digest`; it is fetched once and then cached.
  /// - Throws: `Failure(.artifact)` if it cannot be fetched or has another digest.
  package func pinnedFile(_ url: String, digest: Digest) async throws -> [UInt8] {
    let kept = "\(cache)/pinned/\(digest)"
    if Files.exists(kept) {
      let bytes = try Files.read(kept)
      if Digest(of: bytes) == digest { return bytes }
      try Files.remove(kept)
    }
    let (outcome, path) = try await download.file(url)
    guard outcome == .done else {
      throw Failure(
        .artifact,
        "cannot fetch \(url)",
        why: outcome.reason,
        remedy: "save the file beside the spec, and use its path instead of the URL"
      )
    }
    let bytes = try Files.read(path)
    let found = Digest(of: bytes)
    guard found == digest else {
      try Files.remove(path)
      throw Failure(
        .artifact,
        "\(url) does not match its digest in the spec",
        why: "its SHA-256 digest is \(found), not \(digest)",
        remedy: "check the new content, and then set the new digest in the spec"
      )
    }
    try Files.makeDirectory("\(cache)/pinned")
    try Files.settle(path, at: kept)
    return bytes
  }
}
